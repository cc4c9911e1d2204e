// SPDX-License-Identifier: Apache-2.0
//
// Turns the bytes in other programs' files into weights. Pure functions; any thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libfrag/weights/model_weights.h"
#include "trainer/encoders/checkpoints/pickled_tensors.h"

namespace frag::trainer {

struct StoredTensors {
  std::vector<PickledTensor> tensors;
  std::map<std::string, std::string> storages;  // their numbers, by name
};

// In bytes. Throws Errc::bad_input for an unknown PickledTensor::type.
std::size_t width_of_number(const std::string& type);

// Numbers of all floating-point types become 32 bits, and integers 64. Throws Errc::bad_input for a
// tensor outside its storage, and for more numbers than the file has bytes.
rounds::ModelWeights weights_of(const StoredTensors& stored, std::uint64_t file_bytes);

}  // namespace frag::trainer
