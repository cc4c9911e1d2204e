// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/user_cache.h"

#include "libfrag/base/environment.h"

namespace frag {

std::filesystem::path user_cache_folder() {
  if (const std::string cache = environment("XDG_CACHE_HOME"); !cache.empty())
    return std::filesystem::path(cache) / "libfrag";
  if (const std::string home = environment("HOME"); !home.empty())
    return std::filesystem::path(home) / ".cache" / "libfrag";
  return {};
}

}  // namespace frag
