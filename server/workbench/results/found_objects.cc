// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/results/found_objects.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include "libfrag/base/csv_cell.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "libfrag/image/objects/object_map.h"
#include "libfrag/labels/tables/table_file.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

bool is_measurement(const std::string& title) {
  constexpr std::array kOthers{"image", "group", "object",       "class",
                               "x",     "y",     "touches_edge", "weight"};
  return !std::ranges::contains(kOthers, title);
}

}  // namespace

double value_of_object(const std::string& cell) {
  constexpr double kInfinite = 1e308;
  return cell == "inf" ? kInfinite : parse_number(cell).value_or(NAN);
}

Json column_of_objects(const Project& project, int result, const std::string& column) {
  constexpr std::size_t kOfImage = 0, kOfNumber = 2;
  const fs::path file = project.work() / result_folder(project, result) / kObjectTable;
  if (!fs::exists(file)) throw http::HttpError(404, "this result has no objects");
  std::vector<std::string> titles = first_csv_row({FileReader(file).first(std::size_t{1} << 16)});
  const auto at = static_cast<std::size_t>(std::ranges::find(titles, column) - titles.begin());
  std::erase_if(titles, [](const std::string& title) { return !is_measurement(title); });
  std::map<std::string, std::vector<double>> images;
  if (!column.empty()) {
    if (!std::ranges::contains(titles, column))
      throw http::HttpError(404, is_none_of(column, titles));
    read_csv(read_file(file, kMaxTableBytes), kObjectTable, [&](const CsvRow& row) {
      const std::optional number = parse_integer(row.fields[kOfNumber]);
      if (!number || *number < 1 || *number > INT32_MAX) return;  // the header
      std::vector<double>& values = images[std::string(plain_cell(row.fields[kOfImage]))];
      values.resize(std::max(values.size(), static_cast<std::size_t>(*number)), NAN);
      values[static_cast<std::size_t>(*number - 1)] = value_of_object(row.fields[at]);
    });
  }
  return {{"columns", titles}, {"images", images}};
}

void overlay_map(const Project& project, int result, const std::string& image, const Box& box,
                 Image& thumbnail) {
  const fs::path folder = project.work() / result_folder(project, result) / kKeptForStudies;
  if (!fs::exists(folder / "result.json")) return;
  const Json record = read_json(folder / "result.json");
  const Json& rows = record.at("images");
  const auto row = std::ranges::find_if(
      rows, [&](const Json& one) { return one.at("image") == image && one.contains("key"); });
  if (row == rows.end()) return;
  const fs::path stem = below(folder / "measured", row->at("key").get<std::string>());
  if (!fs::exists(stem.string() + ".mask")) return;
  const auto width = row->at("width").get<std::int64_t>();
  const auto height = row->at("height").get<std::int64_t>();
  const LabelImage map = LabelImage::from_bytes(read_file(stem.string() + ".mask"), width, height);

  // The map at the scale of the thumbnail, and where it begins there.
  const auto [left, top, across, down] = row->at("place").get<std::array<double, 4>>();
  const double scale = static_cast<double>(thumbnail.width()) / static_cast<double>(box.width);
  const auto scaled = [scale](double pixels) { return std::llround(pixels * scale); };
  const std::int64_t columns = std::max(1LL, scaled(static_cast<double>(width) * across));
  const std::int64_t lines = std::max(1LL, scaled(static_cast<double>(height) * down));
  const std::int64_t x0 = scaled(left - static_cast<double>(box.x));
  const std::int64_t y0 = scaled(top - static_cast<double>(box.y));
  Image codes = map.resized(columns, lines);
  const bool has_objects = fs::exists(stem.string() + ".objects");
  if (has_objects) {
    ObjectMap all = ObjectMap::from_bytes(read_file(stem.string() + ".objects"), width, height);
    all.classify(map);
    const ObjectMap small = all.resized(columns, lines);
    codes = small.outlines_in({0, 0, columns, lines},
                              [&](std::size_t i) { return small.objects()[i].class_number; });
  }
  const auto colours = record.at("colours").get<std::vector<std::array<double, 3>>>();
  const double opacity = has_objects ? 1 : 0.35;
  for (auto y = std::max<std::int64_t>(0, y0); y < std::min(thumbnail.height(), y0 + lines); ++y) {
    for (auto x = std::max<std::int64_t>(0, x0); x < std::min(thumbnail.width(), x0 + columns);
         ++x) {
      const std::uint8_t code = codes.row(y - y0)[x - x0];
      if (code >= colours.size()) continue;
      for (std::uint8_t* to = thumbnail.row(y) + 3 * x; const double part : colours[code]) {
        *to = static_cast<std::uint8_t>(std::lerp(*to, part, opacity));
        ++to;
      }
    }
  }
}

}  // namespace frag::workbench
