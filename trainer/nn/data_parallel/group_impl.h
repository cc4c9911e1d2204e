// SPDX-License-Identifier: Apache-2.0
//
// The connections of a Group. Shared by the files that compute.
#pragma once

#include <ATen/core/Tensor.h>

#include <functional>
#include <memory>

#include "trainer/nn/data_parallel/group.h"

namespace frag::trainer {

struct Group::Impl {
  virtual ~Impl() = default;
  using Waiting = std::function<void()>;
  // Starts to add up a tensor in place, over all ranks; call the result to wait for the end.
  virtual Waiting start_sum(at::Tensor& tensor) = 0;
  // The same, and waits.
  virtual void sum(at::Tensor& tensor) = 0;
  virtual void copy_from_first(at::Tensor& tensor) = 0;
  // Runs `work`, which communicates. If that fails because a rank is gone, this process ends.
  virtual void guard(const std::function<void()>& work) = 0;
};

// Defined in group_gloo.cc, or in group.cc if LibTorch's headers lack Gloo.
std::unique_ptr<Group::Impl> connect(const RankPlace& place, const std::string& advice);

}  // namespace frag::trainer
