// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/public_tensors.h"
#include "libfrag/weights/safetensors.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  const auto weights = frag::rounds::parse_weights(std::string(bytes));
  for (const auto& tensor : weights.layout.tensors) {
    if (frag::rounds::tensor_bytes(weights, tensor).size() != tensor.bytes) __builtin_trap();
  }
  frag::rounds::not_weights(weights.layout);
  if (frag::rounds::without_public_tensors(weights.file).size() > bytes.size()) __builtin_trap();
}
