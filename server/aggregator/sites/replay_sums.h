// SPDX-License-Identifier: Apache-2.0
//
// Verifies the totals of the newest federated job by adding its stored parts again.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

namespace frag::aggregator {

// Recomputes the stored sums, and calls `report` with a line for each and a summary. False if there
// is no federated job. Errc::bad_input if a total differs; Errc::refused if `state` is in use.
bool replay_sums(const std::filesystem::path& state,
                 const std::function<void(const std::string& line)>& report);

}  // namespace frag::aggregator
