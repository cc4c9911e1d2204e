// SPDX-License-Identifier: Apache-2.0
//
// Limits the number of threads for parallel work: cutting, planning, rendering, exporting.
#pragma once

#include <memory>

namespace frag {

// Applies to the whole process while the object exists. Results do not depend on the number.
class ThreadLimit {
 public:
  explicit ThreadLimit(int threads);  // 0: usable_processors(), unless another limit exists
  ~ThreadLimit();
  ThreadLimit(const ThreadLimit&) = delete;
  ThreadLimit& operator=(const ThreadLimit&) = delete;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag
