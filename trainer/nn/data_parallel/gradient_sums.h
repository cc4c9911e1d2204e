// SPDX-License-Identifier: Apache-2.0
//
// Adds up gradients over the ranks of a group while the backward pass still computes others. Only
// for files that compute.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstddef>
#include <functional>
#include <vector>

#include "trainer/nn/data_parallel/group_impl.h"

namespace frag::trainer {

class GradientSums {
 public:
  // The parameters keep a hook until this object ends.
  GradientSums(Group& group, std::vector<at::Tensor> parameters);
  ~GradientSums();
  GradientSums(const GradientSums&) = delete;
  GradientSums& operator=(const GradientSums&) = delete;

  // Runs `backward`; afterwards, each gradient is the sum over the ranks.
  void compute(const std::function<void()>& backward);

 private:
  struct Member {
    at::Tensor parameter;
    at::Tensor numbers;  // its part of the bucket, in the parameter's memory order
    std::size_t bucket = 0;
    unsigned hook = 0;
  };
  // Gradients that travel together.
  struct Bucket {
    at::Tensor numbers;
    std::size_t members = 0;
    std::size_t missing = 0;
    Group::Impl::Waiting sum{};
  };

  void take(std::size_t member, const at::Tensor& gradient);
  // Starts to add up the buckets that are complete, in their order, which all ranks share.
  void send_complete();

  Group& group_;
  std::vector<Member> members_;  // the last layer first, as the backward pass finds them
  std::vector<Bucket> buckets_;
  std::size_t sent_ = 0;
};

}  // namespace frag::trainer
