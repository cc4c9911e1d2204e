// SPDX-License-Identifier: Apache-2.0
//
// The random points of a count, with what the model said. It is a file of its own, so that the
// person who names the points does not see those answers. Values and pure functions.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

struct DrawnPoint {
  std::string image;
  std::int64_t x = 0, y = 0;  // pixels of its file
  std::uint32_t predicted = 0;
};

struct PointRecord {
  std::vector<std::string> classes;
  std::uint64_t seed = 1, images = 0;
  std::vector<double> shares{};         // in the maps of all images together
  std::vector<DrawnPoint> points{};     // their numbers count from 1
  std::vector<std::string> left_out{};  // classes that do not count in the corrected shares
  double square_micrometres = 0;        // of all images; 0: unknown
};

// Next to the table: "points.csv" has "points.answers.json" and "points.html".
std::filesystem::path record_of_table(const std::filesystem::path& table);
std::filesystem::path page_of_table(const std::filesystem::path& table);

Json to_json(const PointRecord& record);
// Errc::bad_input begins with `what`.
PointRecord point_record_from_json(const Json& json, const std::string& what);

}  // namespace frag::trainer
