// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/folder.h"

#include "libfrag/base/error.h"

namespace frag::bridge {

Folder open_folder(const std::filesystem::path& project) {
  Folder folder{std::filesystem::absolute(project).lexically_normal()};
  if (std::filesystem::is_directory(folder.results())) return folder;
  throw Error(
      Errc::usage,
      project.string() + " is not prepared; run: fragboinc prepare --project " + project.string());
}

}  // namespace frag::bridge
