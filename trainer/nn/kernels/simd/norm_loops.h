// SPDX-License-Identifier: Apache-2.0
//
// The inner loops of norm.h, in vector code. Pure functions; thread-safe.
#pragma once

#include <cstdint>

#include "trainer/nn/kernels/simd/norm.h"

namespace frag::vectors {

// What a pass of batch norm computes, with d = x - centre and z = d * scale + bias.
enum class NormPass {
  moments,    // adds d to the first sums, and d^2 to the second
  result,     // out = after(z)
  gradient,   // out = in * after'(z); adds out to the first sums, and out * d to the second
  correction  // out = out * scale + d * slope + bias
};

// The rows [begin, end) of a Norm for one pass. Arrays other than `in` and `out` are per channel.
struct NormRows {
  std::int64_t begin = 0, end = 0;
  const float *centre = nullptr, *scale = nullptr, *bias = nullptr, *slope = nullptr;
  const void* in = nullptr;
  void* out = nullptr;
  float *first_sums = nullptr, *second_sums = nullptr;
};

void pass_over(NormPass pass, const Norm& norm, const NormRows& rows);

}  // namespace frag::vectors
