// SPDX-License-Identifier: Apache-2.0
//
// Lends LibTorch's threads to our loops.
#pragma once

#include <ATen/Functions.h>
#include <ATen/Parallel.h>
#include <ATen/TensorIterator.h>

#include "trainer/nn/kernels/simd/threads.h"

namespace frag::kernels {

// LibTorch's thread pool. Avoids at::parallel_for, which needs a build with LibTorch's OpenMP.
inline vectors::Threads threads_of_libtorch() {
  if (at::get_num_threads() == 1 || at::in_parallel_region()) return {};
  return {at::get_num_threads(), [](std::int64_t size, const vectors::Threads::Work& work) {
            const at::Tensor numbers = at::arange(size, at::kLong);
            // The loop of two dimensions: g++ warns about LibTorch's adapter for those of one.
            const auto range = [&work](char** first, const std::int64_t*, std::int64_t count,
                                       std::int64_t /*rows, always 1*/) {
              const std::int64_t begin = *reinterpret_cast<const std::int64_t*>(*first);
              work(begin, begin + count);
            };
            at::TensorIteratorConfig().add_input(numbers).build().for_each(range, 1);
          }};
}

}  // namespace frag::kernels
