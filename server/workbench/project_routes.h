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

TaskPlan plan_task(Project& project, const Task& task);

// `files` is the address below which add_view_routes() answers. The objects must outlive `router`.
void add_project_routes(http::Router& router, Project& project, Tasks& tasks, Labelling& labelling,
                        const std::string& files);
void add_labelling_routes(http::Router& router, Project& project, Tasks& tasks,
                          Labelling& labelling);
// Only for a project of a laboratory.
void add_shared_routes(http::Router& router, Project& project, Tasks& tasks, Labelling& labelling);

}  // namespace frag::workbench
