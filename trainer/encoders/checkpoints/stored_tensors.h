// SPDX-License-Identifier: Apache-2.0
//
// Converts the raw tensors of other programs' checkpoints into weights. Pure functions; any thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libfrag/weights/model_weights.h"
#include "trainer/encoders/checkpoints/pickled_tensors.h"

namespace frag::trainer {

struct StoredTensors {
  std::vector<PickledTensor> tensors;
  std::map<std::string, std::string> storages;  // the raw bytes of each storage, by its name
};

// The bytes per element of a PickledTensor::type, such as "Half". Errc::bad_input if it is unknown.
std::size_t width_of_number(const std::string& type);

// Converts the tensors to weights: all floats to 32 bits, and integers to 64. Errc::bad_input for a
// tensor outside its storage, or for more elements in all than `file_bytes`.
rounds::ModelWeights weights_of(const StoredTensors& stored, std::uint64_t file_bytes);

}  // namespace frag::trainer
