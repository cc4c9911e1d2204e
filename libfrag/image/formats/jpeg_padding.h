// SPDX-License-Identifier: Apache-2.0
//
// Removes the zeros that some cameras put before the restart markers of a JPEG file, about which
// libjpeg warns as it does about damage. Private to libfrag/image. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace frag {

// Returns `jpeg` without the zeros between its coded blocks and its restart markers. nullopt unless
// it is a baseline JPEG with restart intervals, or if blocks before such zeros are damaged.
std::optional<std::string> without_restart_padding(std::string_view jpeg);

}  // namespace frag
