// SPDX-License-Identifier: Apache-2.0
//
// Notes on what a dataset's groups and classes may have got wrong. Pure functions; thread-safe.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/labels/labels.h"

namespace frag {

// Classes that the recipe names and no fragment has. A plan does not know the classes within
// sources.
std::string note_on_named_classes(const Catalog& catalog);

// One note that names every class that a split lacks, as in
//   test has no "tumour" (2 groups for 3 splits)
// one that names the classes of the recipe that no fragment has, and one each for classes and for
// groups whose names differ only by letter case. Groups that are
// only file names are not compared. The last is note_on_channel_files().
std::vector<std::string> notes_on_groups(const Catalog& catalog);

// Runs `split`. If it refuses the input, its error also says how a table's groups were guessed.
void explain_groups(const SourceScan& scan, const std::function<void()>& split);

}  // namespace frag
