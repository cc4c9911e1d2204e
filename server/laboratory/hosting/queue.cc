// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/hosting/queue.h"

#include <algorithm>
#include <chrono>
#include <functional>

#include "libfrag/base/day.h"
#include "libfrag/base/events.h"
#include "libfrag/base/stop.h"
#include "server/laboratory/state/people.h"

namespace frag::workbench {
namespace {

// Besides one training. They belong to different people, so that one with a long task and many
// projects leaves room for the others.
constexpr std::ptrdiff_t kMostOtherTasks = 2;

std::jthread repeating(std::function<void()> step) {
  return std::jthread([step = std::move(step)](const std::stop_token& ending) {
    while (!ending.stop_requested()) {
      try {
        step();
      } catch (const std::exception& error) {
        if (!stop_requested()) tell_warning(error.what());
        wait_for_stop(std::chrono::seconds(5));
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
  });
}

std::int64_t milliseconds_now() {
  using std::chrono::duration_cast, std::chrono::milliseconds, std::chrono::system_clock;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
}

}  // namespace

Queue::Queue(const SharedServices& services, Projects& projects, Encoders& encoders)
    : services_(services),
      projects_(projects),
      encoders_(encoders),
      advancing_(repeating([this] { advance(); })),
      tidying_(repeating([this] { tidy(); })) {}

Json Queue::wait_for(const Projects::Shared& project, const char* what,
                     const std::function<Json()>& work) {
  if (std::optional<Json> answer = timed_calls_.run(project->id() + what, work)) return *answer;
  throw http::try_later("the project " + project->id() + " does not answer");
}

// It also notes the end of those that were open before.
std::vector<Queue::Entry> Queue::open_tasks() {
  std::vector<Entry> open;
  std::map<Projects::Shared, Json> last;
  for (const Projects::Shared& project : projects_.all()) {
    if (project->is_busy()) project->begin_to_ask_folders();
  }
  for (const Projects::Shared& project : projects_.all()) {
    try {
      Json& task = last[project];
      if (project->is_busy()) {
        project->require_answering_folders();
        task = wait_for(project, "task", [project] { return project->task(); });
      }
      if (task.is_object() && task["state"] == "running") open.push_back({project, task});
      project->end_if_idle();
    } catch (const std::exception&) {  // it hangs or has ended, so it runs no task now
      last[project] = "unknown";
    }
  }
  if (std::ranges::any_of(last, [](const auto& one) { return one.second == "unknown"; }))
    std::this_thread::sleep_for(std::chrono::seconds(1));
  for (const Entry& before : entries_) {
    const Json& task = last[before.project];
    const bool is_same = task.is_object() && task.value("asked", Json()) == before.task["asked"];
    if (task == "unknown")
      open.emplace_back(Entry{before.project, before.task, false}).task["waiting"] = true;
    if (task == "unknown" || (is_same && task["state"] == "running")) continue;
    if (!before.waits()) last_served_[{before.by(), before.trains()}] = milliseconds_now();
    if (before.trains()) ++trainings_ended_;
    services_.log.note(before.by(), "end task",
                       {{"project", before.project->id()},
                        {"kind", before.task["kind"]},
                        {"state", is_same ? task["state"] : Json("ended")}});
  }
  return open;
}

void Queue::stop(HostedProject& project, const std::string& by, const std::string& reason) {
  if (const Json task = project.ask("/inner/task"); !task.is_object() || task["state"] != "running")
    throw http::HttpError(404, "no task of this project runs or waits");
  services_.log.note(by, "stop task", {{"project", project.id()}, {"reason", reason}});
  project.ask("/inner/stop", {{"reason", reason}});
}

void Queue::stop_unwanted(const std::vector<Entry>& open) {
  const std::vector<std::string> people = people_of(services_.options.state);
  const std::string lack = projects_.lack_of_room();
  for (const Entry& one : open) {
    std::string reason = lack;
    if (!std::ranges::contains(people, one.by())) {
      reason = "the link of " + one.by() + " was revoked";
    } else if (!is_member(*one.project, one.by()) &&
               problem_of_record(one.project->folder()).empty()) {
      reason = one.by() + " is no longer a member";
    }
    if (reason.empty() || !one.is_reached || one.task.value("stopping", false)) continue;
    try {
      wait_for(one.project, "stop",
               [=, this] { return stop(*one.project, kByServer, reason), Json(); });
    } catch (const http::HttpError&) {  // it has ended, or is asked again in a moment
    }
  }
}

// Whoever has had a turn goes behind those who have waited meanwhile.
void Queue::give_turns(std::vector<Entry>& open) {
  std::ranges::sort(open, {}, [&](const Entry& one) {
    const auto asked = one.task.at("asked").get<std::int64_t>();
    return std::tuple(one.waits(), std::max(asked, last_served_[{one.by(), one.trains()}]), asked);
  });
  std::vector<std::string> trainers, others;
  for (const Entry& one : open) {
    const bool has_room = one.trains() ? trainers.empty()
                                       : std::ssize(others) < kMostOtherTasks &&
                                             !std::ranges::contains(others, one.by());
    if (one.waits() && (!has_room || !one.is_reached || one.project->is_behind())) continue;
    (one.trains() ? trainers : others).push_back(one.by());
    if (!one.waits() || (one.trains() && trainings_ended_ != trainings_tidied_)) continue;
    try {
      if (std::ranges::all_of(one.task.at("encoders"), [&](const Json& purpose) {
            return encoders_.is_settled(purpose, true);
          }))
        wait_for(one.project, "turn", [one] { return one.project->give_turn(one.task); });
    } catch (const http::HttpError&) {  // it is asked again in a moment
    }
  }
}

void Queue::advance() {
  std::vector<Entry> open = open_tasks();
  const auto publish = [&] {
    const std::lock_guard lock(mutex_);
    entries_ = open;
  };
  try {
    if (!open.empty()) stop_unwanted(open);
    give_turns(open);
  } catch (...) {
    publish();
    throw;
  }
  publish();
}

void Queue::tidy() {
  const auto now = std::chrono::steady_clock::now();
  if (const std::uint64_t ended = trainings_ended_;
      ended != trainings_tidied_ || now > next_look_at_grid_) {
    tidy_grid();
    trainings_tidied_ = ended;
    next_look_at_grid_ = now + std::chrono::seconds(has_grid_trouble_ ? 10 : 60);
  }
  for (const Projects::Shared& project : projects_.all()) {
    if (project->withdrawal_is_due())
      timed_calls_.run(project->id(), [project] { return project->retry_withdrawals(), Json(); });
  }
}

// A project that does not train has nothing on the grid, however its training has ended.
void Queue::tidy_grid() {
  const GridJobs& grid = services_.grid;
  if (grid.address().empty()) return;
  std::string problem;
  const auto attempt = [&](const auto& work) {
    try {
      work();
    } catch (const http::HttpError&) {  // a project hangs, which is not the fault of the grid
    } catch (const std::exception& error) {
      problem = error.what();
    }
  };
  attempt([&] {
    std::set<std::string> with_jobs = grid.projects();
    for (const Projects::Shared& project : projects_.all())
      attempt([&] { project->tidy_grid(with_jobs.erase(project->id()) > 0); });
    for (const std::string& deleted : with_jobs) grid.clear(deleted, Json::array());
  });
  if (!has_grid_trouble_.exchange(!problem.empty()) && !problem.empty() && !stop_requested())
    tell_warning("old jobs stay on the grid until it answers: " + problem);
}

Json Queue::describe(const std::string& person) const {
  std::unique_lock lock(mutex_);
  const std::vector<Entry> open = entries_;
  lock.unlock();
  Json list = Json::array();
  for (const auto& [project, task, is_reached] : open) {
    const Json& progress = task.at("progress");
    Json& entry = list.emplace_back(Json{
        {"by", task.at("by")},
        {"kind", task.at("kind")},
        {"waiting", task.at("waiting")},
        {"seconds_left", progress.is_object() ? progress.value("seconds_left", Json()) : Json()}});
    if (person == kByOperator) {
      entry.update(
          {{"project", project->id()},
           {"name", problem_of_record(project->folder()).empty() ? project->record().name : ""},
           {"asked", utc_text(task.at("asked").get<std::int64_t>() / 1000)}});
    } else if (is_member(*project, person)) {
      entry.update({{"project", project->id()}, {"name", project->record().name}});
    }
  }
  return list;
}

}  // namespace frag::workbench
