// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/laboratory/projects.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "server/workbench/project.h"

namespace frag::workbench {
namespace {

// A damaged record locks out only its own members.
bool is_member(const HostedProject& project, const std::string& person) {
  try {
    return project.record().members.contains(person);
  } catch (const Error& error) {
    tell_status(error.what());
    return false;
  }
}

}  // namespace

Projects::Projects(const LaboratoryOptions& options, std::string grid)
    : options_(options), grid_(std::move(grid)) {
  make_folders(options.projects());
  finish_removals(options.projects());
  for (const auto& entry : std::filesystem::directory_iterator(options.projects())) {
    if (exists(entry.path() / kProjectRecord))
      projects_[entry.path().filename()] =
          std::make_shared<HostedProject>(entry.path(), options, grid_);
  }
  thread_ = std::jthread([this](const std::stop_token& ending) {
    while (!ending.stop_requested()) {
      give_turns();
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
  });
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

Projects::Shared Projects::find(const std::string& id, const std::string& person) const {
  std::unique_lock lock(mutex_);
  const auto found = projects_.find(id);
  Shared project = found == projects_.end() ? nullptr : found->second;
  lock.unlock();
  if (project && is_member(*project, person)) return project;
  throw http::HttpError(
      404, "there is no such project, or you are no member of it; a member can add you");
}

Projects::Shared Projects::add(const std::string& name, const std::string& person) {
  constexpr std::size_t kMostProjects = 50;
  if (of_member(person).size() >= kMostProjects)
    throw http::HttpError(409, "you have 50 projects; delete or leave one first");
  const std::filesystem::path folder = options_.projects() / random_hex(6);
  make_folders(folder);
  write_json(folder / kProjectRecord, to_json(ProjectRecord{name, {person}}));
  const std::lock_guard lock(mutex_);
  return projects_[folder.filename()] = std::make_shared<HostedProject>(folder, options_, grid_);
}

void Projects::remove(const Shared& project) {
  project->remove();
  const std::lock_guard lock(mutex_);
  projects_.erase(project->id());
}

void Projects::give_turns() {
  std::vector<std::pair<Shared, Json>> open;
  for (const Shared& project : all()) {
    try {
      if (Json task = project->open_task(); !task.is_null())
        open.emplace_back(project, std::move(task));
      project->end_if_idle();
    } catch (const std::exception&) {  // its process has ended, so it runs no task now
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }
  std::ranges::sort(open, {}, [](const auto& one) {
    return std::pair(one.second.value("waiting", true), one.second.value("asked", std::int64_t{0}));
  });
  try {
    if (!open.empty() && open.front().second["waiting"] == true)
      open.front().first->ask("/inner/turn", {{"asked", open.front().second["asked"]}});
  } catch (const std::exception&) {  // it is asked again in a moment
  }
  const std::lock_guard lock(mutex_);
  queue_ = std::move(open);
}

Json Projects::queue(const std::string& person) const {
  std::unique_lock lock(mutex_);
  const auto open = queue_;
  lock.unlock();
  Json list = Json::array();
  for (const auto& [project, task] : open) {
    const Json& progress = task.at("progress");
    Json& entry = list.emplace_back(Json{
        {"by", task.at("by")},
        {"kind", task.at("kind")},
        {"waiting", task.at("waiting")},
        {"seconds_left", progress.is_object() ? progress.value("seconds_left", Json()) : Json()}});
    if (is_member(*project, person))
      entry.update({{"project", project->id()}, {"name", project->record().name}});
  }
  return list;
}

}  // namespace frag::workbench
