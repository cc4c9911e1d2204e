// SPDX-License-Identifier: Apache-2.0
//
// Batch norm in training with the activation after it, and their gradients, in two passes each.
// Results do not depend on the number of threads.
#pragma once

#include <cstdint>

#include "trainer/nn/kernels/simd/threads.h"

namespace frag::vectors {

enum class AfterNorm { nothing, relu, gelu };

// The arguments of a batch norm: y = after((x - mean) / sqrt(variance + epsilon) * weight + bias),
// per channel. x, y and their gradients are [rows, channels].
struct Norm {
  std::int64_t rows = 0;
  std::int64_t channels = 0;  // a multiple of kChannelStep
  bool bfloat16 = false;      // x, y and their gradients are bfloat16, not floats
  AfterNorm after = AfterNorm::nothing;
  double epsilon = 0;
  const void* x = nullptr;
  const float *weight = nullptr, *bias = nullptr;
  float *mean = nullptr, *variance = nullptr;  // per channel; normalise() writes them
};

void normalise(const Norm& norm, void* y, const Threads& threads);

struct NormGradients {
  const void* of_y;
  void* of_x;
  float *of_weight, *of_bias;
};
void norm_gradients(const Norm& norm, const NormGradients& gradients, const Threads& threads);

// Writes GELU(x) to `y` for `count` floats; `count` need not be a multiple of kChannelStep.
void gelu(const float* x, std::int64_t count, float* y, const Threads& threads);

}  // namespace frag::vectors
