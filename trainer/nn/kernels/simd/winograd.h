// SPDX-License-Identifier: Apache-2.0
//
// Convolutions with 3x3 filters, stride 1 and padding 1, and their gradients, in 32 bits.
// Winograd's method (toom_cook.h) needs 2 to 5 times fewer multiplications than direct convolution.
// It rounds more: errors are about 1e-5 of the results.
//
// Maps are [images, rows, columns, channels]. Equal numbers of threads give equal bits. Each
// calling thread keeps the working memory of its largest call.
#pragma once

#include <cstdint>
#include <memory>

#include "trainer/nn/kernels/simd/threads.h"

namespace frag::vectors {

struct ConvolutionShape {
  std::int64_t images = 0, rows = 0, columns = 0;
  std::int64_t in = 0, out = 0;  // channels of the filters: multiples of kChannelStep
  std::int64_t given = 0;        // channels of x, at most `in`; the others count as 0
  bool pools = false;            // a 2x2 max pooling follows the convolution

  std::int64_t result_rows() const { return pools ? rows / 2 : rows; }
  std::int64_t result_columns() const { return pools ? columns / 2 : columns; }
};

// The Winograd tile size with the least estimated training time; 0 if direct convolution is faster.
int fastest_tile(const ConvolutionShape& shape);

struct Forward {
  const float* x;
  const float* filters;  // [out, 3, 3, in]
  float* y;
  std::uint8_t* chosen;  // like y, if it pools: which of the four outputs is the largest
};
void convolve(const ConvolutionShape& shape, int tile, const Forward& data, const Threads& threads);

struct Backward {
  const float* x;
  const float* filters;
  const float* of_y;
  const std::uint8_t* chosen;
  float* of_x;        // receives the gradient of x; nullptr: not wanted
  float* of_filters;  // receives the gradient of the filters; nullptr: not wanted
};
void convolution_gradients(const ConvolutionShape& shape, int tile, const Backward& data,
                           const Threads& threads);

// A 3x3 Winograd convolution for inference on large maps. It transforms the filters once, and works
// in runs of tiles that fit the cache. Thread-safe; results do not depend on the number of threads.
class FixedFilters {
 public:
  // `filters` is [out, 3, 3, in] and `bias` is [out]; `in` and `out` are multiples of kChannelStep.
  FixedFilters(std::int64_t in, std::int64_t out, const float* filters, const float* bias,
               bool rectifies);
  ~FixedFilters();

  // For apply(): y = filters * x + bias, plus the old y if `adds`, then ReLU if `rectifies`.
  struct Image {
    std::int64_t rows, columns;
    const float* x;
    float* y;
    bool adds;
  };
  void apply(const Image& image, const Threads& threads) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag::vectors
