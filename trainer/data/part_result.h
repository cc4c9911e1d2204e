// SPDX-License-Identifier: Apache-2.0
//
// The result of a part of some work, as a worker sends it and as a prediction keeps it. A value.
#pragma once

#include <cstring>
#include <map>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/rounds/messages.h"
#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// A JSON `head` and named byte arrays. It is stored as a safetensors file whose card is `head`.
struct ComputedPart {
  Json head = Json::object();
  std::map<std::string, std::string> blobs = {};
  std::int64_t fragments = 0;  // how many were computed, to measure the worker's speed

  static ComputedPart failed(const std::string& why) { return {{{"failure", why}}}; }
  // Why the worker could not compute this part; empty if it succeeded.
  std::string failure() const { return json_get_or<std::string>(head, "failure", "", "a result"); }

  template <class Number>
  void set(const std::string& name, const std::vector<Number>& numbers) {
    if (!numbers.empty()) blobs[name] = rounds::bytes_of(numbers);
  }
  template <class Number>
  void append(const std::string& name, const std::vector<Number>& numbers) {
    if (!numbers.empty()) blobs[name] += rounds::bytes_of(numbers);
  }
  void append(const ComputedPart& more) {
    for (const auto& [name, bytes] : more.blobs) blobs[name] += bytes;
  }
  // The blob `name` as an array of numbers; empty if there is no such blob.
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
// Parses the bytes that write_part() returned. Errc::bad_input if they are malformed.
ComputedPart read_part(std::string file);

}  // namespace frag::trainer
