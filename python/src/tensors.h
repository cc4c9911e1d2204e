// SPDX-License-Identifier: Apache-2.0
//
// Converts weights between C++ and NumPy. In Python, they are a list of (name, array, is a buffer),
// whose arrays are contiguous float32 or int64.
#pragma once

#include "libfrag/weights/model_weights.h"
#include "python/src/binding.h"

namespace frag::python {

// Copy weights to and from Python's list of (name, array, is a buffer).
py::list tensors_of(const rounds::ModelWeights& weights);
rounds::ModelWeights weights_of(const py::list& tensors);

// Copies the row-major `numbers` into a new NumPy array of this `shape`.
py::object array_of(const std::vector<float>& numbers, std::vector<py::ssize_t> shape);
py::object array_of(const std::vector<std::int64_t>& numbers, std::vector<py::ssize_t> shape);

}  // namespace frag::python
