// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/data_parallel/gradient_sums.h"

#include <ATen/Functions.h>

#include <algorithm>

namespace frag::trainer {
namespace {

// Large enough that the network is busy, small enough that the first one is complete early.
constexpr std::int64_t kBucketNumbers = std::int64_t{1} << 20;

}  // namespace

GradientSums::GradientSums(Group& group, std::vector<at::Tensor> parameters) : group_(group) {
  std::ranges::reverse(parameters);
  std::vector<std::int64_t> sizes;  // of the buckets
  for (const at::Tensor& parameter : parameters) {
    if (sizes.empty() || sizes.back() >= kBucketNumbers) {
      sizes.push_back(0);
      buckets_.emplace_back();
    }
    members_.push_back({.parameter = parameter, .numbers = {}, .bucket = buckets_.size() - 1});
    sizes.back() += parameter.numel();
    ++buckets_.back().members;
  }
  for (std::size_t i = 0; i < buckets_.size(); ++i)
    buckets_[i].numbers = at::zeros({sizes[i]}, parameters.front().device());
  std::vector<std::int64_t> used(buckets_.size());
  for (std::size_t i = 0; i < members_.size(); ++i) {
    Member& member = members_[i];
    const at::Tensor& parameter = member.parameter;
    member.numbers = buckets_[member.bucket].numbers.as_strided(
        parameter.sizes(), parameter.strides(), used[member.bucket]);
    used[member.bucket] += parameter.numel();
    member.hook =
        parameter.register_hook([this, i](const at::Tensor& gradient) { take(i, gradient); });
  }
}

GradientSums::~GradientSums() {
  for (const Member& member : members_) member.parameter.remove_hook(member.hook);
}

void GradientSums::take(std::size_t member, const at::Tensor& gradient) {
  members_[member].numbers.copy_(gradient);
  --buckets_[members_[member].bucket].missing;
  send_complete();
}

void GradientSums::send_complete() {
  for (; sent_ < buckets_.size() && buckets_[sent_].missing == 0; ++sent_)
    buckets_[sent_].sum = group_.impl().start_sum(buckets_[sent_].numbers);
}

void GradientSums::compute(const std::function<void()>& backward) {
  sent_ = 0;
  for (Bucket& bucket : buckets_) bucket.missing = bucket.members;
  backward();
  for (const Member& member : members_) {
    if (!member.parameter.grad().defined()) member.numbers.zero_();
  }
  for (Bucket& bucket : buckets_) bucket.missing = 0;
  send_complete();
  for (const Bucket& bucket : buckets_) bucket.sum();
  // The sums need no copy: the next step begins without gradients.
  for (const Member& member : members_) {
    at::Tensor& gradient = member.parameter.mutable_grad();
    if (gradient.defined()) gradient = member.numbers;
  }
}

}  // namespace frag::trainer
