// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/item_map.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/export/fragment_table.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

// "LEFT,TOP,WIDTH,HEIGHT": the upright box around a fragment, in the pixels of its page.
std::string box_text(const Catalog& catalog, FragmentId id, const Footprint& footprint) {
  const auto corners = place_of(catalog, catalog.locate(id)).corners;
  const auto [left, right] = std::ranges::minmax(corners, {}, &SourcePoint::x);
  const auto [top, bottom] = std::ranges::minmax(corners, {}, &SourcePoint::y);
  const auto text = [](double start, std::int64_t position, double pixel) {
    return std::to_string(
        std::llround(start + static_cast<double>(position) / double{kPositionUnit} * pixel));
  };
  return join({text(footprint.x, left.x, footprint.pixel_width),
               text(footprint.y, top.y, footprint.pixel_height),
               text(0, right.x - left.x, footprint.pixel_width),
               text(0, bottom.y - top.y, footprint.pixel_height)},
              ",");
}

}  // namespace

std::string map_csv(const Learned& learned, const Trial& trial, const DatasetFolder& dataset) {
  std::vector<std::string> header{"name", "x", "y", "source", "box"};
  for (const Column& column : trial.columns) header.push_back(column.name);
  std::string text = csv_line(header);
  std::map<std::uint32_t, Footprint> footprints;
  for (std::size_t i = 0; i < trial.sources.size(); ++i) {
    const std::uint32_t source = trial.sources[i];
    std::string box;
    if (learned.items.unit == Unit::fragment) {
      if (!footprints.contains(source))
        footprints[source] = dataset.open_source(source).footprint();
      box = box_text(dataset.catalog(), learned.items.all[i].fragment, footprints[source]);
    }
    std::vector<std::string> cells{item_name(trial, i), format_fixed(learned.map[2 * i], 4),
                                   format_fixed(learned.map[2 * i + 1], 4),
                                   std::string(dataset.catalog().sources().name(source)), box};
    for (const Column& column : trial.columns) cells.push_back(column.values[i]);
    text += csv_line(cells);
  }
  return text;
}

}  // namespace frag::trainer
