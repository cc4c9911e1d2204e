// SPDX-License-Identifier: Apache-2.0
//
// Renders batches from the copies of datasets that owners keep at an aggregator: fragd --copies-of.
//
// It has no rights of its own. It reads a copy from the aggregator with the token of the request,
// and so serves exactly those that may read that copy themselves. It holds one copy at a time,
// since one job runs at a time. Thread-safe.
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>

#include "libfrag/http/server/router.h"
#include "server/mirror/mirror.h"

namespace frag {

class CopyMirror {
 public:
  // `aggregator` is its address, as in http://127.0.0.1:8090.
  CopyMirror(std::string aggregator, const MirrorOptions& options);

  // Never throws.
  http::Response handle(http::Request& request) const { return router_.handle(request); }

  // Deletes the images that it has fetched, once their last reader may no longer read them.
  void follow();

 private:
  struct Copy;

  std::string place_of(const std::string& id) const;
  // HttpError with the aggregator's status.
  void require_reader(const std::string& id, const std::string& token) const;
  std::shared_ptr<Copy> copy_for(const http::Request& request);

  const std::string aggregator_;
  const std::size_t cache_bytes_;
  RenderGate gate_;
  http::Router router_;

  std::mutex mutex_;  // guards all below
  std::shared_ptr<Copy> copy_;
  std::string token_;  // of its last reader
};

}  // namespace frag
