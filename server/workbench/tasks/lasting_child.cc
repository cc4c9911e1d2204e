// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/lasting_child.h"

#include <condition_variable>
#include <future>
#include <mutex>
#include <utility>

namespace frag::workbench {

LastingChild::LastingChild(const std::function<std::unique_ptr<ChildProcess>()>& start) {
  std::packaged_task<std::unique_ptr<ChildProcess>()> task(start);
  std::future<std::unique_ptr<ChildProcess>> started = task.get_future();
  parent_ = std::jthread([task = std::move(task)](const std::stop_token& ending) mutable {
    task();
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any().wait(lock, ending, [] { return false; });
  });
  process_ = started.get();
}

}  // namespace frag::workbench
