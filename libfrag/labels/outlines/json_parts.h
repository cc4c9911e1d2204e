// SPDX-License-Identifier: Apache-2.0
//
// What the readers of outlines in JSON share. Private to libfrag/labels.
#pragma once

#include <simdjson.h>

#include <cmath>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/labels/outlines/outline_list.h"

namespace frag::json_parts {

using simdjson::dom::array;
using simdjson::dom::element;
using simdjson::dom::object;
// A value that may be missing.
using JsonPart = simdjson::simdjson_result<element>;

// The string at `key`, or "".
inline std::string_view text_at(const object& json, std::string_view key) {
  std::string_view text;
  return json[key].get(text) == simdjson::SUCCESS ? text : std::string_view();
}

inline array json_list(const JsonPart& json, const char* what) {
  array list;
  if (json.get(list) != simdjson::SUCCESS)
    throw InvalidOutline(std::string(what) + " is missing or not a list");
  return list;
}

inline double json_number(const JsonPart& json, const char* otherwise) {
  double number = 0;
  std::string_view text;
  if (json.get(number) == simdjson::SUCCESS) return number;
  if (json.get(text) == simdjson::SUCCESS) return coordinate_in(text);
  throw InvalidOutline(otherwise);
}

// The value as an integer, or nullopt. Accepts 3.0, as scripts write it from a data frame or array.
inline std::optional<std::int64_t> json_integer(const JsonPart& json) {
  constexpr double kMostExact = 9e15;
  if (std::int64_t whole = 0; json.get(whole) == simdjson::SUCCESS) return whole;
  double number = 0;
  if (json.get(number) != simdjson::SUCCESS || number != std::floor(number) ||
      std::abs(number) > kMostExact)
    return std::nullopt;
  return static_cast<std::int64_t>(number);
}

// A string, or the text of a whole number; "" for anything else.
inline std::string json_name(const JsonPart& json) {
  if (std::string_view text; json.get(text) == simdjson::SUCCESS) return std::string(text);
  const std::optional<std::int64_t> number = json_integer(json);
  return number ? std::to_string(*number) : std::string();
}

// Reads a COCO file, whose `top` has "images" and "annotations", into `list.found.of_images`.
void read_coco(const object& top, OutlineList& list);
// Reads a file of the VGG Image Annotator into `list.found.of_images`; false if `top` is not one.
bool read_via(const object& top, OutlineList& list);

}  // namespace frag::json_parts
