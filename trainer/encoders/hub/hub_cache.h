// SPDX-License-Identifier: Apache-2.0
//
// One model in the cache of the Hugging Face tools, which has this layout:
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

// Whether `file` matches `digest`, which is a SHA-256 or git's id of a blob.
bool has_hub_digest(const std::filesystem::path& file, const std::string& digest);

class HubCache {
 public:
  // `model` is OWNER/NAME. Creates nothing.
  explicit HubCache(const std::string& model);

  const std::filesystem::path& root() const { return root_; }
  std::filesystem::path snapshot(const std::string& commit) const;
  std::filesystem::path blob(const HubFile& file) const;

  // The snapshot folder of `revision` if its configuration and weights are intact; else nullopt.
  std::optional<std::filesystem::path> complete(const std::string& revision) const;

  // Whether the snapshot holds the undamaged file itself, as in a cache without links.
  bool has_copy(const std::string& commit, const HubFile& file) const;

  // Locks `file` against other programs that download it, and creates the folder of blobs.
  FileLock lock(const HubFile& file) const;
  // Links the blob of `file` into the snapshot. If links are unavailable, it moves a new blob
  // there, but copies an older one, which other snapshots may need.
  void link(const std::string& commit, const HubFile& file, bool is_new) const;
  void mark_absent(const std::string& commit, const std::string& name) const;
  void set_revision(const std::string& revision, const std::string& commit) const;

 private:
  std::filesystem::path root_, folder_;
};

}  // namespace frag::trainer
