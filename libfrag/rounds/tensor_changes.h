// SPDX-License-Identifier: Apache-2.0
//
// Measures how far a result moves each tensor of the weights that its task began with, and refuses
// what no training could have made of them. coordination/screening.h compares the sizes with those
// of other results.
//
// Immutable after construction: any number of threads may measure.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {

// What the size of a change means for one tensor.
struct TensorScale {
  std::string name;
  double norm = 0;  // L2 norm of the weights
  double unit = 0;  // that of a tensor of ones, or `norm` if that is larger
  // Parameters, their averages and the optimizer's memory. Their changes shrink as the loss does,
  // and a single hard batch may then make one a hundred times longer than those of other nodes.
  bool follows_gradients = false;
};

struct TensorChanges {
  std::string fault;         // why the result cannot count; `sizes` is valid only if empty
  std::vector<float> sizes;  // L2 norm of each tensor's change, in the order of the weights
};

class ChangeMeter {
 public:
  // Reads the weights once, and keeps their file open. Errors as WeightsReader.
  explicit ChangeMeter(const std::filesystem::path& weights);

  const std::vector<TensorScale>& scales() const { return scales_; }

  // For a result that passed check_result(). Faults are a negative variance, and a change above
  // `factor` times TensorScale::unit; buffers and counters, which may grow far beyond their first
  // values, have 10,000 times as much. Uses 1 MiB of memory. Errors as ResultReader.
  TensorChanges measure(const std::filesystem::path& result, double factor) const;

 private:
  WeightsReader weights_;
  std::vector<TensorScale> scales_;
};

// `size` with three digits, for messages: "1e+30", "0.0123".
std::string size_text(double size);

}  // namespace frag::rounds
