// SPDX-License-Identifier: Apache-2.0
//
// The versions of one dataset folder that a mirror serves: the current one, and earlier ones until
// they expire. An earlier version is opened when a client asks for it. Thread-safe.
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

  Version newest() const;  // may hold withdrawn images until its successor is open
  // If `version` is the newest open one, and the folder has an unopened successor with other
  // withdrawal marks, returns the successor's dataset.json. Otherwise returns "".
  std::string announced_after(const Version& version) const;
  // Returns the earlier version `id`, and opens it if needed. Null if it is unknown or has ended;
  // HttpError 503 if it cannot be opened.
  Version earlier(const std::string& id);

  // Switches to the folder's current version, and closes ended or unused ones. Returns a line for
  // the log, or "". Call it from one thread, several times a second. A folder that failed to open
  // is retried after 5 s, or immediately with `at_once`.
  std::string follow(bool at_once);

 private:
  using Clock = std::chrono::steady_clock;
  struct Earlier {
    Version version;
    Clock::time_point used;
    std::optional<std::time_t> end{};  // expiry, only for a version that is not kept on the disk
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
  std::string served_state_, failed_state_;  // stamps of the metadata files served, or that failed
  Clock::time_point failed_at_;

  std::mutex opening_;  // held while a version is opened; guards withdrawn_ and opened_
  Marks withdrawn_;
  std::vector<std::weak_ptr<const ServedDataset>> opened_;  // also those that only streams use

  mutable std::mutex mutex_;  // guards all below
  Version newest_;
  std::string announced_;
  std::map<std::string, Earlier> earlier_;
};

}  // namespace frag
