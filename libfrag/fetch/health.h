// SPDX-License-Identifier: Apache-2.0
//
// Tracks the health of a mirror or connection and when to ask it again. Times are passed in, so
// tests need not wait. A plain value: callers that share one must lock.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "libfrag/base/error.h"

namespace frag {

// A mirror returned data that does not match the request.
class WrongAnswer : public Error {
 public:
  explicit WrongAnswer(const std::string& message) : Error(Errc::bad_input, message) {}
};

class Health {
 public:
  using Clock = std::chrono::steady_clock;

  // After this many failures in a row it is no longer waited for, though it is still retried.
  static constexpr int kUnusableAfter = 4;
  // After this many wrong answers it is never asked again.
  static constexpr int kMostWrong = 3;

  // It delivered something.
  void delivered() { failures_ = 0; }
  // No answer, a broken connection or a stall: retried after 0.25 s, doubling up to 30 s.
  void failed(Clock::time_point now);
  // Others were faster: not asked for 1 s, doubling up to 60 s.
  void outrun(Clock::time_point now);
  // It asked to be retried after `wait`; not counted as a failure.
  void busy(Clock::time_point now, Clock::duration wait);
  // It returned wrong data: as failed(), and dismissed after kMostWrong times.
  void wrong(Clock::time_point now);
  // Updates the state from the error of a request: busy(), wrong(), failed() or dismiss(). Returns
  // true if the error should be reported.
  bool learn(const Error& error, Clock::time_point now);
  // Never ask it again.
  void dismiss() { dismissed_ = true; }

  bool dismissed() const { return dismissed_; }
  bool is_unusable() const { return dismissed_ || failures_ >= kUnusableAfter; }
  Clock::time_point ask_again() const { return ask_again_; }

 private:
  int failures_ = 0;  // in a row
  int outrun_ = 0;
  int wrong_ = 0;
  bool dismissed_ = false;
  Clock::time_point ask_again_{};
};

// "mirror URL: what".
std::string mirror_note(const std::string& url, const std::string& what);

}  // namespace frag
