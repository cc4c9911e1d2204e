// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/object_levels.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <memory>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/image/equal_runs.h"

namespace frag {
namespace {

// For each pixel of a square, the nearest object within the reach of rings; of equally near pixels,
// the first in the order of rows counts. It finds the nearest within each row, and then among rows.
class NearestObjects {
 public:
  NearestObjects(const Box& square, int reach)
      : square_(square),
        reach_(reach),
        objects_(
            std::make_unique_for_overwrite<std::uint32_t[]>(place_of(0, square.height + reach))),
        distances_(place_of(0, square.height + reach), beyond()) {}

  // In the order of rows. It lies within the reach of the square.
  void add(const ObjectRun& run) {
    const std::int64_t begin = run.begin - square_.x, end = run.end - square_.x;
    const std::size_t row = place_of(0, run.y - square_.y);
    const std::int64_t last = std::min(end + reach_, square_.width);
    for (std::int64_t x = std::max<std::int64_t>(0, begin - reach_); x < last; ++x) {
      const std::int64_t across = std::max({std::int64_t{0}, begin - x, x + 1 - end});
      if (across * across >= distances_[row + x]) continue;
      distances_[row + x] = static_cast<std::int16_t>(across * across);
      objects_[row + x] = run.object;
    }
  }

  // Calls visit(begin, end, y, object, is_inside) for runs of the pixels of objects and rings, from
  // the corner.
  template <class Visit>
  void for_each(const Visit& visit) const {
    std::vector<std::int16_t> nearest;
    for (std::int64_t y = 0; y < square_.height; ++y) {
      nearest.assign(square_.width, beyond());
      for (int down = -reach_; down <= reach_; ++down) {
        const std::int16_t* own = &distances_[place_of(0, y + down)];
        for (std::int16_t& least : nearest)
          least = std::min(least, static_cast<std::int16_t>(*own++ + down * down));
      }
      for (std::int64_t x = 0, end = 0; x < square_.width; x = end) {
        const int distance = nearest[x];
        end = end_of_equals(nearest.data(), x, square_.width);
        if (distance == 0) {
          const std::uint32_t* objects = &objects_[place_of(0, y)];
          end = end_of_equals(objects, x, end);
          visit(x, end, y, objects[x], true);
        } else if (distance > kGapOfRing * kGapOfRing && distance < beyond()) {
          for (; x < end; ++x) visit(x, x + 1, y, object_at(x, y, distance), false);
        }
      }
    }
  }

 private:
  std::int16_t beyond() const { return static_cast<std::int16_t>(reach_ * reach_ + 1); }
  // There are rows within the reach above and below the square.
  std::size_t place_of(std::int64_t x, std::int64_t y) const {
    return static_cast<std::size_t>((y + reach_) * square_.width + x);
  }

  std::uint32_t object_at(std::int64_t x, std::int64_t y, int distance) const {
    int down = -reach_;
    while (distances_[place_of(x, y + down)] + down * down != distance) ++down;
    return objects_[place_of(x, y + down)];
  }

  const Box square_;
  const int reach_;
  // The nearest in the same row; it is set only if its squared distance is less than beyond().
  const std::unique_ptr<std::uint32_t[]> objects_;  // NOLINT(*-avoid-c-arrays)
  std::vector<std::int16_t> distances_;
};

// Finds out whether the highest level of a channel is one at which the camera has clipped.
class ClippingTest {
 public:
  void add(double level, bool is_inside) {
    ++pixels_;
    changes_ += level != std::exchange(last_, level) ? 1 : 0;
    if (!is_inside || !(level >= next_.level)) return;
    if (level > top_.level) next_ = std::exchange(top_, {level});
    if (level < top_.level && level > next_.level) next_ = {level};
    ++(level == top_.level ? top_ : next_).pixels;
  }

  // NaN if it has not. Some cameras shift their 12 or 14 bits to the top.
  double limit(int bits) const {
    constexpr std::array<double, 7> kOfDeepCameras{1023, 4095, 16383, 32767, 65520, 65532, 65535};
    constexpr double kLeastPlateau = 8, kTimesTheNext = 4;
    const bool is_usual =
        bits == 8 ? top_.level == UINT8_MAX : std::ranges::contains(kOfDeepCameras, top_.level);
    const double below = static_cast<double>(pixels_) - top_.pixels;
    const bool has_noise = below > 0 && 2 * static_cast<double>(changes_) > below;
    const bool is_plateau = top_.pixels >= std::max(kLeastPlateau, kTimesTheNext * next_.pixels);
    return is_usual || (has_noise && is_plateau) ? top_.level : NAN;
  }

 private:
  struct Tally {
    double level = -HUGE_VAL, pixels = 0;
  };
  Tally top_, next_;  // the two highest levels within objects
  std::int64_t pixels_ = 0, changes_ = 0;
  double last_ = 0;
};

class LevelSums {
 public:
  LevelSums(const ObjectMap& objects, const LevelSource& source)
      : objects_(objects),
        source_(source),
        sums_(objects.objects().size() * source.channels),
        rings_(objects.objects().size()),
        clipping_(source.channels) {}

  void add(const Box& square) {
    const int reach = kGapOfRing + source_.ring;
    std::map<std::uint8_t, std::vector<ObjectRun>> layers;
    objects_.for_each_run(widened(square, reach), [&](const ObjectRun& run) {
      layers[source_.by_class ? objects_.objects()[run.object].class_number : 0].push_back(run);
    });
    if (layers.empty()) return;
    const LevelBlock levels = source_.read(square);
    const Image outside = source_.region != nullptr ? source_.region->part(square) : Image();
    bits_ = levels.bits;
    for (const auto& [layer, runs] : layers) {
      NearestObjects nearest(square, reach);
      for (const ObjectRun& run : runs) nearest.add(run);
      nearest.for_each([&](std::int64_t begin, std::int64_t end, std::int64_t y,
                           std::uint32_t object, bool is_inside) {
        if (!is_inside && !outside.empty() && outside.row(y)[begin] != 0) return;
        add_pixels(levels.at(begin, y).data(), end - begin, levels.channels, object, is_inside);
      });
    }
  }

  std::vector<ObjectLevels> finish() const {
    std::vector<ObjectLevels> all;
    all.reserve(sums_.size());
    for (const Sums& one : sums_) {
      const std::size_t object = all.size() / source_.channels;
      const std::size_t channel = all.size() % source_.channels;
      const bool is_full =
          channel < source_.recorded && one.highest == clipping_[channel].limit(bits_);
      all.push_back(
          {one.inside, one.ring / rings_[object],
           is_full ? one.at_highest / static_cast<double>(objects_.objects()[object].area) : 0});
    }
    return all;
  }

 private:
  struct Sums {
    double inside = 0, ring = 0, highest = -HUGE_VAL, at_highest = 0;
  };

  // The levels of one pixel lie `step` after those of the last.
  void add_pixels(const double* levels, std::int64_t count, std::size_t step, std::uint32_t object,
                  bool is_inside) {
    rings_[object] += is_inside ? 0 : static_cast<double>(count);
    for (std::size_t c = 0; c < source_.channels; ++c) {
      Sums one = sums_[object * source_.channels + c];  // copies, which stay in registers
      ClippingTest clipping = clipping_[c];
      for (std::int64_t i = 0; i < count; ++i) {
        const double level = levels[i * step + c];
        clipping.add(level, is_inside);
        if (!is_inside) {
          one.ring += level;
          continue;
        }
        one.inside += level;
        if (!(level >= one.highest)) continue;
        one.at_highest = level > one.highest ? 1 : one.at_highest + 1;
        one.highest = level;
      }
      sums_[object * source_.channels + c] = one;
      clipping_[c] = clipping;
    }
  }

  const ObjectMap& objects_;
  const LevelSource& source_;
  std::vector<Sums> sums_;
  std::vector<double> rings_;           // their pixels
  std::vector<ClippingTest> clipping_;  // by channel
  int bits_ = 8;
};

}  // namespace

std::vector<ObjectLevels> measure_levels(const ObjectMap& objects, const LevelSource& source) {
  LevelSums sums(objects, source);
  const Box all{0, 0, objects.width(), objects.height()};
  for (Box part = source.part; part.y < all.height; part.y += part.height) {
    for (part.x = 0; part.x < all.width; part.x += part.width) {
      throw_if_stopped();
      sums.add(common_part(part, all));
    }
  }
  return sums.finish();
}

}  // namespace frag
