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

// Of the newest job of sites.
struct SumCounts {
  std::int64_t job = 0;  // 0: there is none
  std::int64_t done = 0, refused = 0, open = 0;
  bool is_stuck = false;  // it has not ended, and its newest sum was refused or cannot be stored
};

struct Vitals {
  http::Connections::Stats connections = {};
  WaitingRoom::Stats room = {};
  SumCounts sites = {};
  std::string trouble = {};   // as in JobStatus; also before the first job
  std::string stranded = {};  // as in JobStatus
  // By the state of a GridWorker.
  std::map<std::string, std::int64_t> workers = {
      {"working", 0}, {"waiting", 0}, {"resting", 0}, {"failing", 0}, {"gone", 0}};
};

// 503 in trouble. Otherwise 200, with warnings that have no names, since the request needs no
// token.
http::Response health_of(const Vitals& vitals);

void append_vitals(http::MetricsText& out, const Vitals& vitals);

}  // namespace frag::aggregator
