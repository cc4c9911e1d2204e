// SPDX-License-Identifier: Apache-2.0
#include "python/src/calls.h"

#include <exception>
#include <thread>
#include <utility>

#include "python/src/binding.h"

namespace frag::python {

std::packaged_task<void()> Calls::wait(bool& ended) {
  const py::gil_scoped_release release;
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, std::chrono::milliseconds(100),
                    [this] { return ended_ || waiting_.valid(); });
  ended = ended_;
  return std::exchange(waiting_, {});
}

void Calls::serve(const std::function<void()>& work) {
  std::exception_ptr failure, signal;
  std::thread thread([&] {
    try {
      work();
    } catch (...) {
      failure = std::current_exception();
    }
    const std::lock_guard lock(mutex_);
    ended_ = true;
    changed_.notify_one();
  });
  for (bool ended = false; !ended;) {
    if (std::packaged_task<void()> call = wait(ended); call.valid()) call();
    if (signal || PyErr_CheckSignals() == 0) continue;
    signal = std::make_exception_ptr(py::error_already_set());
    request_stop();
  }
  thread.join();
  if (signal) withdraw_stop();
  if (signal || failure) std::rethrow_exception(signal ? signal : failure);
}

void Calls::make(const std::function<void()>& call) {
  std::packaged_task<void()> task(call);
  std::future<void> done = task.get_future();
  {
    const std::lock_guard lock(mutex_);
    waiting_ = std::move(task);
  }
  changed_.notify_one();
  done.get();
}

}  // namespace frag::python
