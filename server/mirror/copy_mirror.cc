// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/copy_mirror.h"

#include <malloc.h>

#include <utility>

#include "libfrag/base/fields.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/fetch/access.h"
#include "libfrag/fetch/private_folder.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/client/known_servers.h"
#include "libfrag/http/server/forwarded.h"
#include "server/mirror/batches.h"

namespace frag {

struct CopyMirror::Copy {
  Copy(const std::string& place, const std::string& id, std::size_t cache_bytes)
      : access(open_access({place}, id, 0, folder.path())),
        renderer(access->store(), cache_bytes),
        masks(access->store(), cache_bytes),
        sampler(access->catalog()) {}

  template <class Read>
  auto noting_failure(const Read& read) {
    try {
      return read();
    } catch (const Error&) {
      has_failed = true;
      throw;
    }
  }

  const PrivateFolder folder;
  const std::unique_ptr<const Access> access;
  FragmentRenderer renderer;
  MaskRenderer masks;
  const Sampler sampler;
  // A store does not ask a server again that has refused it, as after a token was revoked.
  std::atomic<bool> has_failed = false;
};

CopyMirror::CopyMirror(std::string aggregator, const MirrorOptions& options)
    : aggregator_(std::move(aggregator)),
      cache_bytes_(options.cache_bytes),
      gate_(options.slots(), options.queue) {
  router_.add("POST", kBatchesPath, [this](http::Request& request) {
    request.remote = http::client_address(request, {"127.0.0.1"});
    const std::shared_ptr<Copy> copy = copy_for(request);
    const auto draw = [copy](const SampleSpec& spec) { return copy->sampler.draw(spec); };
    const auto pixels = [copy](std::uint32_t source) {
      return copy->noting_failure([&] { return copy->renderer.pixels(source); });
    };
    const auto mask = [copy](FragmentId id, const TileView& view, bool depths) {
      return copy->noting_failure([&] { return copy->masks.render(id, view, depths); });
    };
    return batches_answer({copy->access->catalog(), draw, pixels, mask}, gate_, request);
  });
}

std::string CopyMirror::place_of(const std::string& id) const {
  return aggregator_ + "/v1/data/" + id;
}

// Without a token, a client would use the one that this process knows for that place.
void CopyMirror::require_reader(const std::string& id, const std::string& token) const {
  if (token.empty() || !http::is_token(token))
    throw http::HttpError(401, "send the token of an invitation: Authorization: Bearer TOKEN");
  const int status =
      http::Client({.bearer_token = token}).head(place_of(id) + "/" + kDatasetFile).status;
  if (status == 200) return;
  if (status == 429 || status >= 500) throw http::try_later("the aggregator is busy");
  throw http::HttpError(status, "this token may not read such a copy of a dataset now");
}

std::shared_ptr<CopyMirror::Copy> CopyMirror::copy_for(const http::Request& request) {
  const Json query = request.params;
  const std::string id = Fields(query, "the query").digest("dataset");
  require_reader(id, request.bearer_token());
  const std::lock_guard lock(mutex_);
  token_ = request.bearer_token();
  http::know_servers({{place_of(id), token_}});
  if (!copy_ || copy_->has_failed || copy_->access->catalog().id() != id) {
    copy_.reset();
    copy_ = std::make_shared<Copy>(place_of(id), id, cache_bytes_);
  }
  return copy_;
}

void CopyMirror::follow() {
  const std::lock_guard lock(mutex_);
  if (!copy_) return;
  try {
    require_reader(copy_->access->catalog().id(), token_);
  } catch (const Error& error) {
    if (error.code() == Errc::unavailable) return;
    copy_.reset();
    token_.clear();
    ::malloc_trim(0);
  }
}

}  // namespace frag
