// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/laboratory/hosted_project.h"

#include <algorithm>
#include <cstring>
#include <thread>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/server/relay.h"
#include "server/workbench/laboratory/project_process.h"
#include "server/workbench/query.h"
#include "server/workbench/withdrawal.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRemovedPrefix = ".removed-";

// Links count as nothing, so offered folders are free.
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

// 0 until the line is complete.
int port_of_project(const std::string& output) {
  constexpr std::string_view kBefore = "http://127.0.0.1:";
  const std::size_t line = output.find(kBefore), end = output.find('\n', line);
  if (end == std::string::npos) return 0;
  const std::size_t first = line + kBefore.size();
  return static_cast<int>(parse_integer(output.substr(first, end - first)).value_or(0));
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

HostedProject::HostedProject(fs::path folder, const LaboratoryOptions& options, std::string grid)
    : folder_(std::move(folder)), options_(options), grid_(std::move(grid)) {
  const fs::path task = work() / "task.json";
  if (!fs::exists(task)) return;
  if (const Json state = parse_if_json(read_file(task));
      state.is_object() && state.value("state", Json()) == "running")
    ++tasks_asked_;
}

fs::path HostedProject::work() const {
  return folder_ / kProjectFiles / "work";
}

// From the file each time, so that the operator can edit it.
ProjectRecord HostedProject::read_record() const {
  const fs::path file = folder_ / kProjectRecord;
  if (!fs::exists(file)) return {};
  const Json json = read_json(file);
  ProjectRecord record{json_get<std::string>(json, "name", file),
                       json_get<std::set<std::string>>(json, "members", file)};
  for (const auto& folder : json_get_or(json, "folders", std::vector<std::string>(), file))
    record.folders.emplace(folder);
  record.grid = json_get_or(json, "grid", record.grid, file);
  record.grid_agreed_by = json_get_or(json, "grid_agreed_by", record.grid_agreed_by, file);
  record.quota = json_get_or(json, "quota", record.quota, file);
  return record;
}

ProjectRecord HostedProject::record() const {
  const std::lock_guard lock(record_mutex_);
  return read_record();
}

void HostedProject::change(const std::function<void(ProjectRecord&)>& edit) {
  std::unique_lock lock(record_mutex_);
  const ProjectRecord before = read_record();
  ProjectRecord after = before;
  edit(after);
  write_json(folder_ / kProjectRecord, to_json(after));
  lock.unlock();
  if (after.folders == before.folders && after.grid == before.grid) return;
  const std::lock_guard process(process_mutex_);
  process_.reset();
}

// A consent holds for one grid, not for another that the operator offers later.
bool HostedProject::uses_grid() const {
  return !grid_.empty() && record().grid == grid_;
}

std::uint64_t HostedProject::quota() const {
  const std::uint64_t own = record().quota;
  return own > 0 ? own : options_.quota;
}

std::uint64_t HostedProject::used() {
  constexpr std::chrono::seconds kFresh{10};
  const std::lock_guard lock(record_mutex_);
  if (!measured_ || Clock::now() > *measured_ + kFresh) {
    used_ = bytes_below(folder_ / kProjectFiles);
    measured_ = Clock::now();
  }
  return used_;
}

void HostedProject::admit(std::uint64_t bytes) {
  const std::uint64_t most = quota();
  if (used() + bytes > most) {  // that counts what was sent twice, and what was deleted since
    const std::lock_guard lock(record_mutex_);
    measured_.reset();
  }
  used();
  const std::lock_guard lock(record_mutex_);
  if (used_ + bytes <= most) return void(used_ += bytes);
  throw http::HttpError(
      507, "this project has used " + format_bytes(used_) + " of its " + format_bytes(most) +
               "; delete models, results or images, or ask the operator for more");
}

void HostedProject::start() {
  const ProjectRecord stored = record();
  token_ = random_hex(16);
  ProjectStart start{.files = folder_ / kProjectFiles,
                     .encoders = options_.encoders(),
                     .token = token_,
                     .terms = {options_.device, true, options_.encoder},
                     .readable = {},
                     .programs = options_.programs};
  if (uses_grid()) start.readable.push_back(start.terms.invitation = options_.invitation());
  if (const fs::path encoder = options_.encoder; encoder.is_absolute())
    start.readable.push_back(encoder);
  for (const fs::path& folder : stored.folders) {
    std::error_code gone;
    const auto has_it = [real = fs::canonical(folder, gone)](const fs::path& offer) {
      return is_within(real, offer);
    };
    if (std::ranges::any_of(options_.offers, has_it)) start.readable.push_back(folder);
  }
  write_json(folder_ / "start.json", to_json(start));

  // The lock waits for a process that a killed laboratory has left.
  const std::vector<std::string> command = ending_with_this_thread(
      {"flock", "--no-fork", "lock", own_folder() / "frag-workbench", "--project", "start.json"});
  const LastingChild& child = process_.emplace(
      [&] { return std::make_unique<ChildProcess>(command, folder_, folder_ / "workbench.log"); });
  while ((port_ = port_of_project(child->output())) == 0) {
    if (child->status() || wait_for_stop(std::chrono::milliseconds(10))) {
      tell_status("the project " + id() + " does not start: " + one_line(child->output(), 400));
      process_.reset();
      throw http::try_later("this project does not start; the operator's log says why", 5);
    }
  }
}

http::Response HostedProject::relay(const http::Request& request, const std::string& person) {
  std::unique_lock lock(process_mutex_);
  if (is_removed_) throw http::HttpError(404, "this project was deleted");
  if (!process_ || (*process_)->status()) start();
  last_request_ = Clock::now();
  const int port = port_;
  const http::HeaderLines headers{{"Authorization", "Bearer " + token_}, {kPersonHeader, person}};
  lock.unlock();
  // Before too, in case that the answer is lost.
  const bool asks_for_task = request.method == "POST" && request.path == "/v1/task";
  if (asks_for_task) ++tasks_asked_;
  http::Response response = http::relay(request, port, headers);
  if (asks_for_task) ++tasks_asked_;
  return response;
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
  const http::Response response = relay(request, "");
  Json answer = parse_json(http::body_of(response), "the project's answer");
  if (response.status != 200) throw http::HttpError(response.status, answer.value("detail", ""));
  return answer;
}

Json HostedProject::open_task() {
  const std::uint64_t asked = tasks_asked_;
  if (asked == tasks_ended_) return nullptr;
  if (Json task = ask("/inner/task"); task.is_object() && task["state"] == "running") return task;
  tasks_ended_ = asked;
  return nullptr;
}

void HostedProject::end_if_idle() {
  const std::unique_lock lock(process_mutex_, std::try_to_lock);
  if (lock && Clock::now() > last_request_ + std::chrono::minutes(30)) process_.reset();
}

void HostedProject::leave_grid() {
  const std::lock_guard lock(process_mutex_);
  process_.reset();  // or a training could send another copy
  delete_copies_on_grid(work());
  const std::lock_guard of_record(record_mutex_);
  ProjectRecord stored = read_record();
  stored.grid.clear();
  stored.grid_agreed_by.clear();
  write_json(folder_ / kProjectRecord, to_json(stored));
}

void HostedProject::remove() {
  leave_grid();
  const std::lock_guard lock(process_mutex_);
  process_.reset();
  rename_durable(folder_, folder_.parent_path() / (kRemovedPrefix + id()));
  is_removed_ = true;
  tasks_ended_ = tasks_asked_.load();
  finish_removals(folder_.parent_path());
}

void finish_removals(const fs::path& projects) {
  for (const fs::directory_entry& entry : fs::directory_iterator(projects)) {
    if (entry.path().filename().string().starts_with(kRemovedPrefix)) remove_tree(entry.path());
  }
}

}  // namespace frag::workbench
