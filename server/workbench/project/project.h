// SPDX-License-Identifier: Apache-2.0
//
// The folder of a user's images, which only gets the files that the user adds, and the work folder,
// which has everything that the workbench keeps. docs/reference/workbench.md lists its files.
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

// The file in the work folder that has the settings. Up to 0.7.0, it lacked this key.
inline constexpr const char *kSettingsFile = "settings.json", *kFormatKey = "format";
inline constexpr const char* kUploads = "uploads";  // a folder in the work folder

// The column with the names of those who have given a label.
inline constexpr const char* kAuthor = "labelled_by";
inline constexpr std::array kTablesWithAuthors{"corrections.csv", "sorted.csv", "strokes.csv",
                                               "reviewed.csv", "points.csv"};

// What was decided when the workbench was started.
struct Terms {
  std::string device = "auto";
  // It is a project of a laboratory, whose members are not trusted with this machine. They can add
  // and remove images, and its tasks wait for their turn.
  bool is_shared = false;
  std::string encoder{};                         // of a shared one; empty: the usual one
  std::filesystem::path invitation{};            // of a shared one, to its grid; empty: none
  std::vector<std::filesystem::path> folders{};  // the offered ones that its images link to
  std::string secret{};                          // for digests of names, which others may read
  double task_minutes = 0;                       // a task fails after that time; 0: never
  std::uint64_t task_memory = 0;                 // the same for the bytes of all its commands
};

// Next to the work folder of a shared project. A backup locks it to get one state of the files.
inline constexpr const char* kWritingLock = "writing.lock";

// A recursive mutex that also locks `file`, unless that is empty.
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
  // An empty `work` is ROOT.workbench, or ROOT/.workbench if the parent is not writable. It is not
  // made yet. Errc::usage if it has other files, or would count as a class, and for a `device` that
  // fragtrain does not know.
  Project(std::filesystem::path root, const std::filesystem::path& work, Terms terms);

  const std::filesystem::path& root() const { return root_; }
  const std::filesystem::path& work() const { return work_; }
  const Terms& terms() const { return terms_; }
  bool is_shared() const { return terms_.is_shared; }
  // Call before writing. Makes the work folder; HttpError 409 if another workbench has it.
  void claim();

  // Adds --device to a command of fragtrain, unless it is the default.
  std::vector<std::string> on_device(std::vector<std::string> command) const;

  // The option that names the encoder; empty for the usual one.
  std::string encoder(const Settings& settings) const;
  // With the column kAuthor, if it is shared.
  std::vector<std::string> with_author(std::vector<std::string> columns) const;

  Settings settings() const;
  // HttpError 403 if it is shared, and they name an encoder, or a file that is not among the
  // images.
  void save(const Settings& settings);

  // To hold while a file of the work folder is read, changed and written.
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

// Errc::usage if fragtrain knows no such device. Only it can tell whether the machine has it.
void check_device(const std::string& name);

// HttpError 403 if that path or pattern of labels can lead out of the folder of images.
void require_own_place(const std::string& path);

// `folder`/`name`. HttpError 400 if `name` is absolute, or has a part that is hidden or "..".
std::filesystem::path below(const std::filesystem::path& folder, const std::string& name);

// Whether `path` is `folder` or lies below it. Both are canonical.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder);

// ".", and the folders below `root` down to the second level, without what programs have written.
std::vector<std::string> folders_below(const std::filesystem::path& root);

// The numbers that name folders in `folder` that have `file` (".": all), ascending.
std::vector<int> numbered_in(const std::filesystem::path& folder, const char* file);
// One more than those, and than `used`.
int next_number_in(const std::filesystem::path& folder, const char* file, int used = 0);

// Errors as read_file() and parse_json().
Json read_json(const std::filesystem::path& file);
void write_json(const std::filesystem::path& file, const Json& value);

}  // namespace frag::workbench
