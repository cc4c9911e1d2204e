// SPDX-License-Identifier: Apache-2.0
//
// A project has two folders. The root has the user's images, and only gets files that the user
// adds. The work folder has all that the workbench keeps; see docs/reference/workbench.md.
// Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/file_lock.h"
#include "server/workbench/project/consents.h"
#include "server/workbench/project/contents.h"
#include "server/workbench/project/settings.h"

namespace frag::workbench {

// The settings file in the work folder, and the key of its format, which it lacked up to 0.7.0.
inline constexpr const char *kSettingsFile = "settings.json", *kFormatKey = "format";
inline constexpr const char* kUploads = "uploads";  // a folder in the work folder

// The column that says who has given a label, and the tables that have it in a shared project.
inline constexpr const char* kAuthor = "labelled_by";
inline constexpr std::array kTablesWithAuthors{"corrections.csv", "sorted.csv", "strokes.csv",
                                               "reviewed.csv", "points.csv"};

// The options and limits with which the workbench was started; the page cannot change them.
struct Terms {
  std::string device = "auto";
  // True for a project of a laboratory, whose members are not trusted with the server. They can add
  // and remove images, and the project's tasks wait for their turn.
  bool is_shared = false;
  std::string encoder{};                         // if shared: the encoder; empty: the default
  std::filesystem::path invitation{};            // if shared: the grid's; empty: no grid
  std::vector<std::filesystem::path> folders{};  // the offered folders that images link to
  std::string secret{};                          // key for digests of names, which others see
  double task_minutes = 0;                       // a task fails after that time; 0: never
  std::uint64_t task_memory = 0;                 // most bytes of all its commands; 0: no limit
};

// The lock file next to a shared project's work folder. A backup holds it for a consistent copy.
inline constexpr const char* kWritingLock = "writing.lock";

// A recursive mutex that also takes a file lock on `file`, unless that path is empty.
class WritingMutex {
 public:
  explicit WritingMutex(std::filesystem::path file) : file_(std::move(file)) {}
  void lock();
  void unlock();

 private:
  const std::filesystem::path file_;
  std::recursive_mutex mutex_;  // guards the two below
  int depth_ = 0;
  std::optional<FileLock> held_;
};

class Project {
 public:
  // An empty `work` means ROOT.workbench, or ROOT/.workbench if the parent is not writable; claim()
  // creates it. Errc::usage if it has foreign files or would count as a class among the images, and
  // for a `device` that fragtrain does not know.
  Project(std::filesystem::path root, const std::filesystem::path& work, Terms terms);

  const std::filesystem::path& root() const { return root_; }
  const std::filesystem::path& work() const { return work_; }
  const Terms& terms() const { return terms_; }
  bool is_shared() const { return terms_.is_shared; }
  // Creates and locks the work folder; call it before writing. HttpError 409 if it is in use.
  void claim();

  // Returns `command` with the project's --device added, if it runs fragtrain; "auto" is omitted.
  std::vector<std::string> on_device(std::vector<std::string> command) const;

  // Returns the encoder for --from: the operator's if shared, else the user's; empty: the default.
  std::string encoder(const Settings& settings) const;
  // Returns `columns`, plus kAuthor if the project is shared.
  std::vector<std::string> with_author(std::vector<std::string> columns) const;

  Settings settings() const;
  // Writes the settings. If shared, HttpError 403 if they name an encoder or an outside file.
  void save(const Settings& settings);

  // Returns the lock to hold while a file of the work folder is read, changed and written.
  std::unique_lock<WritingMutex> lock() { return std::unique_lock(mutex_); }

  Contents& contents() { return contents_; }
  Consents& consents() { return consents_; }

 private:
  const std::filesystem::path root_, work_;
  const Terms terms_;
  WritingMutex mutex_;  // guards lock_ and the writing of files
  std::optional<FileLock> lock_;
  Contents contents_;
  Consents consents_;
};

// Errc::usage unless `name` is auto, cpu, cuda or cuda:N. It does not check that the device exists.
void check_device(const std::string& name);

// Throws HttpError 403 if a path or pattern of labels can lead out of the folder of images.
void require_own_place(const std::string& path);

// Returns folder/name for an untrusted `name`. HttpError 400 if it is absolute, hidden or has "..".
std::filesystem::path below(const std::filesystem::path& folder, const std::string& name);

// Whether `path` is `folder` or lies below it. Both must be canonical.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder);

// Returns "." and the folders up to two levels below `root`, without hidden ones and datasets.
std::vector<std::string> folders_below(const std::filesystem::path& root);

// Returns the sorted numbers of the numbered subfolders of `folder` that have `file` (".": all).
std::vector<int> numbered_in(const std::filesystem::path& folder, const char* file);
// Returns a number above `used` and above all numbered subfolders of `folder` that have `file`.
int next_number_in(const std::filesystem::path& folder, const char* file, int used = 0);

// Errors as read_file() and parse_json().
Json read_json(const std::filesystem::path& file);
void write_json(const std::filesystem::path& file, const Json& value);

}  // namespace frag::workbench
