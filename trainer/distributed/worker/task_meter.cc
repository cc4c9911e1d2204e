// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/task_meter.h"

#include <algorithm>
#include <ctime>
#include <utility>

#include "libfrag/http/client/connection.h"

namespace frag::trainer {

TaskMeter::TaskMeter() : last_(read()), received_of_beat_(last_.received) {}

TaskMeter::Reading TaskMeter::read() {
  const http::Moved moved = http::moved_so_far();
  return {.time = std::chrono::steady_clock::now(),
          .processor_s = static_cast<double>(std::clock()) / CLOCKS_PER_SEC,
          .received = moved.received,
          .sent = moved.sent};
}

void TaskMeter::computed() {
  const Reading before = std::exchange(last_, read());
  const double seconds = std::chrono::duration<double>(last_.time - before.time).count();
  const double idle = std::max(0.0, seconds - (last_.processor_s - before.processor_s));
  const bool has_waited = phase_ == Phase::download || last_.received > before.received;
  spent_.download_bytes += last_.received - before.received;
  spent_.download_s += has_waited ? idle : 0;
  spent_.compute_s += has_waited ? seconds - idle : seconds;
  phase_ = Phase::compute;
  ++steps_;
}

void TaskMeter::begin_upload() {
  computed();
  phase_ = Phase::upload;
}

rounds::Spent TaskMeter::finish() {
  if (phase_ != Phase::upload) begin_upload();
  const Reading now = read();
  spent_.upload_s = std::chrono::duration<double>(now.time - last_.time).count();
  spent_.upload_bytes = now.sent - last_.sent;
  return spent_;
}

rounds::Beat TaskMeter::beat() {
  const http::Moved moved = http::moved_so_far();
  const std::uint64_t steps = steps_;
  const bool has_computed = std::exchange(steps_of_beat_, steps) != steps;
  const bool has_received = std::exchange(received_of_beat_, moved.received) != moved.received;
  const Phase phase = phase_;
  const bool downloads = phase == Phase::download || (has_received && !has_computed);
  return {.phase = phase == Phase::upload ? "upload"
                   : downloads            ? "download"
                                          : "compute",
          .done = static_cast<std::int64_t>(moved.received + moved.sent + steps)};
}

}  // namespace frag::trainer
