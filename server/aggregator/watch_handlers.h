// SPDX-License-Identifier: Apache-2.0
//
// Read-only endpoints for users and monitoring: the web page, the list of jobs, tables and metrics.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>

#include "libfrag/http/server/metrics.h"
#include "libfrag/http/server/page.h"
#include "libfrag/http/server/router.h"
#include "server/aggregator/job_source.h"
#include "server/aggregator/vitals.h"

namespace frag::aggregator {

// Thread-safe.
class WatchHandlers {
 public:
  // `state` is the state directory; the metrics include its size.
  WatchHandlers(JobSource jobs, std::function<Vitals()> vitals, std::filesystem::path state);

  // Adds GET /, /web/{name}, /healthz, /metrics, /v1/jobs, /v1/jobs/{job}/rounds.csv and
  // /v1/jobs/{job}/measurements.csv. `require_reader` throws HttpError 401 if a request may not
  // read. The page itself and /healthz contain no data of a job and are always allowed.
  void add_routes(http::Router& router, std::function<void(const http::Request&)> require_reader);

  // A job's status with an ETag; 304 if the client already has it. The tag stays the same while
  // only times change.
  static http::Response answer(const http::Request& request, const rounds::JobStatus& status);

  http::RequestCounts& counts() { return counts_; }

 private:
  http::Response jobs();
  http::Response metrics();
  http::Response table(const http::Request& request, std::string (*csv)(const rounds::JobStatus&));
  Json entry(std::int64_t job);

  const JobSource jobs_;
  const std::function<Vitals()> vitals_;
  const std::filesystem::path state_;
  const http::Page page_;
  http::RequestCounts counts_{"fragagg"};

  std::mutex mutex_;                       // guards finished_
  std::map<std::int64_t, Json> finished_;  // list entries of finished jobs, which never change
};

}  // namespace frag::aggregator
