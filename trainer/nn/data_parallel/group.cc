// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/data_parallel/group.h"

#include <ATen/Functions.h>

#include <cstring>

#include "libfrag/base/error.h"
#include "trainer/nn/data_parallel/group_impl.h"

namespace frag::trainer {
namespace {

Group* g_group = nullptr;

template <class Number>
void sum_numbers(Group::Impl& group, std::vector<Number>& numbers, at::ScalarType type) {
  at::Tensor tensor =
      at::from_blob(numbers.data(), {static_cast<std::int64_t>(numbers.size())}, type);
  group.sum(tensor);
}

}  // namespace

#ifndef FRAG_GLOO
std::unique_ptr<Group::Impl> connect(const RankPlace&, const std::string&) {
  throw Error(Errc::usage,
              "this build cannot train with several processes; install libgloo-dev, use Debian's "
              "LibTorch, and build again");
}
#endif

Group::Group(const RankPlace& place, const std::string& advice)
    : place_(place), impl_(connect(place, advice)) {
  g_group = this;
}

Group::~Group() {
  g_group = nullptr;
}

Group* Group::current() {
  return g_group;
}

std::string Group::share(std::string text) {
  at::Tensor size = at::tensor(static_cast<std::int64_t>(text.size()), at::kLong);
  impl_->copy_from_first(size);
  text.resize(static_cast<std::size_t>(size.item<std::int64_t>()));
  at::Tensor bytes = at::from_blob(text.data(), {size.item<std::int64_t>()}, at::kByte);
  if (!text.empty()) impl_->copy_from_first(bytes);
  return text;
}

void Group::sum(std::vector<double>& numbers) {
  sum_numbers(*impl_, numbers, at::kDouble);
}

void Group::sum(std::vector<float>& numbers) {
  sum_numbers(*impl_, numbers, at::kFloat);
}

}  // namespace frag::trainer
