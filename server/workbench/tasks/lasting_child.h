// SPDX-License-Identifier: Apache-2.0
//
// A program that ends with this process in any way, and not already with the thread of the request
// that has started it. One thread at a time.
#pragma once

#include <functional>
#include <memory>
#include <thread>

#include "libfrag/base/child_process.h"

namespace frag::workbench {

class LastingChild {
 public:
  // Calls `start` on a thread of its own, and throws its errors. The command must come from
  // ending_with_this_thread().
  explicit LastingChild(const std::function<std::unique_ptr<ChildProcess>()>& start);

  ChildProcess* operator->() const { return process_.get(); }

 private:
  std::jthread parent_;
  std::unique_ptr<ChildProcess> process_;  // last, so that it ends first
};

}  // namespace frag::workbench
