// SPDX-License-Identifier: Apache-2.0
//
// Files that hold many sources, such as the pages of a TIFF or the records of an IDX file.
#pragma once

#include <cstdint>

#include "libfrag/dataset/source_table.h"

namespace frag {

// Whether the file of `source` also holds the previous or the next source. A store keeps such a
// file open, because opening may read and unpack all of it.
inline bool shares_its_file(const SourceTable& sources, std::uint32_t source) {
  const std::uint32_t number = sources.file_number(source);
  return (source > 0 && sources.file_number(source - 1) == number) ||
         (source + 1 < sources.size() && sources.file_number(source + 1) == number);
}

}  // namespace frag
