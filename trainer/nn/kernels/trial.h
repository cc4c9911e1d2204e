// SPDX-License-Identifier: Apache-2.0
//
// Fixed test inputs for kernels. Some of oneDNN's bfloat16 kernels are wrong for some sizes, such
// as the convolution of five positions, in Debian's version and in that of the package torch. So
// both backends first compare each kernel with 32 bits on these inputs.
#pragma once

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>
#include <c10/util/accumulate.h>

#include <cstdint>

namespace frag::kernels {

inline at::Tensor trial_numbers(at::IntArrayRef sizes) {
  const at::Tensor places = at::arange(c10::multiply_integers(sizes), at::kLong);
  return ((places * places + places).remainder(1021) - 510).div(256).to(at::kBFloat16).view(sizes);
}

// Test bytes from 0 to 255 with a prime period, as maps [N, C, H, W] in channels-last order.
inline at::Tensor trial_bytes(at::IntArrayRef maps) {
  constexpr std::int64_t kPeriod = 1021;
  const std::int64_t count = c10::multiply_integers(maps);
  const at::Tensor period = at::arange(kPeriod, at::kLong).pow(3).remainder(kPeriod).remainder(256);
  const at::Tensor all = period.to(at::kByte).repeat(count / kPeriod + 1).slice(0, 0, count);
  return all.view({maps[0], maps[2], maps[3], maps[1]}).permute({0, 3, 1, 2});
}

// Whether no element differs by more than `tolerance` times the largest magnitude in `exact`.
inline bool agree(const at::Tensor& rounded, const at::Tensor& exact, float tolerance = 0.03F) {
  return (rounded - exact).abs().max().item<float>() <= tolerance * exact.abs().max().item<float>();
}

}  // namespace frag::kernels
