// SPDX-License-Identifier: Apache-2.0
//
// A child process that outlives the thread of the request that started it, but ends with this
// process, even after a kill. One thread at a time.
#pragma once

#include <functional>
#include <memory>
#include <thread>

#include "libfrag/base/child_process.h"

namespace frag::workbench {

class LastingChild {
 public:
  // Calls `start` on a thread that lasts as long as this object, and rethrows its errors. `start`
  // must run a command from ending_with_this_thread().
  explicit LastingChild(const std::function<std::unique_ptr<ChildProcess>()>& start);

  ChildProcess* operator->() const { return process_.get(); }

 private:
  std::jthread parent_;
  std::unique_ptr<ChildProcess> process_;  // last, so that it ends first
};

}  // namespace frag::workbench
