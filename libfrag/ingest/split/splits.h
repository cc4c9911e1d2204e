// SPDX-License-Identifier: Apache-2.0
//
// Writes a split into a dataset's tables; shared by `cut` and `split`.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "frag/split.h"
#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/split/assign.h"
#include "libfrag/dataset/tables.h"

namespace frag {

// For a new split. Earlier releases can read the dataset unless it needs the newest.
Splitter splitter_for(const Tables& tables);

// Sets every source's split. `stated` names the split of sources that are already assigned, and is
// nullopt for the others; empty: none is assigned. If all are assigned, exactly the stated splits
// exist. Errors as choose_splits(), and Errc::bad_input for a stated split that is not in `splits`.
void assign_splits(Tables& tables, const std::vector<SplitShare>& splits, std::uint64_t seed,
                   std::span<const std::optional<std::string>> stated = {});

// A note for the user if the splits' fragments deviate from the shares in the recipe, else empty.
std::string note_on_splits(const Catalog& catalog);

}  // namespace frag
