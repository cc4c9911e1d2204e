// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/tokens.h"

#include <ATen/Functions.h>

#include <numeric>
#include <utility>
#include <vector>

#include "trainer/nn/kernels/simd/token_loops.h"
#include "trainer/nn/kernels/threads.h"

namespace frag::kernels {
namespace {

// Calls work(index, numbers, room for as many) for each row of a dense tensor, on all threads.
template <class Work>
void for_rows(const at::Tensor& x, const Work& work) {
  const std::int64_t width = x.size(-1);
  auto* const numbers = x.data_ptr<float>();
  threads_of_libtorch().share(x.numel() / width, [&](std::int64_t begin, std::int64_t end) {
    std::vector<float> room(width);
    for (std::int64_t i = begin; i < end; ++i) work(i, numbers + i * width, room.data());
  });
}

bool fits_loops(std::int64_t width) {
  return width % vectors::kTokenStep == 0;
}

}  // namespace

at::Tensor normalise_tokens(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                            double epsilon) {
  const std::int64_t width = x.size(-1);
  if (!fits_loops(width)) return at::layer_norm(x, width, weight, bias, epsilon);
  at::Tensor normal = at::empty(x.sizes(), at::kFloat);
  const float *factors = weight.data_ptr<float>(), *shifts = bias.data_ptr<float>();
  auto* const to = normal.data_ptr<float>();
  for_rows(x.contiguous(), [&](std::int64_t i, const float* row, float* /*room*/) {
    vectors::normalise_row(row, width, factors, shifts, static_cast<float>(epsilon),
                           to + i * width);
  });
  return normal;
}

PackedLinear::PackedLinear(Convolution layer, at::ScalarType type)
    : layer_(std::move(layer)),
      rounds_(type == at::kChar),
      own_gelu_(layer_.activation == Activation::gelu && type != at::kBFloat16 &&
                fits_loops(layer_.weight.size(0))) {
  if (own_gelu_) layer_.activation = Activation::none;
  if (!rounds_) product_.emplace(layer_, type);
}

at::Tensor PackedLinear::operator()(const at::Tensor& x, const at::Tensor& added) {
  if (rounds_) return multiply_rounded(x, added);
  at::Tensor y = multiply(x, added);
  const auto activate = [width = y.size(2)](std::int64_t /*i*/, float* row, float* /*room*/) {
    vectors::gelu_row(row, width);
  };
  if (own_gelu_) for_rows(y, activate);
  return y;
}

void PackedLinear::quantise_weights() {
  const std::int64_t out = layer_.weight.size(0), in = layer_.weight.size(1);
  TORCH_CHECK(fits_loops(in) && fits_loops(out) && layer_.activation == Activation::none);
  const Convolution whole{.weight = at::empty(layer_.weight.sizes(), at::kChar),
                          .bias = at::empty(out, at::kFloat)};
  weight_steps_ = at::empty(out, at::kFloat);
  for_rows(layer_.weight.flatten(1).contiguous(),
           [&](std::int64_t i, const float* row, float* room) {
             std::int8_t* const bytes = whole.weight.data_ptr<std::int8_t>() + i * in;
             weight_steps_.data_ptr<float>()[i] = vectors::quantise_weights(row, in, room, bytes);
             whole.bias.data_ptr<float>()[i] =
                 static_cast<float>(-vectors::kZeroByte * std::accumulate(bytes, bytes + in, 0));
           });
  product_.emplace(whole, at::kChar);
  layer_.weight.reset();
}

at::Tensor PackedLinear::multiply(const at::Tensor& x, const at::Tensor& added) {
  const auto as_maps = [](const at::Tensor& tokens) {
    return tokens.defined() ? tokens.unsqueeze(1).permute({0, 3, 1, 2}) : tokens;
  };
  return (*product_)(as_maps(x), as_maps(added)).permute({0, 2, 3, 1}).squeeze(1);
}

at::Tensor PackedLinear::multiply_rounded(const at::Tensor& x, const at::Tensor& added) {
  std::call_once(rounding_, &PackedLinear::quantise_weights, this);
  const std::int64_t in = x.size(2), out = weight_steps_.size(0);
  const at::Tensor rounded = at::empty(x.sizes(), at::kByte);
  auto* const bytes = rounded.data_ptr<std::uint8_t>();
  std::vector<float> token_steps(x.numel() / in);
  for_rows(x.contiguous(), [&](std::int64_t i, const float* row, float* room) {
    token_steps[i] = vectors::quantise_token(row, in, room, bytes + i * in);
  });

  at::Tensor y = multiply(rounded);
  const at::Tensor dense = layer_.adds ? added.contiguous() : at::Tensor();
  const float* const more = layer_.adds ? dense.data_ptr<float>() : nullptr;
  const float *steps = weight_steps_.data_ptr<float>(), *bias = layer_.bias.data_ptr<float>();
  for_rows(y, [&](std::int64_t i, float* row, float* /*room*/) {
    vectors::scale_sums(row, out, token_steps[i], steps, bias,
                        more == nullptr ? nullptr : more + i * out);
    if (own_gelu_) vectors::gelu_row(row, out);
  });
  return y;
}

}  // namespace frag::kernels
