// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project.h"

#include <unistd.h>
#include <algorithm>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kSettingsFile = "settings.json";

fs::path work_folder_for(const fs::path& root, const fs::path& asked) {
  if (!asked.empty()) return fs::weakly_canonical(fs::absolute(asked / "")).lexically_normal() / "";
  const fs::path inside = root / ".workbench", next_to = root.string() + ".workbench";
  const bool may_make = ::access(root.parent_path().c_str(), W_OK) == 0;
  return fs::exists(next_to) || (may_make && !fs::exists(inside)) ? next_to / "" : inside / "";
}

// Only fragtrain can tell whether the machine has it.
bool names_device(const std::string& name) {
  if (name.starts_with("cuda:"))
    return parse_integer(name.substr(name.find(':') + 1)).value_or(-1) >= 0;
  return name == "auto" || name == "cpu" || name == "cuda";
}

}  // namespace

Project::Project(fs::path root, const fs::path& work, std::string device)
    : root_(std::move(root)),
      work_(work_folder_for(root_, work).parent_path()),
      device_(std::move(device)) {
  if (!names_device(device_))
    throw Error(Errc::usage,
                "--device " + device_ + ": unknown device; use auto, cpu, cuda or cuda:NUMBER");
  const fs::path way = work_.lexically_relative(root_);
  if (std::ranges::none_of(way, [](const fs::path& part) {
        return part.string().starts_with(".") && part != ".";
      })) {
    throw Error(
        Errc::usage,
        work_.string() +
            " is among the images, and would count as a class; give --work a folder elsewhere");
  }
  if (fs::exists(work_) && !fs::is_empty(work_) && !fs::exists(work_ / kSettingsFile))
    throw Error(Errc::usage, work_.string() + " has other files; give --work a new folder");
}

std::vector<std::string> Project::on_device(std::vector<std::string> command) const {
  if (command.front() == "fragtrain" && device_ != "auto")
    command.insert(command.end(), {"--device", device_});
  return command;
}

void Project::claim() {
  const std::lock_guard lock(mutex_);
  if (lock_) return;
  try {
    make_folders(work_);
  } catch (const Error& error) {
    throw Error(error.code(), error.what() + std::string("; name another folder with --work"));
  }
  auto taken =
      FileLock::try_lock(work_, {.target = LockTarget::folder, .without = WithoutLocks::proceed});
  if (!taken)
    throw http::HttpError(409,
                          "another workbench uses " + work_.string() + "; use that one, or end it");
  lock_.emplace(std::move(*taken));
  if (!fs::exists(work_ / kSettingsFile)) save({});
}

Settings Project::settings() const {
  const fs::path file = work_ / kSettingsFile;
  return fs::exists(file) ? settings_of(read_json(file), file.string()) : Settings();
}

void Project::save(const Settings& settings) {
  const std::lock_guard lock(mutex_);
  claim();
  write_json(work_ / kSettingsFile, to_json(settings));
}

fs::path below(const fs::path& folder, const std::string& name) {
  if (name == ".") return folder;
  const auto is_odd = [](const std::string& part) { return part.empty() || part.front() == '.'; };
  if (name.find('\0') != std::string::npos || std::ranges::any_of(split_text(name, '/'), is_odd))
    throw http::HttpError(
        400, in_quotes(printable(name)) + " is hidden, or leads out of its folder; rename it");
  return folder / name;
}

std::vector<int> numbered_in(const fs::path& folder, const char* file) {
  std::vector<int> numbers;
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, absent)) {
    const std::string name = entry.path().filename();
    const auto number = static_cast<int>(parse_integer(name).value_or(0));
    if (number > 0 && name == std::to_string(number) && fs::exists(entry.path() / file))
      numbers.push_back(number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

int next_number_in(const fs::path& folder, const char* file, int used) {
  const std::vector<int> numbers = numbered_in(folder, file);
  return std::max(used, numbers.empty() ? 0 : numbers.back()) + 1;
}

Json read_json(const fs::path& file) {
  return parse_json(read_file(file), file.string());
}

void write_json(const fs::path& file, const Json& value) {
  write_file_atomic(file, json_text(value, 2) + "\n");
}

}  // namespace frag::workbench
