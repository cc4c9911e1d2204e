// SPDX-License-Identifier: Apache-2.0
//
// The random points of a count, with what the model said. It is a file of its own, so that the
// person who names the points does not see those answers.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

inline constexpr std::uint64_t kMostPointBytes = std::uint64_t{64} << 20;

struct DrawnPoint {
  std::string image;
  std::int64_t x = 0, y = 0;  // pixels of its file
  std::uint32_t predicted = 0;
  // Only in a study: the folder of its image's result, that image's key, and its place among the
  // points of that image.
  std::string result{}, key{};
  std::uint64_t draw = 0;
};

struct PointRecord {
  std::vector<std::string> classes;
  std::uint64_t seed = 1, images = 0;
  std::vector<double> shares{};         // in the maps of all images together
  std::vector<DrawnPoint> points{};     // their numbers count from 1
  std::vector<std::string> left_out{};  // classes that do not count in the corrected shares
  double square_micrometres = 0;        // of all images; 0: unknown

  // Such a count is blind: neither its table nor its page names an image. It has no `shares`.
  bool is_of_study() const { return !points.empty() && !points.front().key.empty(); }
};

// Next to the table: "points.csv" has "points.answers.json" and "points.html".
std::filesystem::path record_of_table(const std::filesystem::path& table);
std::filesystem::path page_of_table(const std::filesystem::path& table);

Json to_json(const PointRecord& record);
// Errc::bad_input begins with `what`.
PointRecord point_record_from_json(const Json& json, const std::string& what);
// The one next to a table. Errc::not_found, Errc::bad_input.
PointRecord read_point_record(const std::filesystem::path& table);

}  // namespace frag::trainer
