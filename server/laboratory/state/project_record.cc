// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/state/project_record.h"

#include <algorithm>

#include "libfrag/base/file_lock.h"
#include "server/laboratory/state/project_process.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

std::uint64_t bytes_below(const fs::path& folder) {
  std::uint64_t bytes = 0;
  std::error_code gone;  // commands remove files meanwhile
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, gone)) {
    if (entry.is_symlink(gone)) continue;
    const std::uint64_t own = entry.is_directory(gone) ? bytes_below(entry) : entry.file_size(gone);
    bytes += gone ? 0 : own;
  }
  return bytes;
}

}  // namespace

Json to_json(const ProjectRecord& record) {
  return {{"name", record.name},
          {"members", record.members},
          {"folders", record.folders},
          {"grid", record.grid},
          {"grid_agreed_by", record.grid_agreed_by},
          {"quota", record.quota}};
}

std::vector<fs::path> project_folders(const fs::path& state) {
  std::vector<fs::path> folders;
  if (!fs::exists(state / "projects")) return folders;
  for (const fs::directory_entry& entry : fs::directory_iterator(state / "projects")) {
    const fs::path& folder = entry.path();
    if (!folder.filename().string().starts_with('.') &&
        (fs::exists(folder / kProjectRecord) || fs::exists(folder / kProjectFiles)))
      folders.push_back(folder);
  }
  std::ranges::sort(folders);
  return folders;
}

ProjectRecord read_project_record(const fs::path& folder) {
  const fs::path file = folder / kProjectRecord;
  const Json json = read_json(file);
  ProjectRecord record{json_get<std::string>(json, "name", file),
                       json_get<std::set<std::string>>(json, "members", file)};
  for (const auto& one : json_get_or(json, "folders", std::vector<std::string>(), file))
    record.folders.emplace(one);
  record.grid = json_get_or(json, "grid", record.grid, file);
  record.grid_agreed_by = json_get_or(json, "grid_agreed_by", record.grid_agreed_by, file);
  record.quota = json_get_or(json, "quota", record.quota, file);
  return record;
}

std::string problem_of_record(const fs::path& folder) {
  try {
    read_project_record(folder);
    return "";
  } catch (const Error& error) {
    return error.what();
  }
}

ProjectRecord change_project_record(const fs::path& folder,
                                    const std::function<void(ProjectRecord&)>& edit) {
  const FileLock lock = FileLock::wait(folder / "project.lock");
  ProjectRecord before = read_project_record(folder), after = before;
  edit(after);
  write_json(folder / kProjectRecord, to_json(after));
  return before;
}

std::uint64_t bytes_of_project(const fs::path& folder) {
  return bytes_below(folder / kProjectFiles);
}

}  // namespace frag::workbench
