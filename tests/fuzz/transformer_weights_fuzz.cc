// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/checkpoints/transformer_weights.h"

#include <algorithm>
#include <string>

#include "tests/fuzz/fuzz.h"

// Each line is a tensor: its name, a blank, and a digit per dimension.
FRAG_FUZZ(bytes) {
  frag::rounds::ModelWeights weights;
  while (bytes.find('\n') != std::string_view::npos) {
    const std::string_view line = bytes.substr(0, bytes.find('\n'));
    bytes.remove_prefix(line.size() + 1);
    const std::string_view name = line.substr(0, line.find(' '));
    frag::rounds::TensorInfo tensor{.name = std::string(name), .shape = {}};
    for (const char digit : line.substr(std::min(name.size() + 1, line.size()), 4))
      tensor.shape.push_back(digit & 7);
    weights.numbers.push_back({.floats = std::vector<float>(tensor.elements()), .integers = {}});
    weights.layout.tensors.push_back(tensor);
  }
  frag::trainer::adopt_transformer(weights, {});
}
