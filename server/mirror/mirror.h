// SPDX-License-Identifier: Apache-2.0
//
// Serves dataset folders over HTTP: the core of fragd. Paths: docs/reference/mirror-protocol.md.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/source_cache.h"
#include "libfrag/http/server/router.h"
#include "server/mirror/render_gate.h"
#include "server/mirror/served_dataset.h"
#include "server/mirror/served_versions.h"
#include "server/mirror/sources.h"

namespace frag {

struct MirrorOptions {
  std::size_t cache_bytes = SourceCache::kDefaultBytes;  // decoded sources of all datasets together
  int renders = 0;                                       // concurrent renders; 0: one per core
  std::size_t queue = 64;  // requests that may wait for a render; more are refused

  int slots() const;
};

// Immutable after construction except for its cache, its gate and its versions; thread-safe.
class Mirror {
 public:
  using Folders = std::vector<std::shared_ptr<const DatasetFolder>>;
  using Version = ServedVersions::Version;

  // Errc::usage if there are no folders, or two of one dataset.
  static std::unique_ptr<Mirror> owning(const Folders& folders, const MirrorOptions& options);
  // The same for folders that outlive the mirror.
  Mirror(const std::vector<const DatasetFolder*>& folders, const MirrorOptions& options);
  // For a single dataset.
  Mirror(const DatasetFolder& folder, std::size_t cache_bytes) : Mirror({&folder}, {cache_bytes}) {}

  // Never throws.
  http::Response handle(http::Request& request) const { return router_.handle(request); }

  // ServedVersions::follow() for every folder; returns the lines for the log.
  std::vector<std::string> follow(bool at_once);

  // The newest version of each folder.
  std::vector<Version> datasets() const;
  const SourceCache& cache() const { return cache_; }
  RenderGate& gate() const { return gate_; }

 private:
  Mirror(const MirrorOptions& options, const Folders& folders);
  using Answer = http::Response (*)(const ServedDataset&, RenderGate&, const http::Request&);
  void add(const std::string& pattern, Answer answer);
  void add_routes();
  // The dataset that a request names by id or name: as dataset=, exactly that one; as newest=, its
  // newest successor. HttpError 409 if it is not served, 400 if several are served and the request
  // names none.
  Version dataset_of(const http::Request& request) const;
  // The same, but HttpError 410 if that version has ended where images were withdrawn.
  Version dataset_of_task(const http::Request& request) const;
  Version newest_of(const std::string& wanted) const;
  // The newest or earlier version with this id; null if there is none.
  Version with_id(const std::string& id) const;
  // HttpError 409, with a list of the datasets, unless exactly one is `wanted`.
  Version only_one(const std::string& wanted,
                   const std::function<bool(const ServedDataset&)>& is_wanted) const;
  std::vector<std::string> ids() const;
  std::string list() const;  // "ID (gels), ID (fibres)"
  http::Response batches(const http::Request& request) const;
  http::Response file(const http::Request& request) const;

  // Tells clients which addresses lead to the same server, so that it cannot confirm itself.
  const std::string instance_;
  mutable SourceCache cache_;  // these have their own locks
  mutable RenderGate gate_;
  mutable PictureCache pictures_;
  std::vector<std::unique_ptr<ServedVersions>> folders_;
  http::Router router_;
};

}  // namespace frag
