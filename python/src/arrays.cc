// SPDX-License-Identifier: Apache-2.0
#include <cstring>
#include <utility>

#include "python/src/binding.h"

namespace frag::python {

void add_memory(py::module_& module) {
  py::class_<Memory>(module, "Memory", py::buffer_protocol()).def_buffer([](Memory& memory) {
    std::vector<py::ssize_t> strides(memory.shape.size());
    py::ssize_t step = memory.item;
    for (std::size_t i = strides.size(); i-- > 0; step *= memory.shape[i]) strides[i] = step;
    const auto dimensions = static_cast<py::ssize_t>(strides.size());
    return py::buffer_info(memory.bytes.get(), memory.item, memory.format, dimensions, memory.shape,
                           std::move(strides));
  });
}

py::object array_of(Memory memory) {
  return py::module_::import("numpy").attr("asarray")(py::cast(std::move(memory)));
}

py::object array_of(const std::vector<std::uint64_t>& numbers) {
  const std::size_t size = numbers.size() * sizeof(std::uint64_t);
  Memory memory{.bytes = std::make_unique<std::uint8_t[]>(size),
                .item = sizeof(std::uint64_t),
                .format = py::format_descriptor<std::uint64_t>::format(),
                .shape = {static_cast<py::ssize_t>(numbers.size())}};
  if (size > 0) std::memcpy(memory.bytes.get(), numbers.data(), size);
  return array_of(std::move(memory));
}

py::tuple arrays_of(Batch batch) {
  const std::vector<std::uint64_t> classes(batch.classes.begin(), batch.classes.end());
  const bool wide = batch.bits == 16;
  Memory pixels{.bytes = std::move(batch.pixels),
                .item = wide ? 2 : 1,
                .format = wide ? py::format_descriptor<std::uint16_t>::format()
                               : py::format_descriptor<std::uint8_t>::format(),
                .shape = {batch.size, batch.height, batch.width, batch.channels}};
  if (const std::size_t size = batch.objects.size() * sizeof(std::int32_t)) {
    Memory objects{.bytes = std::make_unique<std::uint8_t[]>(size),
                   .item = sizeof(std::int32_t),
                   .format = py::format_descriptor<std::int32_t>::format(),
                   .shape = {batch.size, batch.height, batch.width}};
    std::memcpy(objects.bytes.get(), batch.objects.data(), size);
    return py::make_tuple(array_of(std::move(pixels)), array_of(std::move(objects)));
  }
  if (!batch.masks)
    return py::make_tuple(array_of(std::move(pixels)), array_of(classes).attr("view")("int64"));
  Memory masks{.bytes = std::move(batch.masks),
               .item = 1,
               .format = py::format_descriptor<std::uint8_t>::format(),
               .shape = {batch.size, batch.height, batch.width}};
  return py::make_tuple(array_of(std::move(pixels)), array_of(std::move(masks)));
}

std::vector<std::uint64_t> numbers_of(const py::object& array) {
  const py::buffer wanted = py::module_::import("numpy").attr("ascontiguousarray")(array, "uint64");
  const py::buffer_info memory = wanted.request();
  const auto* first = static_cast<const std::uint64_t*>(memory.ptr);
  return {first, first + memory.size};
}

}  // namespace frag::python
