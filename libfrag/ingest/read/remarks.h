// SPDX-License-Identifier: Apache-2.0
//
// Collects the remarks on examined files as notes for people.
//
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libfrag/ingest/read/examine.h"

namespace frag {

class Remarks {
 public:
  void add(const Examination& examined);
  // One sentence per kind of remark.
  std::vector<Notice> notes() const;

 private:
  struct Found {
    std::uint64_t count = 0;
    std::string first;  // name of a file, with its details
  };
  std::map<Remark, Found> found_;
};

}  // namespace frag
