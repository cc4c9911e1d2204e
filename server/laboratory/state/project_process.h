// SPDX-License-Identifier: Apache-2.0
//
// The workbench of one project of a laboratory is a process of its own. Before it reads anything of
// its members, it has the kernel confine it and all its commands to the project. So no path in a
// recipe, table, archive or link can lead to another project, whichever library follows it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "server/workbench/project/project.h"

namespace frag::workbench {

// Below the folder of a project; its process can write nowhere else.
inline constexpr const char* kProjectFiles = "files";

struct ProjectStart {
  std::filesystem::path files;     // with images/, work/ and home/
  std::filesystem::path encoders;  // the cache of the hub, which all projects read
  std::string token;
  std::string label;  // begins the names of its jobs on the grid
  Terms terms;
  std::vector<std::filesystem::path> readable, programs;
  bool writes_proc = false;  // CUDA does not start unless it can name its threads there
};

Json to_json(const ProjectStart& start);
ProjectStart project_start_from_json(const Json& json);

// Projects run in other folders, so this makes the paths in our variables absolute. Call it before
// any thread starts.
void anchor_variables();

// Where the system, libfrag and its libraries are installed. A project can read and run these.
std::vector<std::filesystem::path> places_of_programs();

// Gives this process the project's own home, caches and temporary folder, and confines it. Call it
// before any thread starts. Errc::refused if the kernel cannot.
void enter_project(const ProjectStart& start);

}  // namespace frag::workbench
