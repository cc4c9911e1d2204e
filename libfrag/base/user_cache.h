// SPDX-License-Identifier: Apache-2.0
//
// The user's folders for cached files and for lasting state.
#pragma once

#include <filesystem>

namespace frag {

// $XDG_CACHE_HOME/libfrag, or ~/.cache/libfrag. Empty if the user has no home.
std::filesystem::path user_cache_folder();

// $XDG_STATE_HOME, or ~/.local/state. Empty if the user has no home.
std::filesystem::path user_state_home();

}  // namespace frag
