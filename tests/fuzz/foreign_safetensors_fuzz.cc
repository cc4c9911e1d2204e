// SPDX-License-Identifier: Apache-2.0
#include "tests/fuzz/fuzz.h"
#include "trainer/encoders/checkpoints/foreign_safetensors.h"

FRAG_FUZZ(bytes) {
  const auto weights = frag::trainer::read_foreign_safetensors(bytes);
  if (!weights) return;
  for (const auto& tensor : weights->layout.tensors) {
    const auto& numbers = weights->of(tensor);
    if (numbers.floats.size() + numbers.integers.size() != tensor.elements()) __builtin_trap();
  }
}
