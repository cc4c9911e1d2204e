// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/hosting/hosted_project.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "libfrag/http/server/relay.h"
#include "server/laboratory/state/project_process.h"
#include "server/workbench/files/offered_folders.h"
#include "server/workbench/files/withdrawn_files.h"
#include "server/workbench/project/query.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// 0 until the line is complete.
int port_of_project(const std::string& output) {
  constexpr std::string_view kBefore = "http://127.0.0.1:";
  const std::size_t line = output.find(kBefore), end = output.find('\n', line);
  if (end == std::string::npos) return 0;
  const std::size_t first = line + kBefore.size();
  return static_cast<int>(parse_integer(output.substr(first, end - first)).value_or(0));
}

// The project's own record of withdrawals knows it by its path, so a moved one repeats them all.
std::set<std::string> carried_out_by(const fs::path& project) {
  const fs::path file = project / kCarriedOut;
  const Json record = fs::exists(file) ? parse_if_json(read_file(file)) : Json();
  if (!record.is_object() || record.value("folder", Json()) != project.string()) return {};
  return json_get<std::set<std::string>>(record, "withdrawals", file);
}

}  // namespace

http::HttpError silence_of(const fs::path& folder) {
  return http::try_later("the server's folder " + in_quotes(printable(folder.filename().string())) +
                             " does not answer. Labels are kept, and all works again when it is "
                             "back; tell the operator",
                         5);
}

HostedProject::HostedProject(fs::path folder, const SharedServices& services)
    : folder_(std::move(folder)), services_(services) {
  const fs::path task = work() / "task.json";
  if (!fs::exists(task)) return;
  if (const Json state = parse_if_json(read_file(task));
      state.is_object() && state.value("state", Json()) == "running")
    ++tasks_asked_;
}

fs::path HostedProject::work() const {
  return folder_ / kProjectFiles / "work";
}

ProjectRecord HostedProject::record() const {
  return is_removed_ ? ProjectRecord() : read_project_record(folder_);
}

void HostedProject::change(const std::function<void(ProjectRecord&)>& edit) {
  const ProjectRecord before = change_project_record(folder_, edit), after = record();
  if (after.folders != before.folders || after.grid != before.grid) end_process();
}

// A consent holds for one grid, not for another that the operator offers later.
bool HostedProject::uses_grid() const {
  return !services_.grid.address().empty() && record().grid == services_.grid.address();
}

std::uint64_t HostedProject::quota() const {
  const std::uint64_t own = record().quota;
  return own > 0 ? own : services_.options.quota;
}

// Only requests and tasks change its files, and the laboratory keeps asking for a task.
std::uint64_t HostedProject::used() {
  constexpr std::chrono::seconds kFresh{10};
  const std::lock_guard lock(size_mutex_);
  if (!measured_ ||
      (Clock::now() > *measured_ + kFresh && last_request_.load() + kFresh > *measured_)) {
    measured_ = Clock::now();
    used_ = bytes_of_project(folder_);
  }
  return used_;
}

void HostedProject::admit(std::uint64_t bytes) {
  const std::uint64_t most = quota();
  if (used() + bytes > most) {  // that counts what was sent twice, and what was deleted since
    const std::lock_guard lock(size_mutex_);
    measured_.reset();
  }
  used();
  const std::lock_guard lock(size_mutex_);
  if (used_ + bytes <= most) return void(used_ += bytes);
  throw http::HttpError(
      507, "this project has used " + format_bytes(used_) + " of its " + format_bytes(most) +
               "; delete models, results or images, or ask the operator for more");
}

bool HostedProject::is_offered(const fs::path& folder) const {
  std::error_code gone;
  return std::ranges::any_of(services_.options.offers,
                             [real = fs::canonical(folder, gone)](const fs::path& offer) {
                               return is_within(real, offer);
                             });
}

std::shared_ptr<void> HostedProject::take_thread(std::atomic<int>& free) {
  const bool has_too_many = threads_++ >= free--;
  std::shared_ptr<void> place(nullptr, [this, &free](void*) { --threads_, ++free; });
  if (has_too_many) throw http::try_later("this project has too many open requests; try again");
  return place;
}

std::optional<fs::path> HostedProject::hanging_folder() {
  if (Clock::now() < next_probe_.load() || !problem_of_record(folder_).empty()) return std::nullopt;
  for (const fs::path& folder : record().folders) {
    if (answering({folder}).empty()) return folder;
  }
  next_probe_ = Clock::now() + std::chrono::seconds(2);
  return std::nullopt;
}

void HostedProject::begin_to_ask_folders() {
  if (Clock::now() < next_probe_.load() || !problem_of_record(folder_).empty()) return;
  for (const fs::path& folder : record().folders) answering({folder}, {});
}

void HostedProject::require_answering_folders() {
  const std::optional<fs::path> folder = hanging_folder();
  if (!folder) return;
  const std::unique_lock lock(process_mutex_, std::try_to_lock);
  if (lock && process_ && !(*process_)->status()) (*process_)->kill_group();
  throw silence_of(*folder);
}

void HostedProject::start() {
  if (stop_requested()) throw http::try_later("the server is ending");
  const LaboratoryOptions& options = services_.options;
  const ProjectRecord stored = record();
  token_ = random_hex(16);
  ProjectStart start{.files = folder_ / kProjectFiles,
                     .encoders = options.encoders(),
                     .token = token_,
                     .label = services_.grid.label_of(id()),
                     .terms = {.device = options.device,
                               .is_shared = true,
                               .encoder = options.encoder,
                               .folders = {stored.folders.begin(), stored.folders.end()},
                               .secret = secret_of(options.state, "names"),
                               .task_minutes = options.task_minutes,
                               .task_memory = options.task_memory},
                     .readable = {},
                     .programs = options.programs,
                     .writes_proc = options.asks_for_gpus};
  if (uses_grid()) start.readable.push_back(start.terms.invitation = options.invitation());
  if (const fs::path encoder = options.encoder; encoder.is_absolute())
    start.readable.push_back(encoder);
  for (const fs::path& folder : stored.folders) {
    if (is_offered(folder)) start.readable.push_back(folder);
  }
  write_json(folder_ / "start.json", to_json(start));

  // The lock waits for a process that a killed laboratory has left.
  const std::vector<std::string> command = ending_with_this_thread(
      {"flock", "--no-fork", "lock", own_folder() / "frag-workbench", "--project", "start.json"});
  const LastingChild& child = process_.emplace(
      [&] { return std::make_unique<ChildProcess>(command, folder_, folder_ / "workbench.log"); });
  while ((port_ = port_of_project(child->output())) == 0) {
    if (hanging_folder()) child->kill_group();
    if (child->status() || wait_for_stop(std::chrono::milliseconds(10))) {
      if (!stop_requested())
        tell_status("the project " + id() + " does not start: " + one_line(child->output(), 400));
      process_.reset();
      throw http::try_later("this project does not start; the operator's log says why", 5);
    }
  }
}

void HostedProject::end_process() {
  const std::lock_guard lock(process_mutex_);
  process_.reset();
}

http::Response HostedProject::pass_on(const http::Request& request, const std::string& person) {
  require_answering_folders();
  std::unique_lock lock(process_mutex_);
  if (is_removed_) throw http::HttpError(404, "this project was deleted");
  if (!process_ || port_ == 0 || (*process_)->status()) start();
  last_request_ = Clock::now();
  const int port = port_;
  const http::HeaderLines headers{{"Authorization", "Bearer " + token_}, {kPersonHeader, person}};
  lock.unlock();
  // Before too, in case that the answer is lost.
  const bool asks_for_task = request.method == "POST" && request.path == "/v1/task";
  if (asks_for_task) ++tasks_asked_;
  http::Response response = http::relay(request, port, headers);
  if (asks_for_task) ++tasks_asked_;
  last_request_ = Clock::now();
  return response;
}

void HostedProject::refresh() {
  require_answering_folders();  // before it waits for a lock
  look_at_folders();
  catch_up();
}

http::Response HostedProject::relay(const http::Request& request, const std::string& person) {
  refresh();
  note_use();
  return pass_on(request, person);
}

Json HostedProject::ask(const std::string& path, const Json& body) {
  const std::string text = body.is_null() ? "" : json_text(body);
  http::Request request;
  request.method = body.is_null() ? "GET" : "POST";
  request.path = path;
  request.headers["content-length"] = std::to_string(text.size());
  request.body = [rest = std::string_view(text)](char* buffer, std::size_t capacity) mutable {
    const std::size_t count = rest.copy(buffer, capacity);
    rest.remove_prefix(count);
    return count;
  };
  const http::Response response = pass_on(request, "");
  Json answer = parse_json(http::body_of(response), "the project's answer");
  if (response.status != 200) throw http::HttpError(response.status, answer.value("detail", ""));
  return answer;
}

// The kernel lets the process read only the folders that were there when it began.
void HostedProject::look_at_folders() {
  if (Clock::now() < next_look_.load() || record().folders.empty()) return;
  const std::lock_guard lock(tidying_mutex_);
  if (Clock::now() < next_look_.load()) return;
  Json away = ask("/inner/away");
  if (std::ranges::any_of(
          answering(away.get<std::vector<fs::path>>()),
          [&](const fs::path& folder) { return is_offered(folder) && !is_away(folder); })) {
    end_process();
    away = ask("/inner/away");
    looked_at_ = 0;
  }
  if (std::exchange(away_, away) != away) looked_at_ = 0;  // it may have more files to compare
  next_look_ = Clock::now() + std::chrono::seconds(2);
}

void HostedProject::note_use() {
  if (Clock::now() < next_note_.load()) return;
  next_note_ = Clock::now() + std::chrono::minutes(1);
  try {
    FileWriter(folder_ / kLastUse).flush();
  } catch (const Error&) {  // on a full disk, members must still be able to delete
  }
}

bool HostedProject::is_busy() const {
  return tasks_asked_ != tasks_ended_ ||
         Clock::now() < last_request_.load() + std::chrono::minutes(10);
}

Json HostedProject::task() {
  const std::uint64_t asked = tasks_asked_;
  if (asked == tasks_ended_) return nullptr;
  Json task = ask("/inner/task");
  if (!task.is_object() || task["state"] != "running") tasks_ended_ = asked;
  return task;
}

bool HostedProject::give_turn(const Json& task) {
  const std::unique_lock lock(tidying_mutex_, std::try_to_lock);
  if (!lock || is_behind()) return false;
  ask("/inner/turn", {{"asked", task.at("asked")}});
  return true;
}

void HostedProject::catch_up() {
  if (!is_behind()) return;
  const std::lock_guard lock(tidying_mutex_);
  while (is_behind() && !is_removed_) {
    std::vector<Json> due = services_.log.withdrawals();
    const std::size_t all = due.size();
    const std::set<std::string> done = carried_out_by(folder_);
    std::erase_if(due, [&](const Json& one) {
      return one.value("project", id()) != id() || done.contains(one["id"].get<std::string>());
    });
    if (!due.empty()) carry_out(due);
    looked_at_ = all;
  }
}

void HostedProject::retry_withdrawals() {
  try {
    if (waits_ && Clock::now() > next_repeat_.load()) looked_at_ = 0;  // for shares within folders
    waits_ ? refresh() : catch_up();
    has_trouble_ = false;
  } catch (const std::exception& error) {
    has_trouble_ = !stop_requested();
    if (has_trouble_)
      tell_warning("the project " + id() + " cannot carry out a withdrawal: " + error.what());
  }
  next_care_ = Clock::now() + std::chrono::seconds(has_trouble_ ? 30 : waits_ ? 2 : 0);
}

// A file is deleted only once the log has its mark, by which all projects find its copies.
Json HostedProject::withdraw(const Json& withdrawal) {
  Json traces = json_get<Json>(withdrawal, "traces", kLogFile);
  for (;;) {
    Json outcome = ask("/inner/withdrawal", traces);
    if (!outcome.contains("traces")) return outcome;
    Json entry = Json::object();
    if (withdrawal.contains("project")) entry["project"] = id();
    entry["traces"] = traces = outcome["traces"];
    if (std::ranges::none_of(services_.log.withdrawals(), [&](const Json& one) {
          return one["traces"] == traces && one.value("project", "") == entry.value("project", "");
        }))
      services_.log.add(kByServer, "withdraw", entry);
  }
}

// One with files that cannot be read stays due, and is repeated when their folder is back.
void HostedProject::carry_out(const std::vector<Json>& withdrawals) {
  std::set<std::string> done = carried_out_by(folder_);
  next_repeat_ = Clock::now() + std::chrono::hours(1);
  bool waits = false;
  for (const Json& withdrawal : withdrawals) {
    const std::string key = withdrawal["id"];
    Json outcome = withdraw(withdrawal);
    const Json copies = outcome.value("copies", Json());  // null: it had no such file
    outcome.erase("copies");
    outcome["left_on"] =
        copies.is_null() ? std::vector<std::string>() : clear_grid_if_possible(copies);
    if (!copies.is_null()) {
      Json told{{"project", id()}, {"withdrawal", key}};
      told.update(outcome);
      told.erase("names");  // the log names no file
      services_.log.note(kByServer, "carry out", told);
      tell_status("the project " + id() + " has carried out the withdrawal of " +
                  withdrawal["time"].get<std::string>());
    }
    if (outcome["unread"] == 0) done.insert(key);
    waits = waits || outcome["unread"] != 0;
    outcomes_[key] = std::move(outcome);
  }
  if (!waits_.exchange(waits) && waits)
    tell_warning("the project " + id() + " cannot read some files, so a withdrawal stays open");
  write_json(folder_ / kCarriedOut, {{"folder", folder_}, {"withdrawals", done}});
}

Json HostedProject::outcome_of(const std::string& withdrawal) {
  catch_up();
  const std::lock_guard lock(tidying_mutex_);
  if (!outcomes_.contains(withdrawal)) throw http::HttpError(404, "this project was deleted");
  return outcomes_.at(withdrawal);
}

// Deleting here does not wait for a grid. Its jobs are removed once it answers again.
std::vector<std::string> HostedProject::clear_grid_if_possible(const Json& copies) {
  if (copies.empty() && problem_of_record(folder_).empty() && !uses_grid()) return {};
  std::vector<std::string> left{services_.grid.address()};
  try {
    left = services_.grid.clear(id(), copies);
  } catch (const Error& error) {
    tell_warning(error.what());
  }
  for (const std::string& address : left)
    tell_warning("the grid at " + address + " may keep images and weights of the project " + id());
  return left;
}

void HostedProject::clear_known_copies() {
  const fs::path dataset = dataset_of_training(work());
  services_.grid.clear(id(), copies_on_grids(work()));
  for (const KnownCopy& copy : known_copies(dataset)) {
    if (!copy.address.empty() && copy.address == services_.grid.address())
      forget_copy(dataset, copy);
  }
}

void HostedProject::tidy_grid(bool has_jobs) {
  const auto is_there = [&](const Json& copy) {
    return copy.at("address") == services_.grid.address();
  };
  if (!has_jobs && std::ranges::none_of(copies_on_grids(work()), is_there)) return;
  require_answering_folders();
  const std::lock_guard lock(tidying_mutex_);
  if (is_removed_) return;
  if (tasks_asked_ != tasks_ended_ && uses_grid()) {
    const Json last = ask("/inner/task");
    // One that waits has a job only if it was interrupted.
    if (last.is_object() && last["state"] == "running" && last["kind"] == "train" &&
        (last["waiting"] == false || last["resumed"] == true))
      return;
  }
  clear_known_copies();
}

void HostedProject::end_if_idle() {
  const std::unique_lock lock(process_mutex_, std::try_to_lock);
  if (!lock || !process_ || Clock::now() < last_request_.load() + std::chrono::minutes(30)) return;
  if (std::exchange(port_, 0) != 0) (*process_)->ask_to_end();
  if ((*process_)->status()) process_.reset();  // it may hang, so nobody waits for that
}

void HostedProject::leave_grid() {
  const std::lock_guard tidying(tidying_mutex_);
  const std::lock_guard lock(process_mutex_);
  process_.reset();  // or a training could send another copy
  try {
    clear_known_copies();
  } catch (const Error& error) {
    throw http::HttpError(502,
                          "the grid may have a copy of the images, which cannot be deleted now, "
                          "so nothing was changed; try again later, or tell the operator. It "
                          "says: " +
                              std::string(error.what()));
  }
  change_project_record(folder_, [](ProjectRecord& record) {
    record.grid.clear();
    record.grid_agreed_by.clear();
  });
}

std::vector<std::string> HostedProject::remove() {
  const std::lock_guard tidying(tidying_mutex_);
  const std::lock_guard lock(process_mutex_);
  if (is_removed_) return {};
  process_.reset();
  std::vector<std::string> left = clear_grid_if_possible(copies_on_grids(work()));
  const fs::path removed = folder_.parent_path() / (kRemovedPrefix + id());
  rename_durable(folder_, removed);
  is_removed_ = true;
  tasks_ended_ = tasks_asked_.load();
  remove_tree(removed);
  return left;
}

void finish_removals(const fs::path& projects) {
  for (const fs::directory_entry& entry : fs::directory_iterator(projects)) {
    if (entry.path().filename().string().starts_with(kRemovedPrefix)) remove_tree(entry.path());
  }
}

}  // namespace frag::workbench
