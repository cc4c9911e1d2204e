// SPDX-License-Identifier: Apache-2.0
//
// Weights in memory, or a change of weights: read from a file and written to one.
//
// Pure functions; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/weights/safetensors.h"

namespace frag::rounds {

// The numbers of one tensor, row by row.
struct TensorNumbers {
  std::vector<float> floats;           // if it is a parameter or a buffer
  std::vector<std::int64_t> integers;  // if it is a counter
};

struct ModelWeights {
  TensorLayout layout;  // with the offsets of the file that was read; 0 if there was none
  std::vector<TensorNumbers> numbers;  // in the order of layout.tensors

  // Errc::bad_input if no tensor has that name, or if its shape or type differs.
  const TensorNumbers& of(const TensorInfo& tensor) const;
  TensorNumbers& of(const TensorInfo& tensor);
};

// Ignores the numbers of tensors whose types only results may have (F16, I32).
ModelWeights read_weights(const WeightsFile& file);

// Returns the content of the whole file.
std::string write_weights(const ModelWeights& weights);

// The numbers as they are stored in a file.
template <class Number>
std::string_view bytes_of(const std::vector<Number>& numbers) {
  return {reinterpret_cast<const char*>(numbers.data()), numbers.size() * sizeof(Number)};
}
std::string_view bytes_of(const TensorNumbers& numbers);

// The parameters of `base` in the order of their offsets, and those among them that a sparse result
// replaces.
std::vector<TensorInfo> parameters_of(const TensorLayout& base);
std::vector<TensorInfo> sparse_parameters_of(const TensorLayout& base);

// The floats of `tensors`, one tensor after the other. Errors as for ModelWeights::of().
std::vector<float> floats_of(const ModelWeights& weights, const std::vector<TensorInfo>& tensors);

// Replaces the numbers of `tensors` by `floats`, which must have exactly as many elements.
ModelWeights with_floats(ModelWeights weights, const std::vector<TensorInfo>& tensors,
                         std::span<const float> floats);

// The content of a result after training: parameters as start - now, buffers and counters as they
// are now, in the order of `now`. Errors as for ModelWeights::of().
ModelWeights change_from(const ModelWeights& start, ModelWeights now);

}  // namespace frag::rounds
