// SPDX-License-Identifier: Apache-2.0
//
// Runs long work on another thread, so that Ctrl-C can end it, while the Python code that it calls
// runs on the caller's: PyTorch's settings, debuggers and signals belong to that thread.
#pragma once

#include <condition_variable>
#include <functional>
#include <future>
#include <mutex>

namespace frag::python {

class Calls {
 public:
  // Needs the GIL, and holds it only during calls. Throws what `work` or a signal's handler throws.
  void serve(const std::function<void()>& work);

  // For the thread of the work: runs `call` on the serving thread, and throws what it throws.
  void make(const std::function<void()>& call);

 private:
  // Waits a moment. Returns the call to make, if there is one; sets `ended`.
  std::packaged_task<void()> wait(bool& ended);

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::packaged_task<void()> waiting_;
  bool ended_ = false;
};

}  // namespace frag::python
