// SPDX-License-Identifier: Apache-2.0
//
// Handles a laboratory's HTTP requests. It checks each person's link and membership, and forwards
// the rest to the process of the project. It decodes no image. Thread-safe.
#pragma once

#include <atomic>
#include <string>

#include "libfrag/http/server/page.h"
#include "libfrag/http/server/router.h"
#include "server/access/authorizer.h"
#include "server/laboratory/hosting/projects.h"
#include "server/laboratory/hosting/queue.h"
#include "server/laboratory/vitals.h"

namespace frag::workbench {

class Laboratory {
 public:
  static constexpr int kThreads = 256;  // the server's threads, which all call handle()

  // The state folder must already be set up. `options` and `log` must outlive this object.
  Laboratory(const LaboratoryOptions& options, ActionLog& log);

  http::Response handle(http::Request& request);

  // The secret bearer token for the requests in operator_routes.h; new at each start.
  const std::string& operator_token() const { return operator_token_; }
  Vitals& vitals() { return vitals_; }
  // Ends all projects' processes, and so the requests that wait for them. Call it at shutdown.
  void end_projects();

 private:
  // A member's request to a project; `request.path` is the part below the project's address.
  struct Visit {
    http::Request& request;
    std::string person;
    Projects::Shared project;
  };

  // Returns the name of the person whose token the request has. HttpError 401 without a valid one.
  std::string person_of(const http::Request& request);
  // Returns the person behind a request for a file, by token or else by open_session()'s cookie.
  std::string reader_of(const http::Request& request);

  http::Response open_session(const http::Request& request);
  Json overview(const std::string& person);
  http::Response answer_in_project(http::Request& request);
  Json sharing(const Visit& visit);
  void change_sharing(const Visit& visit);
  Json withdraw(const Visit& visit);
  void charge_room(const Visit& visit);
  http::Response pass_to_project(const Visit& visit);
  Json add_offered(const Visit& visit) const;

  const LaboratoryOptions& options_;
  const SharedServices services_;
  const std::string operator_token_;
  const http::Page own_page_, page_of_projects_;
  std::atomic<int> free_threads_ = kThreads;
  Authorizer authorizer_;
  Encoders encoders_{options_};
  Projects projects_{services_};
  Queue queue_{services_, projects_, encoders_};
  Vitals vitals_{services_, projects_, queue_, encoders_};
  http::Router router_;
};

}  // namespace frag::workbench
