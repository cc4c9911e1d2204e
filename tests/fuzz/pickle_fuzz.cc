// SPDX-License-Identifier: Apache-2.0
#include "tests/fuzz/fuzz.h"
#include "trainer/encoders/checkpoints/pickled_tensors.h"

FRAG_FUZZ(bytes) {
  for (const auto& tensor : frag::trainer::take_tensors(bytes).tensors) {
    if (tensor.shape.size() != tensor.stride.size()) __builtin_trap();
  }
}
