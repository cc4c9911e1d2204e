// SPDX-License-Identifier: Apache-2.0
#include "tests/fuzz/fuzz.h"
#include "trainer/encoders/checkpoints/torch_file.h"

FRAG_FUZZ(bytes) {
  const auto weights = frag::trainer::read_torch_file(bytes);
  for (const auto& tensor : weights.layout.tensors) weights.of(tensor);
}
