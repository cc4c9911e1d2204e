// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/point_count/point_record.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace frag::trainer {

std::filesystem::path record_of_table(const std::filesystem::path& table) {
  return std::filesystem::path(table).replace_extension(".answers.json");
}

std::filesystem::path page_of_table(const std::filesystem::path& table) {
  return std::filesystem::path(table).replace_extension(".html");
}

Json to_json(const PointRecord& record) {
  Json json{{"classes", record.classes},
            {"seed", record.seed},
            {"images", record.images},
            {"shares", record.shares}};
  if (!record.left_out.empty()) json["left_out"] = record.left_out;
  if (record.square_micrometres > 0) json["um2"] = record.square_micrometres;
  for (const DrawnPoint& point : record.points) {
    json["points"].push_back(
        {{"image", point.image}, {"x", point.x}, {"y", point.y}, {"predicted", point.predicted}});
  }
  return json;
}

PointRecord point_record_from_json(const Json& json, const std::string& what) {
  PointRecord record{json_get<std::vector<std::string>>(json, "classes", what),
                     json_get<std::uint64_t>(json, "seed", what),
                     json_get<std::uint64_t>(json, "images", what),
                     json_get<std::vector<double>>(json, "shares", what)};
  for (const Json& point : json_get<Json>(json, "points", what)) {
    record.points.push_back({json_get<std::string>(point, "image", what),
                             json_get<std::int64_t>(point, "x", what),
                             json_get<std::int64_t>(point, "y", what),
                             json_get<std::uint32_t>(point, "predicted", what)});
  }
  record.left_out = json_get_or(json, "left_out", record.left_out, what);
  record.square_micrometres = json_get_or(json, "um2", 0.0, what);
  const std::vector<double>& shares = record.shares;
  constexpr double kRounding = 1e-6;
  if (shares.size() != record.classes.size() ||
      std::ranges::any_of(shares, [](double share) { return share < 0; }) ||
      std::abs(std::reduce(shares.begin(), shares.end()) - 1) > kRounding ||
      std::ranges::any_of(record.points,
                          [&](const DrawnPoint& one) { return one.predicted >= shares.size(); })) {
    throw Error(Errc::bad_input,
                what +
                    ": its classes, shares and points do not fit; the same predict --points "
                    "with another table writes it again");
  }
  return record;
}

}  // namespace frag::trainer
