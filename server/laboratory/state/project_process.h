// SPDX-License-Identifier: Apache-2.0
//
// Starts and confines the process that serves one project of a laboratory. Before it reads any file
// of a member, the kernel confines it and all its commands to the project. So no path in a recipe,
// table, archive or link can lead to another project, whichever library follows it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "server/workbench/project/project.h"

namespace frag::workbench {

// The subfolder of a project's folder that holds its data; its process can write nowhere else.
inline constexpr const char* kProjectFiles = "files";

struct ProjectStart {
  std::filesystem::path files;     // the writable folder, with images/, work/ and home/
  std::filesystem::path encoders;  // the Hugging Face cache, which all projects read
  std::string token;               // the bearer token that the laboratory sends with each request
  std::string label;               // the prefix of the names of the project's jobs on the grid
  Terms terms;
  std::vector<std::filesystem::path> readable, programs;  // further places to read; to run
  bool writes_proc = false;  // allow writing to /proc, where CUDA must name its threads
};

Json to_json(const ProjectStart& start);
ProjectStart project_start_from_json(const Json& json);

// Makes the paths in environment variables such as SSL_CERT_FILE absolute, because projects run in
// other folders. Call it before any thread starts.
void anchor_variables();

// Returns where the system, libfrag and its libraries are installed. Projects may run these files.
std::vector<std::filesystem::path> places_of_programs();

// Gives this process the project's own home, caches and temporary folder, and confines it. Call it
// before any thread starts. Errc::refused if the kernel cannot confine processes.
void enter_project(const ProjectStart& start);

}  // namespace frag::workbench
