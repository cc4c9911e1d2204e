// SPDX-License-Identifier: Apache-2.0
#include "python/src/tensors.h"

#include <algorithm>
#include <utility>

namespace frag::python {
namespace {

template <class Number>
py::object copy_as_array(const std::vector<Number>& numbers, std::vector<py::ssize_t> shape) {
  const auto bytes = std::as_bytes(std::span(numbers));
  Memory memory;
  memory.bytes = std::make_unique_for_overwrite<std::uint8_t[]>(bytes.size());
  memory.item = sizeof(Number);
  memory.format = py::format_descriptor<Number>::format();
  memory.shape = std::move(shape);
  std::ranges::copy(bytes, reinterpret_cast<std::byte*>(memory.bytes.get()));
  return array_of(std::move(memory));
}

template <class Number>
std::vector<Number> copy_of_array(const py::buffer_info& array) {
  const auto* first = static_cast<const Number*>(array.ptr);
  return {first, first + array.size};
}

}  // namespace

py::object array_of(const std::vector<float>& numbers, std::vector<py::ssize_t> shape) {
  return copy_as_array(numbers, std::move(shape));
}

py::object array_of(const std::vector<std::int64_t>& numbers, std::vector<py::ssize_t> shape) {
  return copy_as_array(numbers, std::move(shape)).attr("view")("int64");
}

py::list tensors_of(const rounds::ModelWeights& weights) {
  py::list tensors;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    const rounds::TensorInfo& tensor = weights.layout.tensors[i];
    const rounds::TensorNumbers& numbers = weights.numbers[i];
    const py::object array = tensor.dtype == rounds::DType::i64
                                 ? array_of(numbers.integers, tensor.shape)
                                 : array_of(numbers.floats, tensor.shape);
    tensors.append(
        py::make_tuple(tensor.name, array, tensor.kind != rounds::TensorKind::parameter));
  }
  return tensors;
}

rounds::ModelWeights weights_of(const py::list& tensors) {
  rounds::ModelWeights weights;
  for (const py::handle item : tensors) {
    const auto tensor = item.cast<py::tuple>();
    const py::buffer_info array = tensor[1].cast<py::buffer>().request();
    rounds::TensorInfo info{.name = tensor[0].cast<std::string>(), .shape = array.shape};
    rounds::TensorNumbers& numbers = weights.numbers.emplace_back();
    if (array.itemsize == sizeof(float)) {
      numbers.floats = copy_of_array<float>(array);
      if (tensor[2].cast<bool>()) info.kind = rounds::TensorKind::buffer;
    } else {
      numbers.integers = copy_of_array<std::int64_t>(array);
      info.dtype = rounds::DType::i64;
      info.kind = rounds::TensorKind::counter;
    }
    weights.layout.tensors.push_back(std::move(info));
  }
  return weights;
}

}  // namespace frag::python
