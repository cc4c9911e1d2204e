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
  std::int64_t x = 0, y = 0;  // in pixels of the image's file
  std::uint32_t predicted = 0;
  // Only in a study: the folder of the image's result, its key, and the point's index in the image.
  std::string result{}, key{};
  std::uint64_t draw = 0;
};

struct PointRecord {
  std::vector<std::string> classes;
  std::uint64_t seed = 1, images = 0;
  std::vector<double> shares{};         // each class's area fraction in all maps together
  std::vector<DrawnPoint> points{};     // the table numbers them from 1
  std::vector<std::string> left_out{};  // classes that do not count in the corrected shares
  double square_micrometres = 0;        // of all images; 0: unknown

  // Whether the count is a study's. It then has no `shares`, and its table and page name no image.
  bool is_of_study() const { return !points.empty() && !points.front().key.empty(); }
};

// The files next to a table: "points.csv" has "points.answers.json" and "points.html".
std::filesystem::path record_of_table(const std::filesystem::path& table);
std::filesystem::path page_of_table(const std::filesystem::path& table);

Json to_json(const PointRecord& record);
// Reads what to_json() wrote. The message of Errc::bad_input begins with `what`.
PointRecord point_record_from_json(const Json& json, const std::string& what);
// Reads the record next to `table`. Errc::not_found if it is missing, Errc::bad_input if damaged.
PointRecord read_point_record(const std::filesystem::path& table);

}  // namespace frag::trainer
