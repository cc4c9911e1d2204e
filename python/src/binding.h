// SPDX-License-Identifier: Apache-2.0
//
// Parts of the native module libfrag._native, which the Python files of the package use. Users see
// only those.
//
// All functions need the GIL, which they release while they work.
#pragma once

#include <pybind11/pybind11.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "frag/batches.h"
#include "frag/stop.h"

namespace frag::python {

namespace py = pybind11;

// Adds classes and functions to the module.
void add_dataset(py::module_& module);
void add_features(py::module_& module);
void add_job(py::module_& module);
void add_memory(py::module_& module);
void add_operations(py::module_& module);
void add_worker(py::module_& module);

// Numbers that numpy uses without a copy, by Python's buffer protocol. pybind11's own arrays are
// not used: with Debian's pybind11, numpy 2 reads wrong numbers from them.
struct Memory {
  std::unique_ptr<std::uint8_t[]> bytes;
  py::ssize_t item = 1;  // bytes per number
  std::string format;    // of a number, as in Python's module struct
  std::vector<py::ssize_t> shape;
};

// The same as arrays of numpy. Those of a batch are the pixels, uint8 or uint16 of shape (size,
// height, width, channels), and the classes, int64 of shape (size).
py::object array_of(Memory memory);
py::object array_of(const std::vector<std::uint64_t>& numbers);
py::tuple arrays_of(Batch batch);

// The numbers of an array or a sequence.
std::vector<std::uint64_t> numbers_of(const py::object& array);

// Runs `work` on another thread, so that Ctrl-C and other signals can end it.
template <class Work>
auto interruptible(const Work& work) {
  auto result = std::async(std::launch::async, work);
  const auto done_within = [&result](std::chrono::milliseconds limit) {
    const py::gil_scoped_release release;
    return result.wait_for(limit) == std::future_status::ready;
  };
  while (!done_within(std::chrono::milliseconds(100))) {
    if (PyErr_CheckSignals() == 0) continue;
    request_stop();
    while (!done_within(std::chrono::hours(1))) continue;
    withdraw_stop();
    throw py::error_already_set();
  }
  return result.get();
}

}  // namespace frag::python
