// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/image_parts.h"

#include <map>
#include <mutex>

#include "libfrag/base/stop.h"
#include "trainer/data/compute_threads.h"

namespace frag::trainer {

void call_each(std::size_t count, bool at_once, const std::function<void(std::size_t)>& work) {
  if (at_once) return side_by_side(count, work);
  for (std::size_t i = 0; i < count; ++i) work(i);
}

// Results wait for their turn, so that the order of the threads changes no bit of a sum.
void take_parts(ImageParts& parts, const std::function<ComputedPart(std::size_t)>& result_of) {
  const bool at_once = parts.go_side_by_side();
  std::mutex mutex;  // guards `parts` and the next two
  std::map<std::size_t, ComputedPart> waiting;
  std::size_t next = 0;
  const auto work = [&](std::size_t part) {
    throw_if_stopped();
    ComputedPart result = at_once || parts.needs(part) ? result_of(part) : ComputedPart();
    const std::lock_guard lock(mutex);
    waiting.emplace(part, std::move(result));
    for (; waiting.contains(next); waiting.erase(next++)) {
      if (parts.needs(next)) parts.take(next, waiting.at(next));
    }
  };
  call_each(parts.size(), at_once, work);
}

}  // namespace frag::trainer
