// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/checkpoints/stored_tensors.h"

#include <bit>
#include <cstring>

#include "libfrag/base/unicode.h"
#include "libfrag/weights/half.h"
#include "trainer/encoders/refuse.h"

namespace frag::trainer {
namespace {

using rounds::DType;
using rounds::TensorKind;
using rounds::TensorNumbers;

template <class Number>
Number number_at(const char* bytes) {
  Number number;
  std::memcpy(&number, bytes, sizeof number);
  return number;
}

struct NumberType {
  std::string_view name;                          // of the storage: torch.NAMEStorage
  std::size_t width;                              // bytes
  float (*to_float)(const char* bytes);           // nullptr for integers
  std::int64_t (*to_integer)(const char* bytes);  // nullptr for floats
};

constexpr NumberType kNumberTypes[] = {
    {"Float", 4, number_at<float>, nullptr},
    {"Double", 8, [](const char* bytes) { return static_cast<float>(number_at<double>(bytes)); },
     nullptr},
    {"Half", 2,
     [](const char* bytes) { return rounds::float_of_half(number_at<std::uint16_t>(bytes)); },
     nullptr},
    {"BFloat16", 2,  // the upper half of a float
     [](const char* bytes) {
       return std::bit_cast<float>(std::uint32_t{number_at<std::uint16_t>(bytes)} << 16);
     },
     nullptr},
    {"Long", 8, nullptr, number_at<std::int64_t>},
    {"Int", 4, nullptr,
     [](const char* bytes) { return std::int64_t{number_at<std::int32_t>(bytes)}; }},
    {"Short", 2, nullptr,
     [](const char* bytes) { return std::int64_t{number_at<std::int16_t>(bytes)}; }},
    {"Byte", 1, nullptr,
     [](const char* bytes) { return std::int64_t{number_at<std::uint8_t>(bytes)}; }},
    {"Bool", 1, nullptr, [](const char* bytes) { return std::int64_t{*bytes != 0 ? 1 : 0}; }},
};

const NumberType& type_named(const std::string& name) {
  for (const NumberType& type : kNumberTypes) {
    if (type.name == name) return type;
  }
  refuse("it has numbers of the type " + printable(name) + ", which no network here has");
}

// The number of elements; throws if they are more than `most`.
std::uint64_t elements_of(const PickledTensor& tensor, std::uint64_t most) {
  std::uint64_t elements = 1;
  for (const std::int64_t size : tensor.shape) {
    if (size == 0) return 0;
    if (elements > most / static_cast<std::uint64_t>(size))
      refuse("it claims more numbers than its file holds");
    elements *= static_cast<std::uint64_t>(size);
  }
  return elements;
}

// Positions in the storage, row by row. `elements` is not 0.
template <class Use>
void for_each_position(const PickledTensor& tensor, std::uint64_t elements, const Use& use) {
  std::vector<std::int64_t> index(tensor.shape.size());
  std::int64_t position = tensor.offset;
  for (std::uint64_t i = 0; i < elements; ++i) {
    use(position);
    for (std::size_t axis = index.size(); axis-- > 0;) {
      position += tensor.stride[axis];
      if (++index[axis] < tensor.shape[axis]) break;
      position -= tensor.stride[axis] * tensor.shape[axis];
      index[axis] = 0;
    }
  }
}

// Whether all positions lie within a storage of `size` numbers.
bool lies_within(const PickledTensor& tensor, std::uint64_t size) {
  std::uint64_t last = static_cast<std::uint64_t>(tensor.offset);
  for (std::size_t axis = 0; axis < tensor.shape.size() && last < size; ++axis) {
    const auto steps = static_cast<std::uint64_t>(tensor.shape[axis] - 1);
    const auto stride = static_cast<std::uint64_t>(tensor.stride[axis]);
    if (steps > 0 && stride > size / steps) return false;
    last += steps * stride;
  }
  return last < size;
}

TensorNumbers numbers_of(const PickledTensor& tensor, const std::string& storage,
                         std::uint64_t elements) {
  const NumberType& type = type_named(tensor.type);
  TensorNumbers numbers;
  if (elements == 0) return numbers;
  if (!lies_within(tensor, storage.size() / type.width)) refuse("it lies outside its storage");
  const auto read = [&](auto& list, auto convert) {
    list.reserve(elements);
    for_each_position(tensor, elements, [&](std::int64_t position) {
      list.push_back(convert(storage.data() + static_cast<std::size_t>(position) * type.width));
    });
  };
  if (type.to_float != nullptr) {
    read(numbers.floats, type.to_float);
  } else {
    read(numbers.integers, type.to_integer);
  }
  return numbers;
}

}  // namespace

std::size_t width_of_number(const std::string& type) {
  return type_named(type).width;
}

rounds::ModelWeights weights_of(const StoredTensors& stored, std::uint64_t file_bytes) {
  rounds::ModelWeights weights;
  std::uint64_t left = file_bytes;  // tensors may share numbers, but hardly do
  for (const PickledTensor& tensor : stored.tensors) {
    try {
      const auto storage = stored.storages.find(tensor.storage);
      if (storage == stored.storages.end()) refuse("its numbers are missing");
      const std::uint64_t elements = elements_of(tensor, left);
      left -= elements;
      weights.numbers.push_back(numbers_of(tensor, storage->second, elements));
    } catch (const Error& error) {
      refuse("tensor \"" + printable(tensor.name) + "\": " + error.what());
    }
    const bool integers = type_named(tensor.type).to_integer != nullptr;
    weights.layout.tensors.push_back(
        {.name = tensor.name,
         .dtype = integers ? DType::i64 : DType::f32,
         .kind = integers ? TensorKind::counter : TensorKind::parameter,
         .shape = tensor.shape});
  }
  return weights;
}

}  // namespace frag::trainer
