// SPDX-License-Identifier: Apache-2.0
//
// Answers the requests of the workbench's page. The page can do only what the command line can.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "libfrag/http/server/page.h"
#include "libfrag/http/server/router.h"
#include "server/workbench/actions/labelling.h"
#include "server/workbench/project/project.h"
#include "server/workbench/project/work_folder.h"
#include "server/workbench/tasks/runs.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// Thread-safe.
class Workbench {
 public:
  // Every request for data needs the token. Errc::not_found if there is no such folder; else as
  // Project.
  Workbench(const std::filesystem::path& folder, std::string_view token,
            const std::filesystem::path& work, const Terms& terms);

  const std::filesystem::path& work() const { return project_.work(); }

  http::Response handle(http::Request& request);

 private:
  void add_routes_for_programs();
  http::Response start_step(const http::Request& request);
  http::Response result(const http::Request& request) const;

  const WorkFolder folder_;
  const std::string token_digest_;
  const std::string results_key_;
  const http::Page page_;
  http::Router router_;
  Runs runs_;
  Project project_;
  Labelling labelling_{project_};
  Tasks tasks_;
};

}  // namespace frag::workbench
