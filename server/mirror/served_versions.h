// SPDX-License-Identifier: Apache-2.0
//
// The versions of one dataset folder that a mirror serves: the one that is in the folder, and
// earlier ones until they end. Those are opened when a client asks for them.
//
// Thread-safe.
#pragma once

#include <chrono>
#include <ctime>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "server/mirror/served_dataset.h"

namespace frag {

class ServedVersions {
 public:
  using Version = std::shared_ptr<const ServedDataset>;

  // `cache` must outlive this object and its versions.
  ServedVersions(std::shared_ptr<const DatasetFolder> folder, SourceCache& cache);

  Version newest() const;  // may be withdrawn, until its successor is open
  // The dataset.json of such a successor of `version`, if it has other marks; else empty.
  std::string announced_after(const Version& version) const;
  // Null if `id` is not that of an earlier version that is still served. HttpError 503 if it is,
  // but cannot be opened.
  Version earlier(const std::string& id);

  // Switches to the version that is in the folder now, and closes those that have ended or are not
  // in use. Returns a line for the log, or nothing. Call it from one thread, several times a
  // second. A folder that cannot be opened is tried again after some seconds, or with `at_once`.
  std::string follow(bool at_once);

 private:
  using Clock = std::chrono::steady_clock;
  struct Earlier {
    Version version;
    Clock::time_point used;
    std::optional<std::time_t> end{};  // only if it is not kept on the disk
  };

  Version serve(std::shared_ptr<const DatasetFolder> folder, const ServedDataset* like,
                const std::string& name);
  bool has_ended(const std::string& id, const Earlier& earlier) const;
  void close_unused();
  void heed_marks(const std::string& dataset_json);
  std::string switch_to(const Version& next);

  const std::filesystem::path path_;
  SourceCache& cache_;

  // Only for follow().
  std::string served_state_, failed_state_;  // of the folder's files
  Clock::time_point failed_at_;

  std::mutex opening_;  // held while a version is opened; guards the next two
  Marks withdrawn_;
  std::vector<std::weak_ptr<const ServedDataset>> opened_;  // also those that only streams use

  mutable std::mutex mutex_;  // guards all below
  Version newest_;
  std::string announced_;
  std::map<std::string, Earlier> earlier_;
};

}  // namespace frag
