// SPDX-License-Identifier: Apache-2.0
//
// Renders batches from the copies of datasets that owners keep at an aggregator: fragd --copies-of.
//
// The mirror has no rights of its own. It reads a copy from the aggregator with the request's
// token, and so serves only clients that may read that copy themselves. It holds one copy at a
// time, since one job runs at a time. Thread-safe.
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
  // `aggregator` is the aggregator's URL, as in http://127.0.0.1:8090.
  CopyMirror(std::string aggregator, const MirrorOptions& options);

  // Answers POST /v1/batches. Errors become responses, so it never throws.
  http::Response handle(http::Request& request) const { return router_.handle(request); }

  // Deletes the fetched images if their last reader has lost access. Call it periodically.
  void follow();

 private:
  struct Copy;

  std::string place_of(const std::string& id) const;
  // Asks the aggregator whether `token` may read the copy `id`, and throws HttpError if not.
  void require_reader(const std::string& id, const std::string& token) const;
  std::shared_ptr<Copy> copy_for(const http::Request& request);

  const std::string aggregator_;
  const std::size_t cache_bytes_;
  RenderGate gate_;
  http::Router router_;

  std::mutex mutex_;  // guards all below
  std::shared_ptr<Copy> copy_;
  std::string token_;  // of the last client that read copy_
};

}  // namespace frag
