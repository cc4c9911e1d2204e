// SPDX-License-Identifier: Apache-2.0
//
// Some cameras put zeros before the restart markers of a JPEG file. libjpeg then warns as it does
// for damage. Private to libfrag/image. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace frag {

// A baseline JPEG file without the zeros between its coded blocks and its restart markers. nullopt
// for other files, and if blocks before such zeros are damaged.
std::optional<std::string> without_restart_padding(std::string_view jpeg);

}  // namespace frag
