// SPDX-License-Identifier: Apache-2.0
//
// The endpoints for federated jobs (trainer/federated/protocol.md), and the thread that adds parts.
//
// Thread-safe. One mutex guards the board; parts are received and added outside of it.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "libfrag/http/server/router.h"
#include "libfrag/secure_aggregation/board.h"
#include "server/access/authorizer.h"
#include "server/aggregator/upload_slots.h"
#include "server/aggregator/vitals.h"

namespace frag::aggregator {

class SiteService {
 public:
  // Resumes the job stored in `folder`. `authorizer` and `slots` must outlive this object.
  SiteService(const std::filesystem::path& folder, sums::Clock clock, Authorizer& authorizer,
              UploadSlots& slots);
  ~SiteService();
  SiteService(const SiteService&) = delete;
  SiteService& operator=(const SiteService&) = delete;

  void add_routes(http::Router& router);
  SumCounts counts();
  // Ends all long polls, and tells the background thread to stop.
  void stop();

 private:
  http::Response status(http::Request& request);
  http::Response submit(http::Request& request);
  http::Response ask(http::Request& request);
  http::Response end(http::Request& request);
  http::Response put_file(http::Request& request);
  http::Response get_file(http::Request& request);
  http::Response get_sum(http::Request& request);
  http::Response get_total(http::Request& request);
  http::Response turn(http::Request& request);
  http::Response pulse(http::Request& request);
  http::Response answer(http::Request& request);
  http::Response put_part(http::Request& request);

  // Calls `use()` under the mutex, and then wakes all that wait.
  template <class Use>
  auto change(const Use& use);
  // Long poll: answers with `view()` once its hash differs from the query's `seen`, or after 20 s.
  http::Response poll(const http::Request& request, const std::function<Json()>& view);

  void run_background();
  void add(std::unique_lock<std::mutex>& lock);

  Authorizer& authorizer_;
  UploadSlots& slots_;

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  sums::Board board_;
  std::string trouble_;  // what keeps the board from continuing, such as a full disk
  bool stopping_ = false;
  std::thread background_;
};

}  // namespace frag::aggregator
