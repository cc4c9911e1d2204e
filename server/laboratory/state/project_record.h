// SPDX-License-Identifier: Apache-2.0
//
// The record of a project in a laboratory's state folder: name, members, folders, grid and quota.
// The server and the operator's commands both read and change it, from any thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::workbench {

// Files in a project's folder: kProjectRecord has its record, kCarriedOut lists the withdrawals
// that it has carried out, and the mtime of kLastUse is the time of a member's last request.
inline constexpr const char *kProjectRecord = "project.json", *kCarriedOut = "withdrawn.json",
                            *kLastUse = "used";
// The name of a project's folder begins with this while it is deleted.
inline constexpr const char* kRemovedPrefix = ".removed-";

struct ProjectRecord {
  std::string name;
  std::set<std::string> members{};
  std::set<std::filesystem::path> folders{};  // the offered folders that its images link to
  // The address of the grid that a member has agreed to use, and that member; empty: no grid.
  std::string grid{}, grid_agreed_by{};
  std::uint64_t quota = 0;  // in bytes, set by the operator; 0: the laboratory's default
};

Json to_json(const ProjectRecord& record);

// Returns the folders of all projects in `state`, sorted, also those whose record is broken.
std::vector<std::filesystem::path> project_folders(const std::filesystem::path& state);

// Errc::not_found if `folder` has no record, and Errc::bad_input if the record is broken.
ProjectRecord read_project_record(const std::filesystem::path& folder);
// Returns why the project record in `folder` cannot be read; empty if it can.
std::string problem_of_record(const std::filesystem::path& folder);
// Reads, edits and writes a project's record under a file lock. Returns the record before the edit.
ProjectRecord change_project_record(const std::filesystem::path& folder,
                                    const std::function<void(ProjectRecord&)>& edit);

// Returns the bytes that count for a project's quota. Links, and so offered folders, count as 0.
std::uint64_t bytes_of_project(const std::filesystem::path& folder);

}  // namespace frag::workbench
