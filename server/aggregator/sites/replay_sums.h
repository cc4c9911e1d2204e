// SPDX-License-Identifier: Apache-2.0
//
// Adds the kept parts of the newest job of sites again, and compares the totals.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

namespace frag::aggregator {

// Calls `report` with a line for each sum, and one for all. False if there is no job of sites.
// Errc::bad_input if a total differs; Errc::refused if the directory is in use.
bool replay_sums(const std::filesystem::path& state,
                 const std::function<void(const std::string& line)>& report);

}  // namespace frag::aggregator
