// SPDX-License-Identifier: Apache-2.0
//
// How the aggregator as a whole is doing, for /healthz, /metrics and the page.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libfrag/http/server/metrics.h"
#include "server/aggregator/waiting_room.h"

namespace frag::aggregator {

// The number of sums in each state in the newest federated job.
struct SumCounts {
  std::int64_t job = 0;  // the job's number; 0: there is no job
  std::int64_t done = 0, refused = 0, open = 0;
  bool is_stuck = false;  // the job is open, and its newest sum was refused or cannot be stored
};

struct Vitals {
  http::Connections::Stats connections = {};
  WaitingRoom::Stats room = {};
  SumCounts sites = {};
  std::string trouble = {};   // what stops the aggregator, such as a full disk; empty if nothing
  std::string stranded = {};  // why the open job makes no progress; empty if it does
  // The number of workers in each GridWorker::state.
  std::map<std::string, std::int64_t> workers = {
      {"working", 0}, {"waiting", 0}, {"resting", 0}, {"failing", 0}, {"gone", 0}};
};

// Answers /healthz: 503 if there is `trouble`, else 200 with warnings. The warnings name nobody,
// since the request needs no token.
http::Response health_of(const Vitals& vitals);

void append_vitals(http::MetricsText& out, const Vitals& vitals);

}  // namespace frag::aggregator
