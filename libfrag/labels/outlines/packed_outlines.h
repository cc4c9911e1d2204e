// SPDX-License-Identifier: Apache-2.0
//
// Unpacks files of outlines: at most 256 MiB in at most 2^20 files. Damage and larger contents are
// refused through `list`. Private to libfrag/labels. Pure functions; thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libfrag/labels/outlines/outline_list.h"

namespace frag {

struct PackedFile {
  std::string name;  // without folders
  std::string bytes;
};

// Returns the files in the ZIP archive `zip`, without the hidden ones that file managers add.
std::vector<PackedFile> unzip_outlines(std::string_view zip, const OutlineList& list);

std::string gunzip_outlines(std::string_view gzip, const OutlineList& list);

}  // namespace frag
