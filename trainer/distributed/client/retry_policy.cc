// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/retry_policy.h"

#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/http/client/client.h"

namespace frag::trainer {
namespace {

using std::chrono::milliseconds;

constexpr std::chrono::seconds kReminder{60};

// The error if the server answered but wants to be asked later; nullptr otherwise.
const http::AnswerError* says_later(const Error& error) {
  const auto* answer = dynamic_cast<const http::AnswerError*>(&error);
  if (answer == nullptr) return nullptr;
  const int status = answer->status();
  return status == 429 || status == 503 || status == 507 ? answer : nullptr;
}

}  // namespace

bool is_outage(const Error& error) {
  return error.code() == Errc::unavailable && says_later(error) == nullptr;
}

void RetryPolicy::pause(Outage& outage, const Error& error) const {
  const http::AnswerError* later = says_later(error);
  const auto limit = static_cast<double>(limit_.count());
  if (outage.attempts++ == 0 || Clock::now() - outage.told > kReminder) {
    report_begin(error, later != nullptr);
    outage.told = Clock::now();
  }
  if (outage.attempts == 1 || later != nullptr) outage.start = Clock::now();
  if (later == nullptr && Clock::now() - outage.start > limit_) {
    throw Error(Errc::unavailable,
                std::string(error.what()) + "; gave up after " + format_seconds(limit));
  }
  milliseconds pause = outage.next_pause;
  if (later != nullptr && later->retry_after())
    pause = std::max<milliseconds>(kShortest, *later->retry_after());
  if (wait_for_stop(pause)) throw_if_stopped();
  outage.next_pause = std::min(outage.next_pause * 2, milliseconds(15000));
}

void RetryPolicy::report_begin(const Error& error, bool later) const {
  if (later) {
    tell_status(whom_ + " asked to retry later (" + error.what() + "); retrying");
    return;
  }
  tell_status("no answer from " + whom_ + " (" + error.what() + "); retrying for up to " +
              format_seconds(static_cast<double>(limit_.count())));
}

void RetryPolicy::report_end() const {
  tell_status(whom_ + " answers again");
}

}  // namespace frag::trainer
