// SPDX-License-Identifier: Apache-2.0
//
// The requests that read and change a project; server/workbench/requests.md lists them.
#pragma once

#include <string>

#include "libfrag/http/server/router.h"
#include "server/workbench/actions/labelling.h"
#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// Returns the command and the final step of a prepared task of any kind.
TaskPlan plan_task(Project& project, const Task& task);

// `files` is the URL prefix of add_view_routes(). All references must outlive `router`.
void add_project_routes(http::Router& router, Project& project, Tasks& tasks, Labelling& labelling,
                        const std::string& files);
void add_labelling_routes(http::Router& router, Project& project, Tasks& tasks,
                          Labelling& labelling);
// Adds the routes of a laboratory's project: removals, withdrawals and the server's /inner/ calls.
void add_shared_routes(http::Router& router, Project& project, Tasks& tasks, Labelling& labelling);

}  // namespace frag::workbench
