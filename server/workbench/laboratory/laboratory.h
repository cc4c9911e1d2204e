// SPDX-License-Identifier: Apache-2.0
//
// Answers the people of a laboratory. It knows their links and the members of each project, and
// passes all else on to the process of a project. It decodes no image. Thread-safe.
#pragma once

#include <string>

#include "libfrag/http/server/page.h"
#include "libfrag/http/server/router.h"
#include "server/access/authorizer.h"
#include "server/workbench/laboratory/projects.h"

namespace frag::workbench {

class Laboratory {
 public:
  // The state folder is prepared. `options` must outlive it.
  explicit Laboratory(const LaboratoryOptions& options);

  http::Response handle(http::Request& request);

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
  std::vector<std::string> people() const;

  http::Response open_session(const http::Request& request);
  Json overview(const std::string& person);
  http::Response answer_in_project(http::Request& request);
  Json sharing(const Visit& visit);
  void change_sharing(const Visit& visit);
  Json offered_folders() const;
  Json add_offered(const Visit& visit) const;

  const LaboratoryOptions& options_;
  const std::string grid_;  // its address; empty: none is offered
  const http::Page own_page_, page_of_projects_;
  Authorizer authorizer_;
  Projects projects_;
  http::Router router_;
};

}  // namespace frag::workbench
