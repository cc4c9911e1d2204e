// SPDX-License-Identifier: Apache-2.0
//
// What a laboratory's state folder says of each project. The server and the operator's commands
// both read and change it, from any thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::workbench {

// In the folder of a project. The second lists the withdrawals that it has carried out, and the
// time of the third is that of a member's last request.
inline constexpr const char *kProjectRecord = "project.json", *kCarriedOut = "withdrawn.json",
                            *kLastUse = "used";
// The name of a project's folder begins with this while it is deleted.
inline constexpr const char* kRemovedPrefix = ".removed-";

struct ProjectRecord {
  std::string name;
  std::set<std::string> members{};
  std::set<std::filesystem::path> folders{};  // offered ones that its images link to
  // The address of the grid that a member has agreed to, and that member; empty: it is off.
  std::string grid{}, grid_agreed_by{};
  std::uint64_t quota = 0;  // only the operator writes it; 0: that of the laboratory
};

Json to_json(const ProjectRecord& record);

// Those of all projects of a state folder, sorted. Their records may be broken.
std::vector<std::filesystem::path> project_folders(const std::filesystem::path& state);

// Errc::not_found and Errc::bad_input if it is broken.
ProjectRecord read_project_record(const std::filesystem::path& folder);
// The message of such an error; empty if there is none.
std::string problem_of_record(const std::filesystem::path& folder);
// Under a lock. Returns the record as it was before.
ProjectRecord change_project_record(const std::filesystem::path& folder,
                                    const std::function<void(ProjectRecord&)>& edit);

// What counts for its quota. Links count as nothing, so offered folders are free.
std::uint64_t bytes_of_project(const std::filesystem::path& folder);

}  // namespace frag::workbench
