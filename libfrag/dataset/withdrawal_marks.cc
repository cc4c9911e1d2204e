// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/withdrawal_marks.h"

#include <algorithm>

#include "libfrag/base/digest.h"
#include "libfrag/base/text.h"

namespace frag {

std::string withdrawal_mark(const std::string& digest) {
  return sha256_hex("libfrag/withdrawn/1|" + digest);
}

std::string marks_of(const Source& source) {
  return withdrawal_mark(source.pixels) + " " + withdrawal_mark(source.file.sha256);
}

bool has_any_of(const std::string& marks, const Marks& withdrawn) {
  return std::ranges::any_of(split_text(marks, ' '),
                             [&](const std::string& one) { return withdrawn.contains(one); });
}

bool is_withdrawn(const Source& source, const Marks& withdrawn) {
  return !withdrawn.empty() && (withdrawn.contains(withdrawal_mark(source.file.sha256)) ||
                                withdrawn.contains(withdrawal_mark(source.pixels)));
}

bool holds_withdrawn(const Catalog& catalog, const Marks& withdrawn) {
  for (std::size_t i = 0; i < catalog.sources().size() && !withdrawn.empty(); ++i) {
    if (is_withdrawn(catalog.sources()[i], withdrawn)) return true;
  }
  return false;
}

}  // namespace frag
