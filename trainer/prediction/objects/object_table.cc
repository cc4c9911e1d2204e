// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/objects/object_table.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/data/part_result.h"
#include "trainer/evaluation/metrics/region_sizes.h"

namespace frag::trainer {
namespace {

constexpr std::array kColumnsOfChannel{"mean_", "sum_", "ring_", "ratio_", "saturated_"};
constexpr std::size_t kNumbersOfShape = 12, kNumbersOfLevels = 3;

// Calls `visit` for all members, in the order in which they are stored.
void for_each_number(auto& table, const auto& visit) {
  for (auto& one : table.shapes.regions) {
    std::apply([&](auto&... members) { (visit(members), ...); },
               std::tie(one.object, one.number, one.area, one.x, one.y, one.largest_diameter,
                        one.corner_diameter, one.aspect_ratio, one.convexity, one.touches_edge,
                        one.spans, one.weight));
  }
  for (auto& one : table.levels) {
    for (auto* member : {&one.sum, &one.ring, &one.saturated}) visit(*member);
  }
}

void remark_on_saturation(const ObjectTable& table, std::vector<PictureRemark>& remarks) {
  for (std::size_t c = 0; c < table.channels.size(); ++c) {
    bool is_saturated = false;
    for (std::size_t i = c; i < table.levels.size(); i += table.channels.size())
      is_saturated = is_saturated || table.levels[i].saturated > 0;
    if (!is_saturated) continue;
    const std::string& name = table.channels[c];
    remarks.push_back({{"saturated", "the channel " + name +
                                         " is saturated in some objects, so their levels are too "
                                         "low; the column saturated_" +
                                         name + " shows which"}});
  }
}

std::optional<FileLevels> levels_to_measure(const Picture& picture,
                                            std::vector<PictureRemark>& remarks) try {
  if (!picture.levels)
    throw Error(Errc::bad_input, "a dataset has only prepared ones; give its files");
  return picture.levels();
} catch (const Error& error) {
  if (error.code() != Errc::bad_input) throw;
  remarks.push_back(
      {{"unmeasured_levels", std::string("its levels are not measured, because ") + error.what()},
       true});
  return std::nullopt;
}

// Takes the shapes and levels of `whole` for the objects that others cover in part. Their classes
// and rings stay, because a ring must end at the neighbours, which `whole` lacks.
void replace_rows(ObjectTable& table, const ObjectTable& whole) {
  std::vector<ConnectedRegion>& rows = table.shapes.regions;
  auto levels = whole.levels.begin();
  for (ConnectedRegion one : whole.shapes.regions) {
    const auto own = std::exchange(levels, levels + std::ssize(table.channels));
    const auto row = std::ranges::lower_bound(rows, one.object, {}, &ConnectedRegion::object);
    if (row == rows.end() || row->object != one.object) continue;
    one.number = row->number;
    *row = one;
    const auto shown = table.levels.begin() + (row - rows.begin()) * std::ssize(table.channels);
    std::transform(own, levels, shown, shown,
                   [](const ObjectLevels& all, const ObjectLevels& part) {
                     return ObjectLevels{all.sum, part.ring, all.saturated};
                   });
  }
}

}  // namespace

void ObjectTable::erase_smaller(double least_area) {
  std::vector<ObjectLevels> kept;
  auto own = levels.begin();
  std::erase_if(shapes.regions, [&](const ConnectedRegion& one) {
    const auto first = std::exchange(own, own + std::ssize(channels));
    if (static_cast<double>(one.area) < least_area) return true;
    kept.insert(kept.end(), first, own);
    return false;
  });
  levels = std::move(kept);
}

std::string ObjectTable::bytes(bool with_lines) const {
  std::vector<double> numbers;
  for_each_number(*this, [&](auto member) { numbers.push_back(static_cast<double>(member)); });
  ComputedPart file{{{"objects", shapes.regions.size()},
                     {"channels", channels},
                     {"bits", bits},
                     {"lengths", with_lines ? Json(shapes.lengths) : Json()},
                     {"crossings", with_lines ? Json(shapes.crossings) : Json()}}};
  file.set("numbers", numbers);
  file.set("solidities", shapes.regions | std::views::transform(&ConnectedRegion::solidity) |
                             std::ranges::to<std::vector>());
  return write_part(file, {});
}

ObjectTable ObjectTable::from_bytes(std::string bytes, std::size_t classes) {
  const std::string what = "its table";
  const auto require = [&what](bool holds) {
    if (!holds) throw Error(Errc::bad_input, what + " has wrong numbers");
  };
  const ComputedPart file = read_part(std::move(bytes));
  const auto numbers = file.get<double>("numbers");
  const auto count = json_get<std::size_t>(file.head, "objects", what);
  const auto by_class = [&](const char* key) {
    const bool is_left_out = file.head.contains(key) && file.head[key].is_null();
    return is_left_out ? PerLabel<double>() : json_get<PerLabel<double>>(file.head, key, what);
  };
  ObjectTable table{{{}, by_class("lengths"), by_class("crossings")},
                    json_get<std::vector<std::string>>(file.head, "channels", what)};
  table.bits = json_get<int>(file.head, "bits", what);
  require(count <= numbers.size() &&
          count * (kNumbersOfShape + kNumbersOfLevels * table.channels.size()) == numbers.size());
  table.shapes.regions.resize(count);
  table.levels.resize(count * table.channels.size());
  auto next = numbers.begin();
  for_each_number(table, [&]<class Member>(Member& member) {
    if constexpr (std::is_integral_v<Member>)
      require(*next >= 0 && *next < std::ldexp(1.0, std::numeric_limits<Member>::digits));
    member = static_cast<Member>(*next++);
  });
  for (const ConnectedRegion& one : table.shapes.regions) require(one.number < classes);
  const auto solidities = file.get<double>("solidities");
  table.has_solidity = solidities.size() == count;
  for (std::size_t i = 0; table.has_solidity && i < count; ++i)
    table.shapes.regions[i].solidity = solidities[i];
  return table;
}

ObjectTable measure_objects(const Picture& picture, const LabelImage& map, const ObjectMap* objects,
                            std::span<const ObjectMap> covered, int ring,
                            std::vector<PictureRemark>& remarks) {
  std::optional<FileLevels> file = levels_to_measure(picture, remarks);
  const auto table_of = [&](const ObjectMap& measured) {
    ObjectTable table{measure_shapes(measured, map)};
    if (!file) return table;
    for (const std::string& name : file->names()) table.channels.push_back(printable(name));
    table.bits = file->bits();
    table.levels = measure_levels(
        measured, {[&](const Box& box) { return file->read(box); }, table.channels.size(),
                   file->recorded(), file->part(), picture.region.get(), ring, objects == nullptr});
    return table;
  };
  ObjectTable table = objects != nullptr ? table_of(*objects) : table_of(regions_of(map));
  for (const ObjectMap& layer : covered) replace_rows(table, table_of(layer));
  remark_on_saturation(table, remarks);
  return table;
}

ObjectColumns::ObjectColumns(bool in_micrometres) : in_micrometres_(in_micrometres) {
  const std::string unit = in_micrometres ? "um" : "px";
  titles_ = {"x",
             "y",
             "area_" + unit + "2",
             "equivalent_diameter_" + unit,
             "largest_diameter_" + unit,
             "feret_of_imagej_" + unit,
             "aspect_ratio",
             "solidity",
             "touches_edge",
             "weight"};
}

void ObjectColumns::add(const ObjectTable& table) {
  if (!table.levels.empty()) bits_.insert(table.bits);
  for (const std::string& name : table.channels) {
    if (std::ranges::contains(channels_, name)) continue;
    channels_.push_back(name);
    for (const char* kind : kColumnsOfChannel) titles_.push_back(kind + name);
  }
}

std::size_t ObjectColumns::saturation_of(std::size_t column) const {
  return column - (column - kOfShape) % kColumnsOfChannel.size() + kColumnsOfChannel.size() - 1;
}

std::vector<double> ObjectColumns::row_of(const ObjectTable& table, std::size_t row,
                                          const Footprint& place) const {
  const ConnectedRegion& one = table.shapes.regions[row];
  const double unit = in_micrometres_ ? place.micrometres_per_pixel : 1;
  const auto pixels = static_cast<double>(one.area);
  std::vector<double> values{place.x + one.x * place.pixel_width,
                             place.y + one.y * place.pixel_height,
                             pixels * unit * unit,
                             equivalent_diameter(pixels * unit * unit),
                             one.largest_diameter * unit,
                             one.corner_diameter * unit,
                             one.aspect_ratio,
                             one.solidity,
                             one.touches_edge ? 1.0 : 0.0,
                             one.weight};
  for (const std::string& name : channels_) {
    const auto c =
        static_cast<std::size_t>(std::ranges::find(table.channels, name) - table.channels.begin());
    const ObjectLevels own = c < table.channels.size()
                                 ? table.levels[row * table.channels.size() + c]
                                 : ObjectLevels{NAN, NAN, NAN};
    const double mean = own.sum / pixels;
    // A ring of 0 makes any level infinitely brighter, which a median or a threshold can take.
    values.insert(values.end(), {mean, own.sum * place.pixel_width * place.pixel_height, own.ring,
                                 mean / own.ring, own.saturated});
  }
  return values;
}

}  // namespace frag::trainer
