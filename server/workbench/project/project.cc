// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/project.h"

#include <unistd.h>
#include <algorithm>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/own_folder.h"
#include "libfrag/base/privacy.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

fs::path work_folder_for(const fs::path& root, const fs::path& asked) {
  if (!asked.empty()) return fs::weakly_canonical(fs::absolute(asked / "")).lexically_normal() / "";
  const fs::path inside = root / ".workbench", next_to = root.string() + ".workbench";
  const bool may_make = ::access(root.parent_path().c_str(), W_OK) == 0;
  return fs::exists(next_to) || (may_make && !fs::exists(inside)) ? next_to / "" : inside / "";
}

// The kernel would refuse most such paths too, but not those of programs and of the grid.
void require_own_places(const Settings& settings) {
  if (!settings.encoder.empty())
    throw http::HttpError(403, "the operator chooses the encoder of a laboratory");
  const LabelRule rule = settings.recipe().labels;
  for (const std::string& path : {rule.file, rule.mask, rule.annotations, rule.region, rule.table})
    require_own_place(path);
}

}  // namespace

void require_own_place(const std::string& path) {
  if (path.starts_with('/') || path.contains("..") || path.contains("=/") || path.contains("|/"))
    throw http::HttpError(403, in_quotes(printable(path)) + " leads out of the project");
}

void check_device(const std::string& name) {
  if (name == "auto" || name == "cpu" || name == "cuda") return;
  if (name.starts_with("cuda:") && parse_integer(name.substr(name.find(':') + 1)).value_or(-1) >= 0)
    return;
  throw Error(Errc::usage,
              "--device " + name + ": unknown device; use auto, cpu, cuda or cuda:NUMBER");
}

void WritingMutex::lock() {
  std::unique_lock lock(mutex_);
  if (depth_ == 0 && !file_.empty())
    held_.emplace(FileLock::wait(file_, {.without = WithoutLocks::proceed}));
  ++depth_;
  lock.release();  // NOLINT(bugprone-unused-return-value): unlock() does that
}

void WritingMutex::unlock() {
  if (--depth_ == 0) held_.reset();
  mutex_.unlock();
}

Project::Project(fs::path root, const fs::path& work, Terms terms)
    : root_(std::move(root)),
      work_(work_folder_for(root_, work).parent_path()),
      terms_(std::move(terms)),
      mutex_(terms_.is_shared ? work_.parent_path() / kWritingLock : fs::path()),
      consents_(terms_.is_shared, terms_.invitation) {
  check_device(terms_.device);
  const fs::path way = work_.lexically_relative(root_);
  if (std::ranges::none_of(way, [](const fs::path& part) {
        return part.string().starts_with(".") && part != ".";
      })) {
    throw Error(
        Errc::usage,
        work_.string() +
            " is among the images, and would count as a class; give --work a folder elsewhere");
  }
  if (is_foreign_folder(work_, kSettingsFile))
    throw Error(Errc::usage, work_.string() + " has other files; give --work a new folder");
  note_source(root_);
  keep_private(work_);
}

std::vector<std::string> Project::on_device(std::vector<std::string> command) const {
  if (command.front() == "fragtrain" && terms_.device != "auto")
    command.insert(command.end(), {"--device", terms_.device});
  return command;
}

std::string Project::encoder(const Settings& settings) const {
  return is_shared() ? terms_.encoder : settings.encoder;
}

std::vector<std::string> Project::with_author(std::vector<std::string> columns) const {
  if (is_shared()) columns.emplace_back(kAuthor);
  return columns;
}

void Project::claim() {
  const std::lock_guard lock(mutex_);
  if (lock_) return;
  try {
    if (!fs::exists(work_)) {  // it also gets uploads, whose permissions are unknown
      make_folders(work_);
      std::error_code unsupported;
      fs::permissions(work_, fs::perms::owner_all, unsupported);
    }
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
  if (is_shared()) require_own_places(settings);
  const std::lock_guard lock(mutex_);
  claim();
  Json json = to_json(settings);
  json[kFormatKey] = 2;
  write_json(work_ / kSettingsFile, json);
}

fs::path below(const fs::path& folder, const std::string& name) {
  if (name == ".") return folder;
  const auto is_odd = [](const std::string& part) { return part.empty() || part.front() == '.'; };
  if (name.contains('\0') || std::ranges::any_of(split_text(name, '/'), is_odd))
    throw http::HttpError(
        400, in_quotes(printable(name)) + " is hidden, or leads out of its folder; rename it");
  return folder / name;
}

bool is_within(const fs::path& path, const fs::path& folder) {
  return std::ranges::mismatch(folder, path).in1 == folder.end();
}

std::vector<std::string> folders_below(const fs::path& root) {
  constexpr std::size_t kMostFolders = 500;
  std::vector<std::string> names{"."};
  for (std::size_t next = 0; next < names.size() && names.size() < kMostFolders; ++next) {
    if (names[next].find('/') != std::string::npos) continue;
    std::error_code unreadable;
    for (const fs::directory_entry& entry :
         fs::directory_iterator(root / names[next], unreadable)) {
      if (!entry.is_directory(unreadable)) continue;
      const std::string name = entry.path().filename();
      if (name.starts_with(".") || name.ends_with(".frag") || !is_utf8(name)) continue;
      names.push_back(next == 0 ? name : names[next] + "/" + name);
    }
  }
  std::sort(names.begin() + 1, names.end());
  return names;
}

std::vector<int> numbered_in(const fs::path& folder, const char* file) {
  std::vector<int> numbers;
  std::error_code failure;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, failure)) {
    const std::string name = entry.path().filename();
    const auto number = static_cast<int>(parse_integer(name).value_or(0));
    if (number > 0 && name == std::to_string(number) && fs::exists(entry.path() / file))
      numbers.push_back(number);
  }
  if (failure && fs::is_directory(folder))
    throw Error(Errc::io, "list " + folder.string() + ": " + failure.message());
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
