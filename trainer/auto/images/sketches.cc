// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/sketches.h"

#include <algorithm>
#include <set>

#include "libfrag/base/stop.h"
#include "libfrag/image/resize.h"
#include "libfrag/report/on_screen.h"
#include "trainer/evaluation/metrics/members.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kSketchesOfClass = 24;
constexpr auto kSketchPixels = static_cast<std::int64_t>(kSketchEdge);

Sketch sketch_of(const SourcePixels& pixels) {
  const Image rgb = on_screen(resize_area(pixels.whole(), kSketchPixels, kSketchPixels));
  Sketch sketch;
  for (std::int64_t y = 0; y < kSketchPixels; ++y) {
    for (std::int64_t x = 0; x < kSketchPixels; ++x) {
      const std::uint8_t* pixel = rgb.row(y) + 3 * x;
      sketch.push_back(static_cast<std::uint8_t>((pixel[0] + pixel[1] + pixel[2]) / 3));
    }
  }
  return sketch;
}

}  // namespace

std::vector<Sketch> sketch_items(const Trial& trial, const SourceStore& store) {
  if (trial.unit == "fragment") return {};
  std::vector<Sketch> sketches(trial.truth.size());
  for (const auto& [label, items] : members_of(trial.truth)) {
    std::set<std::uint32_t> groups;
    std::vector<std::uint32_t> separate;
    for (const std::uint32_t i : items) {
      const bool is_tiny = std::min(trial.widths[i], trial.heights[i]) < kSketchPixels / 2;
      if (!is_tiny && groups.insert(trial.groups[i]).second) separate.push_back(i);
    }
    const std::size_t count = std::min(separate.size(), kSketchesOfClass);
    for (std::size_t k = 0; k < count; ++k) {
      throw_if_stopped();
      const std::uint32_t item = separate[k * separate.size() / count];
      const SourcePixels pixels = store.open_source(trial.sources[item]);
      if (!pixels.by_region()) sketches[item] = sketch_of(pixels);
    }
  }
  return sketches;
}

}  // namespace frag::trainer
