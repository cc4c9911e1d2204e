// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/models/whitening.h"

#include <ATen/Functions.h>
#include <ATen/Parallel.h>
#include <ATen/TensorOperators.h>
#include <c10/core/impl/LocalDispatchKeySet.h>

#include "trainer/nn/kernels/learning.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/script_body.h"

namespace frag::models {
namespace {

constexpr std::int64_t kPatch = 2;
// Added to each variance, so that directions without signal stay small. Inputs have variance 1.
constexpr double kLeastVariance = 5e-4;

}  // namespace

Whitening::Whitening(std::int64_t channels) {
  const std::int64_t values = channels * kPatch * kPatch;
  weight_ = register_buffer("weight",
                            at::empty({2 * values, channels, kPatch, kPatch}, weight_options()));
  bias_ = register_buffer("bias", at::empty({2 * values}, weight_options()));
  if (!weight_.is_meta()) set(at::eye(values), at::zeros({values}));
}

void Whitening::set(const at::Tensor& filters, const at::Tensor& mean) {
  const at::Tensor both = at::cat({filters, -filters});
  weight_.copy_(both.view(weight_.sizes()));
  bias_.copy_(-both.mv(mean));
}

void Whitening::fit(const std::function<at::Tensor()>& next_batch) {
  const std::int64_t values = maps() / 2;
  at::Tensor sums = at::zeros({values}, at::kDouble);
  at::Tensor products = at::zeros({values, values}, at::kDouble);
  double count = 0;
  for (at::Tensor x = next_batch(); x.defined(); x = next_batch()) {
    const at::Tensor patches = x.to(at::kCPU, at::kDouble)
                                   .unfold(2, kPatch, 1)
                                   .unfold(3, kPatch, 1)
                                   .permute({0, 2, 3, 1, 4, 5})
                                   .reshape({-1, values});
    sums += patches.sum(0);
    products.addmm_(patches.t(), patches);
    count += static_cast<double>(patches.size(0));
  }
  const at::Tensor mean = sums / count;
  const auto [variances, directions] = at::linalg_eigh(products / count - mean.outer(mean));
  set((directions / (variances + kLeastVariance).sqrt()).t().flip(0), mean);
}

at::Tensor Whitening::forward(const at::Tensor& x) {
  if (x.is_meta()) {
    const std::int64_t rows = x.size(2) - kPatch + 1, columns = x.size(3) - kPatch + 1;
    TORCH_CHECK(rows > 0 && columns > 0, "the input is too small for this network");
    operations_ = weight_.numel() * rows * columns;
    return at::empty({x.size(0), maps(), rows, columns}, x.options());
  }
  const c10::impl::ExcludeDispatchKeyGuard in_32_bits(c10::autocast_dispatch_keyset);
  return at::conv2d(x, weight_, bias_).contiguous(at::MemoryFormat::ChannelsLast);
}

// A few images at a time, whose maps stay in the cache.
at::Tensor Whitening::forward_with(const at::Tensor& x, Follower next) {
  constexpr std::int64_t kPixels = 8192;
  if (next != Follower::gelu || !is_training() || !x.is_cpu() || x.requires_grad()) return {};
  at::Tensor y = at::empty({x.size(0), maps(), x.size(2) - kPatch + 1, x.size(3) - kPatch + 1},
                           at::kFloat, at::MemoryFormat::ChannelsLast);
  const std::int64_t images = at::get_num_threads() * (kPixels / (x.size(2) * x.size(3)) + 1);
  for (std::int64_t first = 0; first < x.size(0); first += images)
    kernels::gelu_to(forward(x.slice(0, first, first + images)), y.slice(0, first, first + images));
  return y;
}

std::string Whitening::script(ScriptBody& body, const std::string& x) const {
  return body.add("conv2d", {x, body.tensor("weight", weight_), body.tensor("bias", bias_),
                             Integers{1, 1}, Integers{0, 0}, Integers{1, 1}, 1});
}

}  // namespace frag::models
