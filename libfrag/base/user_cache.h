// SPDX-License-Identifier: Apache-2.0
//
// Where a user's programs keep what they can fetch or compute again.
#pragma once

#include <filesystem>

namespace frag {

// $XDG_CACHE_HOME/libfrag, or ~/.cache/libfrag. Empty if the user has no home.
std::filesystem::path user_cache_folder();

}  // namespace frag
