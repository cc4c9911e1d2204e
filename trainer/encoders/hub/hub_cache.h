// SPDX-License-Identifier: Apache-2.0
//
// One model in the cache of the hub's tools:
//
//   models--OWNER--NAME/refs/REVISION             the commit
//                      /blobs/DIGEST              a file; DIGEST.incomplete while it is downloaded
//                      /snapshots/COMMIT/FILE     a link to its blob
//                      /.no_exist/COMMIT/FILE     the model has no such file
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/base/file_lock.h"
#include "trainer/encoders/hub/hub_listing.h"

namespace frag::trainer {

// Whether the file has that digest (HubFile).
bool has_hub_digest(const std::filesystem::path& file, const std::string& digest);

class HubCache {
 public:
  // `model` is OWNER/NAME. Creates nothing.
  explicit HubCache(const std::string& model);

  const std::filesystem::path& root() const { return root_; }
  std::filesystem::path snapshot(const std::string& commit) const;
  std::filesystem::path blob(const HubFile& file) const;

  // The snapshot of that revision, if it has all that is needed, and undamaged.
  std::optional<std::filesystem::path> complete(const std::string& revision) const;

  // Whether the snapshot holds the undamaged file itself, as in a cache without links.
  bool has_copy(const std::string& commit, const HubFile& file) const;

  // Waits for other programs that download this file, and makes the folder of blobs.
  FileLock lock(const HubFile& file) const;
  // Without links, a new blob is moved. An older one is copied, as other snapshots may need it.
  void link(const std::string& commit, const HubFile& file, bool is_new) const;
  void mark_absent(const std::string& commit, const std::string& name) const;
  void set_revision(const std::string& revision, const std::string& commit) const;

 private:
  std::filesystem::path root_, folder_;
};

}  // namespace frag::trainer
