// SPDX-License-Identifier: Apache-2.0
//
// A task of a job with a rounds::Computation, and its result.
#pragma once

#include <cstring>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/fetch/access.h"
#include "libfrag/rounds/messages.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/data/settings/module_file.h"

namespace frag::trainer {

// Everything that it refers to must outlive it.
struct PartInput {
  const Json& common;
  const Json& part;
  const rounds::ModelWeights& weights;
  const std::string& digest;  // of their file
  std::shared_ptr<Access> access;
  const ModuleFile* module = nullptr;
  // To be called about every second, by the calling thread. An exception from it ends the work.
  std::function<void()> check = [] {};
};

// A safetensors file, whose card is `head` and whose tensors are bytes.
struct ComputedPart {
  Json head = Json::object();
  std::map<std::string, std::string> blobs = {};
  std::int64_t fragments = 0;  // for the worker's speed

  static ComputedPart failed(const std::string& why) { return {{{"failure", why}}}; }
  // Why the worker could not compute it; empty if it could.
  std::string failure() const { return json_get_or<std::string>(head, "failure", "", "a result"); }

  template <class Number>
  void set(const std::string& name, const std::vector<Number>& numbers) {
    if (!numbers.empty()) blobs[name] = rounds::bytes_of(numbers);
  }
  // Empty if it is absent.
  template <class Number>
  std::vector<Number> get(const std::string& name) const {
    const auto blob = blobs.find(name);
    std::vector<Number> numbers(blob == blobs.end() ? 0 : blob->second.size() / sizeof(Number));
    if (!numbers.empty())
      std::memcpy(numbers.data(), blob->second.data(), numbers.size() * sizeof(Number));
    return numbers;
  }
};

std::string write_part(const ComputedPart& part, const rounds::ResultReport& report);
// Errc::bad_input if it is malformed.
ComputedPart read_part(std::string file);

}  // namespace frag::trainer
