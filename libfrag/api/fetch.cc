// SPDX-License-Identifier: Apache-2.0
//
// Implements the public Fetcher with an Access.
#include "frag/fetch.h"

#include <utility>

#include "libfrag/api/pixels.h"
#include "libfrag/export/threads.h"
#include "libfrag/fetch/access.h"

namespace frag {

struct Fetcher::Impl {
  std::unique_ptr<Access> access;

  const Catalog& catalog() const { return access->catalog(); }

  FetchedFragment without_pixels(const Fragment& fragment) const {
    return {fragment.position,
            fragment.id,
            catalog().sources()[fragment.source].name,
            catalog().classes()[fragment.class_number],
            {}};
  }
};

Fetcher::Fetcher(const std::vector<std::string>& places, const std::string& dataset_id)
    : impl_(std::make_unique<Impl>(Impl{open_access(places, dataset_id)})) {}
Fetcher::~Fetcher() = default;
Fetcher::Fetcher(Fetcher&&) noexcept = default;
Fetcher& Fetcher::operator=(Fetcher&&) noexcept = default;

const std::string& Fetcher::id() const {
  return impl_->catalog().id();
}

const std::vector<std::string>& Fetcher::classes() const {
  return impl_->catalog().classes();
}

const std::vector<std::string>& Fetcher::splits() const {
  return impl_->catalog().splits();
}

void Fetcher::fetch(const FetchRequest& request,
                    const std::function<void(FetchedFragment)>& visit) {
  const ThreadLimit threads(0);
  ReadRequest reading{.spec = request.spec, .skip = request.skip, .cancelled = request.cancelled};
  if (request.damaged) {
    reading.damaged = [this, &request](const Fragment& fragment, const std::string& why) {
      request.damaged(impl_->without_pixels(fragment), why);
    };
  }
  impl_->access->read(reading, [this, &visit](Fragment fragment) {
    FetchedFragment fetched = impl_->without_pixels(fragment);
    fetched.pixels = to_pixels(fragment.pixels);
    visit(std::move(fetched));
  });
  impl_->access->withdrawals().conclude();
}

std::vector<std::string> Fetcher::notes() const {
  return impl_->access->notes();
}

}  // namespace frag
