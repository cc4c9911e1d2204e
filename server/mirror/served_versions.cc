// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/served_versions.h"

#include <sys/stat.h>

#include <atomic>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/signature.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/withdrawn.h"
#include "libfrag/http/dates.h"
#include "libfrag/http/message.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds kTryFolderAgain{5};
constexpr std::chrono::minutes kUnusedVersion{10};

// Changes whenever a file of the metadata is replaced or written.
std::string state_of_metadata(const fs::path& folder) {
  std::string state;
  for (const char* name : {kDatasetFile, kSumsFile, kSignatureFile}) {
    struct stat status {};
    if (::stat((folder / name).c_str(), &status) == 0) {
      state += std::to_string(status.st_ino) + " " + std::to_string(status.st_size) + " " +
               std::to_string(status.st_mtim.tv_sec) + "." + std::to_string(status.st_mtim.tv_nsec);
    }
    state += "\n";
  }
  return state;
}

// Opening the folder now would finish the change, in a race with the program that makes it.
bool is_being_changed(const fs::path& folder) {
  std::error_code unknown;
  return fs::exists(folder / (std::string(kSumsFile) + ".next"), unknown);
}

// True if the folder still has the metadata that were read from it.
bool is_up_to_date(const DatasetFolder& folder) {
  bool is_signed = false;
  for (const DatasetFile& file : folder.files()) {
    if (file.name != kDatasetFile && file.name != kSumsFile && file.name != kSignatureFile)
      continue;
    is_signed = is_signed || file.name == kSignatureFile;
    if (!fs::exists(folder.path() / file.name) ||
        read_file(folder.path() / file.name) != file.reader->read(0, file.reader->size()))
      return false;
  }
  return read_file(folder.path() / kDatasetFile) == folder.dataset_json() &&
         is_signed == fs::exists(folder.path() / kSignatureFile);
}

}  // namespace

ServedVersions::ServedVersions(std::shared_ptr<const DatasetFolder> folder, SourceCache& cache)
    : path_(folder->path()),
      cache_(cache),
      withdrawn_(history_of(folder->dataset_json()).withdrawn) {
  const std::string name = folder->name();
  newest_ = serve(std::move(folder), nullptr, name);
}

ServedVersions::Version ServedVersions::serve(std::shared_ptr<const DatasetFolder> folder,
                                              const ServedDataset* like, const std::string& name) {
  static std::atomic<std::uint32_t> numbers{0};
  auto version =
      std::make_shared<const ServedDataset>(std::move(folder), name, cache_, numbers++, like);
  std::erase_if(opened_, [](const auto& one) { return one.expired(); });
  opened_.emplace_back(version);
  return version;
}

void ServedVersions::heed_marks(const std::string& dataset_json) {
  const Marks marks = history_of(dataset_json).withdrawn;
  const std::lock_guard opening(opening_);
  if (std::exchange(withdrawn_, marks) == marks) return;
  for (const auto& one : opened_) {
    const Version version = one.lock();
    if (version && holds_withdrawn(version->catalog(), marks)) version->withdraw();
  }
  const std::lock_guard lock(mutex_);
  announced_ = dataset_json;
}

std::string ServedVersions::announced_after(const Version& version) const {
  const std::lock_guard lock(mutex_);
  return version == newest_ ? announced_ : "";
}

ServedVersions::Version ServedVersions::newest() const {
  const std::lock_guard lock(mutex_);
  return newest_;
}

bool ServedVersions::has_ended(const std::string& id, const Earlier& earlier) const {
  if (earlier.version->is_withdrawn()) return true;
  return earlier.end ? *earlier.end <= std::time(nullptr) : !is_version_kept(path_, id);
}

ServedVersions::Version ServedVersions::earlier(const std::string& id) {
  const auto find_open = [&]() -> Version {
    const std::lock_guard lock(mutex_);
    const auto open = earlier_.find(id);
    if (open == earlier_.end() || has_ended(id, open->second)) return nullptr;
    open->second.used = Clock::now();
    return open->second.version;
  };
  if (Version version = find_open()) return version;
  if (!is_version_kept(path_, id)) return nullptr;
  const std::lock_guard opening(opening_);
  if (Version version = find_open()) return version;
  const Version like = newest();
  Version version;
  try {
    version = serve(std::make_shared<const DatasetFolder>(kept_versions_of(path_) / id), like.get(),
                    like->name());
  } catch (const Error& error) {
    throw http::HttpError(503, "this earlier version cannot be served here, use another mirror: " +
                                   std::string(error.what()));
  }
  if (version->catalog().id() != id || holds_withdrawn(version->catalog(), withdrawn_))
    return nullptr;
  const std::lock_guard lock(mutex_);
  earlier_[id] = {version, Clock::now()};
  return version;
}

void ServedVersions::close_unused() {
  const std::lock_guard lock(mutex_);
  std::erase_if(earlier_, [this](const auto& entry) {
    const Earlier& earlier = entry.second;
    return has_ended(entry.first, earlier) ||
           (!earlier.end && Clock::now() - earlier.used > kUnusedVersion);
  });
}

std::string ServedVersions::follow(bool at_once) {
  close_unused();
  const std::string state = state_of_metadata(path_);
  if (state == served_state_ || is_being_changed(path_)) return {};
  const bool has_failed = state == failed_state_ && !at_once;
  if (has_failed && Clock::now() - failed_at_ < kTryFolderAgain) return {};
  const Version old = newest();
  try {
    // The first call: the folder was opened before its state was known.
    if (served_state_.empty() && is_up_to_date(old->folder())) {
      served_state_ = state;
      return {};
    }
    heed_marks(read_file(path_ / kDatasetFile));  // also if the rest cannot be opened
    const auto folder = std::make_shared<const DatasetFolder>(path_);
    if (state_of_metadata(path_) != state) return {};  // its files may be of two versions
    if (!folder->catalog().in_place().empty())
      throw Error(Errc::usage, "its images are used in place; cut it without --in-place");
    const std::lock_guard opening(opening_);
    const Version next = serve(folder, old.get(), folder->name());
    served_state_ = state;
    return switch_to(next);
  } catch (const std::exception& error) {
    if (state_of_metadata(path_) != state) return {};
    failed_state_ = state;
    failed_at_ = Clock::now();
    if (has_failed) return {};
    return path_.string() + " has changed, but cannot be served: " + error.what() +
           (old->is_withdrawn() ? "; images were withdrawn, which ends version "
                                : "; continuing with version ") +
           old->catalog().id();
  }
}

std::string ServedVersions::switch_to(const Version& next) {
  constexpr auto kUnkeptSeconds = static_cast<std::time_t>(kUsualKeepDays * 86400);
  const std::lock_guard lock(mutex_);
  const Version old = std::exchange(newest_, next);
  const std::string &id = next->catalog().id(), &old_id = old->catalog().id();
  earlier_.erase(id);
  announced_.clear();
  if (id == old_id) return {};  // only its signature is new
  // Another program than frag may have replaced the files; those that are open remain readable.
  const std::optional<std::time_t> stated = end_of_version(path_, old_id);
  Earlier earlier{old, Clock::now()};
  if (!stated) earlier.end = std::time(nullptr) + kUnkeptSeconds;
  const std::string line = path_.string() + ": serving version " + id + "; version " + old_id;
  if (has_ended(old_id, earlier)) return line + " has ended";
  earlier_[old_id] = earlier;
  return line + " ends on " + http::format_date(stated ? *stated : earlier.end.value_or(0)) +
         (stated ? "" : ", or with this process");
}

}  // namespace frag
