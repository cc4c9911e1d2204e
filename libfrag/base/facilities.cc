// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/facilities.h"

#include <unistd.h>

#include <filesystem>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag {

long landlock_version() {
  constexpr long kCreateRuleset = 444;  // the headers of older kernels lack it
  constexpr int kAskVersion = 1;
  return ::syscall(kCreateRuleset, nullptr, 0, kAskVersion);
}

bool can_confine() {
  return landlock_version() >= 2;
}

std::string find_nginx() {
  for (const std::string& folder : split_text(environment("PATH") + ":/usr/sbin", ':')) {
    const std::filesystem::path file = std::filesystem::path(folder) / "nginx";
    if (file.is_absolute() && ::access(file.c_str(), X_OK) == 0) return file;
  }
  throw Error(Errc::not_found,
              "nginx is not installed, and TLS needs it; install the Debian package "
              "nginx-light, or nginx from conda-forge");
}

}  // namespace frag
