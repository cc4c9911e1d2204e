// SPDX-License-Identifier: Apache-2.0
//
// Answers the people of a laboratory. It knows their links and the members of each project, and
// passes all else on to the process of a project. It decodes no image. Thread-safe.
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
  static constexpr int kThreads = 256;  // that call handle()

  // The state folder is prepared. `options` and `log` must outlive it.
  Laboratory(const LaboratoryOptions& options, ActionLog& log);

  http::Response handle(http::Request& request);

  // The bearer of this token may do what operator_routes.h lists.
  const std::string& operator_token() const { return operator_token_; }
  Vitals& vitals() { return vitals_; }
  // Once a stop was requested. It also ends the requests that wait for a project.
  void end_projects();

 private:
  // What a member asks of a project; `request.path` is the part below the project's address.
  struct Visit {
    http::Request& request;
    std::string person;
    Projects::Shared project;
  };

  // HttpError 401 unless the request has the token of a link.
  std::string person_of(const http::Request& request);
  // The same, but an image or a download may have the cookie of open_session() instead.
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
  const Premises premises_;
  const std::string operator_token_;
  const http::Page own_page_, page_of_projects_;
  std::atomic<int> free_threads_ = kThreads;
  Authorizer authorizer_;
  Encoders encoders_{options_};
  Projects projects_{premises_};
  Queue queue_{premises_, projects_, encoders_};
  Vitals vitals_{premises_, projects_, queue_, encoders_};
  http::Router router_;
};

}  // namespace frag::workbench
