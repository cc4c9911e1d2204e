// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/own_folder.h"

#include <algorithm>

#include "libfrag/base/file.h"

namespace frag {

bool is_foreign_folder(const std::filesystem::path& folder, const std::string& mark) {
  namespace fs = std::filesystem;
  if (!fs::is_directory(folder)) return fs::exists(folder);
  const auto is_other = [&](const fs::path& file) { return file.filename() != mark + kUnfinished; };
  return std::any_of(fs::directory_iterator(folder), {}, is_other) && !fs::exists(folder / mark);
}

}  // namespace frag
