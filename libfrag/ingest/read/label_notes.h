// SPDX-License-Identifier: Apache-2.0
//
// Collects what the masks and outlines of examined files gave to note.
//
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/ingest/read/examine.h"

namespace frag {

// Those of all sources of a file, each once.
std::vector<std::string> notes_on_labels(const Examination& examined);

class LabelNotes {
 public:
  void add(const Examination& examined);
  // One for each of the first files, and the number of others.
  std::vector<std::string> notes() const;

 private:
  std::vector<std::string> first_;
  std::uint64_t others_ = 0;
};

}  // namespace frag
