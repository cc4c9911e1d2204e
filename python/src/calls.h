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
  // Runs `work` on a new thread, and executes its make() requests on this one until it ends. Needs
  // the GIL, and releases it while waiting. Throws what `work` or a signal's handler throws.
  void serve(const std::function<void()>& work);

  // Called by the work of serve(): runs `call` on Python's thread, waits, and rethrows its errors.
  void make(const std::function<void()>& call);

 private:
  // Waits up to 100 ms without the GIL. Returns any pending call; sets `ended` if the work is over.
  std::packaged_task<void()> wait(bool& ended);

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::packaged_task<void()> waiting_;
  bool ended_ = false;
};

}  // namespace frag::python
