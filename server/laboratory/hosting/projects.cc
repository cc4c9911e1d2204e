// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/hosting/projects.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

bool is_member(const HostedProject& project, const std::string& person) {
  try {
    return project.record().members.contains(person);
  } catch (const Error&) {  // the laboratory's health tells the operator
    return false;
  }
}

Projects::Projects(const SharedServices& services) : services_(services) {
  make_folders(services.options.projects());
  finish_removals(services.options.projects());
  for (const std::filesystem::path& folder : project_folders(services.options.state))
    projects_[folder.filename()] = std::make_shared<HostedProject>(folder, services);
}

std::vector<Projects::Shared> Projects::all() const {
  const std::lock_guard lock(mutex_);
  std::vector<Shared> list;
  list.reserve(projects_.size());
  for (const auto& [id, project] : projects_) list.push_back(project);
  return list;
}

std::vector<Projects::Shared> Projects::of_member(const std::string& person) const {
  std::vector<Shared> list = all();
  std::erase_if(list, [&](const Shared& one) { return !is_member(*one, person); });
  return list;
}

Projects::Shared Projects::with_id(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  const auto found = projects_.find(id);
  return found == projects_.end() ? nullptr : found->second;
}

Projects::Shared Projects::find(const std::string& id, const std::string& person) const {
  if (Shared project = with_id(id); project && is_member(*project, person)) return project;
  throw http::HttpError(
      404, "there is no such project, or you are no member of it; a member can add you");
}

Projects::Shared Projects::add(const std::string& name, const std::string& person) {
  constexpr std::size_t kMostProjects = 50;
  if (of_member(person).size() >= kMostProjects)
    throw http::HttpError(409, "you have 50 projects; delete or leave one first");
  const std::filesystem::path folder = services_.options.projects() / random_hex(6);
  make_folders(folder);
  write_json(folder / kProjectRecord, to_json(ProjectRecord{name, {person}}));
  services_.log.note(person, "create", {{"project", folder.filename()}});
  const std::lock_guard lock(mutex_);
  return projects_[folder.filename()] = std::make_shared<HostedProject>(folder, services_);
}

std::vector<std::string> Projects::remove(const Shared& project, const std::string& by) {
  services_.log.note(by, "delete", {{"project", project->id()}});
  std::vector<std::string> left = project->remove();
  const std::lock_guard lock(mutex_);
  projects_.erase(project->id());
  return left;
}

std::uint64_t Projects::used() const {
  std::uint64_t bytes = 0;
  for (const Shared& project : all()) bytes += project->used();
  return bytes;
}

std::string Projects::lack_of_room(std::uint64_t bytes) const {
  const LaboratoryOptions& options = services_.options;
  if (const std::uint64_t free = std::filesystem::space(options.state).available;
      free < options.min_free + bytes) {
    return "the server's disk is nearly full: it has " + format_bytes(free) +
           " free, and keeps a reserve of " + format_bytes(options.min_free);
  }
  if (options.disk == 0 || used() + bytes <= options.disk) return "";
  return "the server's disk is nearly full: its projects have used " + format_bytes(used()) +
         " of " + format_bytes(options.disk);
}

}  // namespace frag::workbench
