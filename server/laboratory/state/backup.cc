// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/state/backup.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <map>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "server/laboratory/state/options.h"
#include "server/laboratory/state/people.h"
#include "server/laboratory/state/project_process.h"
#include "server/laboratory/state/project_record.h"
#include "server/workbench/files/traces.h"
#include "server/workbench/project/models.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// Below the folder of a project: what its commands compute again, and what its server writes again.
constexpr std::array kNotOfProject{
    "files/home/cache",   "files/home/tmp", "files/work/training", "files/work/labelling",
    "files/work/partial", "start.json",     "workbench.log"};
constexpr std::array kNotOfState{"projects",  "tls-given",     kOperatorFile, kLaboratoryFile,
                                 kBackupFile, "tls/nginx.pid", "tls/temp",    kLogFile};

// Makes one folder like another, by copying what has changed since its last pass.
class FolderCopy {
 public:
  FolderCopy(fs::path from, fs::path to, std::set<fs::path> left_out)
      : from_(std::move(from)), to_(std::move(to)), left_out_(std::move(left_out)) {}

  // Returns the bytes that it has copied.
  std::uint64_t pass() {
    before_ = std::exchange(copied_, {});
    const std::uint64_t bytes = copy_folder({});
    for (const auto& [name, stamp] : before_) remove_tree(to_ / name);
    return bytes;
  }

 private:
  std::uint64_t copy_folder(const fs::path& folder) {
    make_folders(to_ / folder);
    std::uint64_t bytes = 0;
    std::error_code failure;
    const fs::directory_iterator entries(from_ / folder, failure);
    require_copied(failure, folder);
    for (const fs::path& path : std::vector<fs::path>(entries, {})) {
      throw_if_stopped();
      const fs::path name = folder / path.filename();
      struct stat status {};
      if (left_out_.contains(name)) continue;
      if (::lstat(path.c_str(), &status) != 0) {
        if (errno != ENOENT) throw_errno("read", path);
        continue;
      }
      const std::string stamp = S_ISDIR(status.st_mode) ? "folder" : stamp_of_entry(status);
      const auto earlier = before_.extract(name);
      const bool is_same = earlier && earlier.mapped() == stamp;
      if (earlier && !is_same) remove_tree(to_ / name);
      copied_[name] = stamp;
      if (S_ISDIR(status.st_mode)) {
        bytes += copy_folder(name);
      } else if (!is_same) {
        copy_entry(name, status);
        bytes += static_cast<std::uint64_t>(status.st_size);
      }
    }
    return bytes;
  }

  static std::string stamp_of_entry(const struct stat& status) {
    return Json{status.st_ino, status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec}
        .dump();
  }

  // A withdrawal knows by these times which models may have seen an image.
  void copy_entry(const fs::path& name, const struct stat& status) const {
    std::error_code failure;
    if (S_ISLNK(status.st_mode)) fs::copy_symlink(from_ / name, to_ / name, failure);
    if (S_ISREG(status.st_mode)) fs::copy_file(from_ / name, to_ / name, failure);
    require_copied(failure, name);
    const std::array times{status.st_atim, status.st_mtim};
    ::utimensat(AT_FDCWD, (to_ / name).c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  }

  // What was deleted meanwhile needs no copy.
  void require_copied(const std::error_code& failure, const fs::path& name) const {
    if (!failure || !fs::exists(fs::symlink_status(from_ / name))) return;
    throw Error(Errc::io, "copy " + (from_ / name).string() + " to " + to_.string() + ": " +
                              failure.message() + "; delete this unfinished backup");
  }

  const fs::path from_, to_;
  const std::set<fs::path> left_out_;
  std::map<fs::path, std::string> copied_, before_;
};

// Its members wait only for the last pass, which has little to copy.
void copy_project(const fs::path& folder, const fs::path& target) {
  constexpr std::uint64_t kLittle = std::uint64_t{32} << 20;
  constexpr int kMostPasses = 4;
  FolderCopy copy(folder, target, {kNotOfProject.begin(), kNotOfProject.end()});
  for (int pass = 1; copy.pass() > kLittle && pass < kMostPasses;) ++pass;
  try {
    // Before its first request, a project has no files yet.
    fs::create_directory(folder / kProjectFiles);
    const FileLock lock = FileLock::wait(folder / kProjectFiles / kWritingLock);
    copy.pass();
  } catch (const std::exception&) {
    if (fs::exists(folder)) throw;
  }
  if (!fs::exists(folder)) remove_tree(target);
}

// For each file and link, by its name: its digest, a blank, and its time.
std::map<std::string, std::string> digests_below(const fs::path& folder, std::uint64_t& bytes) {
  std::vector<fs::directory_entry> entries(fs::recursive_directory_iterator(folder), {});
  std::erase_if(entries, [](const auto& one) { return is_directory(one.symlink_status()); });
  std::map<std::string, std::string> digests;
  Progress progress("read", entries.size(), "files");
  for (const fs::directory_entry& entry : entries) {
    throw_if_stopped();
    std::string& digest = digests[printable(entry.path().lexically_relative(folder).string())];
    if (entry.is_symlink()) {
      digest = sha256_hex(fs::read_symlink(entry).string());
    } else if (entry.is_regular_file()) {
      const FileReader file(entry);
      digest = sha256_of(file, 0, file.size());
      bytes += file.size();
    }
    digest += " " + std::to_string(time_of_arrival(entry));
    progress.add(1);
  }
  return digests;
}

void compare_with_backup(const fs::path& state, std::vector<std::string>& problems) {
  using Digests = std::map<std::string, std::string>;
  const auto listed = json_get<Digests>(read_json(state / kBackupFile), "files", kBackupFile);
  std::uint64_t bytes = 0;
  const Digests found = digests_below(state, bytes);
  std::uint64_t with_other_times = 0;
  for (const auto& [name, digest] : listed) {
    const auto own = found.find(name);
    if (own == found.end() || !own->second.starts_with(digest.substr(0, digest.find(' ')))) {
      problems.push_back(name + (own == found.end() ? " is missing" : " differs from the backup"));
    } else if (own->second != digest) {
      ++with_other_times;
    }
  }
  if (with_other_times == 0) return;
  problems.push_back("the times of " + count_of(with_other_times, "file") +
                     " were lost, and withdrawals need them; copy the backup with cp -a");
}

// What a project's process reads before it can answer.
void read_project(const fs::path& folder) {
  read_project_record(folder);
  const fs::path work = folder / kProjectFiles / "work";
  if (!fs::exists(work)) return;
  for (const fs::directory_entry& entry : fs::directory_iterator(work)) {
    if (entry.path().extension() == ".json") read_json(entry);
    if (entry.path().extension() == ".csv") rows_in(entry);
  }
  for (const int number : numbered_in(work / kModels, kMade)) {
    const fs::path model = work / kModels / std::to_string(number);
    read_json(model / kMade);
    facts_of_model(model);
    const FileReader weights(model / kModelFile);
  }
}

void compare_with_log(const fs::path& state, std::vector<std::string>& notes) {
  const fs::path records = records_of(state);
  const bool has_log = fs::exists(records / kLogFile);
  if (!has_log && read_json(state / kLaboratoryFile).contains("records")) {
    notes.push_back("the log in " + records.string() +
                    " is missing, so withdrawals and revocations since this state was saved are "
                    "unknown; bring it back, or repeat them");
  }
  const ActionLog log(has_log ? records : state);
  const StaleLinks stale = stale_links(state, log);
  for (const std::string& name : stale.ended)
    notes.push_back("the link of " + name + " has ended since, and ends again at the start");
  for (const auto& [link, name] : stale.lost) notes.push_back(stale.advice_for(name));
  for (const StaleAccess& access : stale_access(state, log))
    notes.push_back(access.text() + ", and that is repeated at the start");
  const std::vector<fs::path> folders = project_folders(state);
  for (const Json& withdrawal : log.withdrawals()) {
    const auto is_due = [&](const fs::path& folder) {
      const std::string id = folder.filename();
      return withdrawal.value("project", id) == id &&
             !(fs::exists(folder / kCarriedOut) &&
               read_file(folder / kCarriedOut).find(withdrawal["id"].dump()) != std::string::npos);
    };
    if (std::ranges::none_of(folders, is_due)) continue;
    notes.push_back("the withdrawal of " + withdrawal["time"].get<std::string>() + " by " +
                    withdrawal["by"].get<std::string>() + " is repeated at the start");
  }
}

}  // namespace

Json back_up(const fs::path& state, const fs::path& target, ActionLog& log) {
  if (is_within(target, state))
    throw Error(Errc::usage, "give the backup a folder outside " + state.string());
  if (fs::exists(target) && !fs::is_empty(target))
    throw Error(Errc::usage, target.string() + " has files; give the backup a new folder");
  make_folders(target);
  // From now on, a withdrawal names it.
  log.add(kByOperator, "back up", {{"folder", target}});
  FolderCopy(state, target, {kNotOfState.begin(), kNotOfState.end()}).pass();
  const std::vector<fs::path> folders = project_folders(state);
  {
    Progress progress("copy", folders.size(), "projects");
    for (const fs::path& folder : folders) {
      copy_project(folder, target / "projects" / folder.filename());
      progress.add(1);
    }
  }
  write_file_atomic(target / kLogFile, read_file(log.folder() / kLogFile));
  std::uint64_t bytes = 0;
  const auto digests = digests_below(target, bytes);
  write_json(target / kBackupFile, {{"files", digests}});
  const int folder = ::open(target.c_str(), O_RDONLY | O_CLOEXEC);
  const bool is_durable = ::syncfs(folder) == 0;
  ::close(folder);
  if (!is_durable) throw_errno("write", target);
  // Without this file, no command takes an unfinished backup for a laboratory.
  write_json(target / kLaboratoryFile, read_json(state / kLaboratoryFile));
  return {
      {"projects", project_folders(target).size()}, {"files", digests.size()}, {"bytes", bytes}};
}

Json check_state(const fs::path& state) {
  std::vector<std::string> problems, notes;
  const auto attempt = [&](const std::function<void()>& check) {
    try {
      check();
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      problems.emplace_back(error.what());
    } catch (const fs::filesystem_error& error) {
      problems.push_back("read " + error.path1().string() + ": " + error.code().message());
    }
  };
  const bool is_backup = fs::exists(state / kBackupFile);
  if (is_backup) attempt([&] { compare_with_backup(state, problems); });
  attempt([&] { read_file(state / "key"); });
  attempt([&] { read_file(state / kPeopleFile); });
  const std::vector<fs::path> folders = project_folders(state);
  for (const fs::path& folder : folders) attempt([&] { read_project(folder); });
  attempt([&] { compare_with_log(state, notes); });
  return {{"projects", folders.size()},
          {"digests", is_backup},
          {"problems", problems},
          {"notes", notes}};
}

}  // namespace frag::workbench
