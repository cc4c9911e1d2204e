// SPDX-License-Identifier: Apache-2.0
#include <ATen/Functions.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>

#include "trainer/nn/kernels/kernels.h"
#include "trainer/nn/kernels/onednn.h"
#include "trainer/nn/kernels/simd/token_loops.h"
#include "trainer/nn/kernels/threads.h"
#include "trainer/nn/kernels/trial.h"

namespace frag::kernels {
namespace {

// to = factor * left right, with the numbers that these tensors hold at each call.
class Product {
 public:
  Product(const at::Tensor& left, const at::Tensor& right, const at::Tensor& to, float factor)
      : arguments_{{DNNL_ARG_SRC, memory_of(left, layout_of(left))},
                   {DNNL_ARG_WEIGHTS, memory_of(right, layout_of(right))},
                   {DNNL_ARG_DST, memory_of(to, layout_of(to))}} {
    primitive_ = choose_code<dnnl::matmul>(scaled_by(factor), layout_of(left), layout_of(right),
                                           layout_of(to));
  }

  void operator()() const { execute(primitive_, arguments_); }

 private:
  std::unordered_map<int, dnnl::memory> arguments_;
  dnnl::matmul primitive_;
};

// Each thread takes whole heads, so that the scores stay in its cache, and reads them in place.
at::Tensor attend(const at::Tensor& x, std::int64_t heads) {
  using vectors::kTokenStep;
  const std::int64_t images = x.size(0), tokens = x.size(1), all = x.size(2) / 3;
  const std::int64_t width = all / heads,
                     filled = (tokens + kTokenStep - 1) / kTokenStep * kTokenStep;
  const float factor = 1 / std::sqrt(static_cast<float>(width));
  const at::Tensor dense = x.contiguous();
  at::Tensor result = at::empty({images, tokens, all}, at::kFloat);
  const auto check = [](dnnl_status_t status) {
    dnnl::error::wrap_c_api(status, "a matrix product failed");
  };
  threads_of_libtorch().share(images * heads, [&](std::int64_t begin, std::int64_t end) {
    const at::Tensor room = at::empty({tokens, filled}, at::kFloat);
    auto* const scores = room.data_ptr<float>();
    for (std::int64_t i = begin; i < end; ++i) {
      const std::int64_t image = i / heads * tokens * all, head = i % heads * width;
      const float* const queries = dense.data_ptr<float>() + 3 * image + head;
      const float *keys = queries + all, *values = keys + all;
      check(dnnl_sgemm('N', 'T', tokens, tokens, width, factor, queries, 3 * all, keys, 3 * all, 0,
                       scores, filled));
      for (float* row = scores; row < scores + tokens * filled; row += filled) {
        std::fill(row + tokens, row + filled, -std::numeric_limits<float>::infinity());
        vectors::softmax_row(row, filled);
      }
      check(dnnl_sgemm('N', 'N', tokens, width, tokens, 1, scores, filled, values, 3 * all, 0,
                       result.data_ptr<float>() + image + head, all));
    }
  });
  return result;
}

at::Tensor attend_in_bfloat16(const at::Tensor& x, std::int64_t heads) {
  const std::int64_t images = x.size(0), tokens = x.size(1), width = x.size(2) / 3 / heads;
  const at::Tensor all = x.view({images, tokens, 3, heads, width}).permute({0, 2, 3, 1, 4});
  const at::Tensor result = at::empty({images, tokens, heads, width}, x.options());
  // Image by image, so that the scores stay in the cache. The fastest products need dense tensors.
  const at::Tensor parts = at::empty(all[0].sizes(), x.options());
  const at::Tensor queries = parts[0], keys = parts[1].transpose(1, 2), values = parts[2];
  const at::Tensor scores = at::empty({heads, tokens, tokens}, at::kFloat);
  const at::Tensor shares = scores.to(x.scalar_type());
  const at::Tensor mixed = at::empty_like(values);
  const Product compare(queries, keys, scores, 1 / std::sqrt(static_cast<float>(width)));
  const Product mix(shares, values, mixed, 1);
  const dnnl::memory rows = memory_of(scores, layout_of(scores));
  const dnnl::softmax_forward softmax = softmax_along(rows.get_desc(), 2);
  for (std::int64_t i = 0; i < images; ++i) {
    parts.copy_(all[i]);
    compare();
    execute(softmax, {{DNNL_ARG_SRC, rows}, {DNNL_ARG_DST, rows}});
    shares.copy_(scores);
    mix();
    result[i].copy_(mixed.transpose(0, 1));
  }
  return result.view({images, tokens, heads * width});
}

}  // namespace

at::Tensor attention(const at::Tensor& x, std::int64_t heads) {
  if (x.scalar_type() == at::kFloat) return attend(x, heads);
  thread_local std::map<std::array<std::int64_t, 3>, bool> trusted;
  const auto [entry, is_new] = trusted.try_emplace({x.size(1), x.size(2), heads}, false);
  if (is_new) {
    const at::Tensor trial = trial_numbers({1, x.size(1), x.size(2)});
    entry->second = agree(attend_in_bfloat16(trial, heads), attend(trial.to(at::kFloat), heads));
  }
  return entry->second ? attend_in_bfloat16(x, heads)
                       : attend(x.to(at::kFloat), heads).to(x.scalar_type());
}

}  // namespace frag::kernels
