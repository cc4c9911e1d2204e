// SPDX-License-Identifier: Apache-2.0
//
// Measures how much a result changes each tensor of its task's weights, and refuses changes that no
// training could cause. coordination/screening.h compares the sizes with those of other results.
//
// Immutable after construction: any number of threads may measure.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {

// The reference values against which the change of one tensor is judged.
struct TensorScale {
  std::string name;
  double norm = 0;  // L2 norm of the weights
  double unit = 0;  // L2 norm of a tensor of ones of this shape, or `norm` if that is larger
  // True for parameters, their averages and the optimizer's state. Their changes shrink with the
  // loss, and one hard batch may then make a change a hundred times larger than on other nodes.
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

  // Returns the L2 norm of each tensor's change in a result that passed check_result(). A negative
  // variance is a fault, as is a change above `factor` times TensorScale::unit (10,000 times more
  // for buffers and counters, which may grow a lot). Uses 1 MiB of memory. Errors as ResultReader.
  TensorChanges measure(const std::filesystem::path& result, double factor) const;

 private:
  WeightsReader weights_;
  std::vector<TensorScale> scales_;
};

// Formats `size` with three significant digits, for messages: "1e+30", "0.0123".
std::string size_text(double size);

}  // namespace frag::rounds
