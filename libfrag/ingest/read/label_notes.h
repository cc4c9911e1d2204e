// SPDX-License-Identifier: Apache-2.0
//
// Collects the notes on the masks and annotations of examined files. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/ingest/read/examine.h"

namespace frag {

// The notes on the masks or annotations of all sources of a file, without duplicates.
std::vector<std::string> notes_on_labels(const Examination& examined);

class LabelNotes {
 public:
  void add(const Examination& examined);
  // Returns a line for each of the first five files that have notes, and one that counts the rest.
  std::vector<std::string> notes() const;

 private:
  std::vector<std::string> first_;
  std::uint64_t others_ = 0;
};

}  // namespace frag
