// SPDX-License-Identifier: Apache-2.0
//
// Parses Slurm's compressed lists of host names. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace frag::trainer {

// The first host of a list such as "gpu[3-5],cpu7", here "gpu3"; nullopt if empty or malformed.
std::optional<std::string> first_host(std::string_view list);

}  // namespace frag::trainer
