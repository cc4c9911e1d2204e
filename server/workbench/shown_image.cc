// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/shown_image.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/error.h"
#include "libfrag/image/part.h"
#include "libfrag/image/resize.h"
#include "libfrag/report/on_screen.h"

namespace frag::workbench {
namespace {

constexpr std::int64_t kMostPixelsAtOnce = std::int64_t{1} << 25;
constexpr std::int64_t kLargestRead = 2048;  // edge, in a slide that has no pyramid

LabelledFile entry_for(const std::filesystem::path& path) {
  if (!std::filesystem::is_regular_file(path))
    throw Error(Errc::not_found, path.string() + " has been moved or removed");
  LabelledFile entry;
  entry.path = path;
  entry.name = path.filename().string();
  return entry;
}

Box within(const Box& box, std::int64_t width, std::int64_t height) {
  const std::int64_t x = std::clamp<std::int64_t>(box.x, 0, width - 1);
  const std::int64_t y = std::clamp<std::int64_t>(box.y, 0, height - 1);
  return {x, y, std::clamp<std::int64_t>(box.width, 1, width - x),
          std::clamp<std::int64_t>(box.height, 1, height - y)};
}

std::int64_t divided(std::int64_t pixels, double by) {
  return std::llround(static_cast<double>(pixels) / by);
}

}  // namespace

ShownImage::ShownImage(const std::filesystem::path& path, std::uint32_t page, const Recipe& recipe)
    : prepared_(prepare_file(entry_for(path), recipe, kNewestDecoder)),
      file_(ImageFile::from_path(prepared_.path)),
      page_(page),
      info_(file_.info(page, recipe.picked)),
      options_{.bits = info_.channels == 1 || !recipe.picked.empty() ? 16 : 8,
               .picked = recipe.picked} {
  if (!info_.by_region) whole_ = file_.read(page_, options_);
  if (info_.bits == 16) overview_ = read_small(std::nullopt, kTile);
}

bool ShownImage::can_be_seen_whole() const {
  const PageLevel& smallest = info_.levels.back();
  return !info_.by_region || smallest.width * smallest.height <= kMostPixelsAtOnce;
}

int ShownImage::most_halvings() const {
  const double edge = can_be_seen_whole() ? static_cast<double>(std::max(info_.width, info_.height))
                                          : kLargestRead * info_.levels.back().downsample;
  return std::max(0, static_cast<int>(std::ceil(std::log2(edge / kTile) - 0.01)));
}

Image ShownImage::read(const Box& box, std::int64_t width, std::int64_t height) const {
  if (!whole_.empty()) return resize_area(part_of(whole_, box), width, height);
  constexpr double kTolerance = 1.03;
  const double shrink = static_cast<double>(std::max(box.width, box.height)) /
                        static_cast<double>(std::max(width, height));
  ReadOptions options = options_;
  for (int level = 1; level < std::ssize(info_.levels); ++level) {
    if (info_.levels[level].downsample <= shrink * kTolerance) options.level = level;
  }
  const PageLevel& level = info_.levels[options.level];
  const double by = level.downsample;
  const Box part{divided(box.x, by), divided(box.y, by), divided(box.width, by),
                 divided(box.height, by)};
  return resize_area(file_.read_region(page_, options, within(part, level.width, level.height)),
                     width, height);
}

Image ShownImage::read_small(const std::optional<Box>& box, std::int64_t edge) const {
  Box shown = within(box.value_or(Box{0, 0, info_.width, info_.height}), info_.width, info_.height);
  if (!can_be_seen_whole()) {
    const std::int64_t most = kTile << most_halvings();
    const std::int64_t width = std::min(most, shown.width), height = std::min(most, shown.height);
    shown = {shown.x + (shown.width - width) / 2, shown.y + (shown.height - height) / 2, width,
             height};
  }
  const double by = std::max(
      1.0, static_cast<double>(std::max(shown.width, shown.height)) / static_cast<double>(edge));
  return read(shown, std::max<std::int64_t>(1, divided(shown.width, by)),
              std::max<std::int64_t>(1, divided(shown.height, by)));
}

Image ShownImage::tile(int halvings, std::int64_t column, std::int64_t row) const {
  const std::int64_t edge = kTile << std::clamp(halvings, 0, most_halvings());
  if (halvings < 0 || halvings > most_halvings() || column < 0 || row < 0 ||
      column > (info_.width - 1) / edge || row > (info_.height - 1) / edge) {
    throw Error(Errc::not_found, "the image has no such tile");
  }
  const Box box = within({column * edge, row * edge, edge, edge}, info_.width, info_.height);
  return on_screen(read(box, ((box.width - 1) >> halvings) + 1, ((box.height - 1) >> halvings) + 1),
                   overview_);
}

Image ShownImage::thumbnail(const std::optional<Box>& box, std::int64_t edge) const {
  return on_screen(read_small(box, edge), overview_);
}

std::shared_ptr<const ShownImage> ShownImages::open(const std::filesystem::path& path,
                                                    std::uint32_t page, const Recipe& recipe) {
  constexpr std::size_t kKept = 3;
  std::error_code absent;
  const auto changed = std::filesystem::last_write_time(path, absent).time_since_epoch().count();
  const std::string key = path.string() + "/" + Json{page, changed, recipe.picked}.dump();
  const std::lock_guard lock(mutex_);
  const auto found =
      std::ranges::find_if(newest_first_, [&](const auto& one) { return one.first == key; });
  if (found == newest_first_.end()) {
    newest_first_.emplace_front(key, std::make_shared<const ShownImage>(path, page, recipe));
    if (newest_first_.size() > kKept) newest_first_.pop_back();
  } else {
    newest_first_.splice(newest_first_.begin(), newest_first_, found);
  }
  return newest_first_.front().second;
}

}  // namespace frag::workbench
