// SPDX-License-Identifier: Apache-2.0
//
// Checks a split as far as image names allow, before hours of decoding.
#pragma once

#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/labels/labels.h"

namespace frag {

// Errc::usage if the recipe's split is invalid; Errc::bad_input, as from require_possible(), if the
// names show that there are too few groups, or if images of one group are assigned to two splits.
// Reports nothing that only pixels or pages can decide. Reads files only to explain an error.
void require_possible_split(const std::vector<LabelledFile>& files, const Recipe& recipe);

// scan_for_recipe() for a new dataset, or for adding to `old`. A column with only one value is not
// guessed to be the group if no split would be possible then. With `old`, that holds only if `old`
// has some of the files, and their groups show that its cut passed over the column too.
SourceScan scan_for_split(const std::filesystem::path& images, const Recipe& recipe,
                          const DatasetFolder* old, bool other_columns = false);

}  // namespace frag
