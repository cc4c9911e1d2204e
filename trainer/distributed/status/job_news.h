// SPDX-License-Identifier: Apache-2.0
//
// What has happened in a job since the last look, for people that wait for its end.
#pragma once

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "libfrag/rounds/messages.h"

namespace frag::trainer {

class JobNews {
 public:
  enum class Rounds { said, unsaid };
  explicit JobNews(Rounds rounds = Rounds::said) : rounds_(rounds) {}

  // The news since the last call: a line for each closed round, and for each problem that keeps
  // rounds from closing. After ten minutes without news, it repeats why the job waits.
  std::vector<std::string> lines(const rounds::JobStatus& status);

 private:
  Rounds rounds_;
  // What lines() has last reported, so that it reports only changes.
  std::int64_t round_ = 0;
  std::int64_t event_ = 0;
  std::int64_t ahead_ = 0;
  std::string trouble_, stranded_, shortage_;
  bool has_told_links_ = false;
  std::set<std::string> failures_;
  std::chrono::steady_clock::time_point reminded_ = std::chrono::steady_clock::now();
};

}  // namespace frag::trainer
