// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/sites/heartbeat.h"

#include <chrono>
#include <condition_variable>
#include <mutex>

#include "libfrag/secure_aggregation/status.h"
#include "trainer/distributed/client/sites/sites_link.h"

namespace frag::trainer {

std::jthread start_heartbeat(const http::Invitation& invitation) {
  return std::jthread([invitation](const std::stop_token& ending) {
    std::mutex mutex;
    std::condition_variable_any never;
    std::unique_lock lock(mutex);
    do {
      try {
        SitesLink(invitation, [&] { return ending.stop_requested(); }).pulse();
      } catch (const Error&) {  // NOLINT(bugprone-empty-catch): the next one may arrive
      }
      never.wait_for(lock, ending, std::chrono::seconds(sums::kPulseSeconds), [] { return false; });
    } while (!ending.stop_requested());
  });
}

}  // namespace frag::trainer
