// SPDX-License-Identifier: Apache-2.0
//
// Takes withdrawn names out of the key of an anonymous dataset. The dataset and its key cannot
// change in one step, so the hashes are noted first, next to the key.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag {

// Notes that `hashes` must leave the key once the dataset has the withdrawal mark `mark`. Errc::io.
void plan_key_pruning(const std::filesystem::path& dataset, const std::string& mark,
                      const std::vector<std::string>& hashes);

// Removes the hashes of plan_key_pruning() from the key, unless the dataset uses them. Errc::io.
void finish_key_pruning(const std::filesystem::path& dataset);

}  // namespace frag
