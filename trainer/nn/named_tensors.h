// SPDX-License-Identifier: Apache-2.0
//
// LibTorch tensors with names, and their conversion to and from weights in memory. Only for files
// that compute.
#pragma once

#include <ATen/core/Tensor.h>

#include <span>
#include <string>
#include <vector>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

struct NamedTensor {
  rounds::TensorInfo info;
  at::Tensor tensor;  // shares its owner's storage, so its memory order may differ from the file's
};

// A NamedTensor of this name and kind: 64-bit integers for a counter, otherwise floats.
NamedTensor named_tensor(const std::string& name, const at::Tensor& tensor,
                         rounds::TensorKind kind);

rounds::TensorNumbers numbers_of_tensor(const NamedTensor& named);
rounds::ModelWeights numbers_of(const std::vector<NamedTensor>& tensors, const Json& card);

// `numbers` must be as many as the tensor has.
void load_tensor(const NamedTensor& named, const rounds::TensorNumbers& numbers);

// The same for floats.
void load_floats(const NamedTensor& named, std::span<const float> floats);

// Copies the weights into all `tensors`. Throws Errc::bad_input that begins with `what` if a tensor
// is missing, has another shape or type, or if the weights contain other tensors than these
// and the optimizer's.
void load_tensors(const std::vector<NamedTensor>& tensors, const rounds::ModelWeights& weights,
                  const std::string& what);

}  // namespace frag::trainer
