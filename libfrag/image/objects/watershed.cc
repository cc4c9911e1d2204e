// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/watershed.h"

#include <opencv2/imgproc.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/image/mat.h"

namespace frag {
namespace {

constexpr double kLevelsOfDistance = 16;  // per pixel
constexpr double kSigmaOfDistance = 1;

// The heights in a window of the map, from 1 on. All other pixels and a frame around it have 0.
cv::Mat relief_of(const LabelImage& map, const Separation& how, const Box& window) {
  cv::Mat of_object(1, UINT8_MAX + 1, CV_8U), is_object, heights;
  std::ranges::copy(how.classes, of_object.ptr());
  const Image classes = map.part(window);
  cv::LUT(as_mat(classes), of_object, is_object);
  if (how.depths != nullptr) {
    const Image depths = how.depths->part(window);
    as_mat(depths).convertTo(heights, CV_16U, 1, 1);
  } else {
    cv::Mat distances;  // as the edge of the image, that of a region is no border of an object
    cv::distanceTransform(is_object | (as_mat(classes) == kUnlabelled), distances, cv::DIST_L2,
                          cv::DIST_MASK_PRECISE);
    cv::GaussianBlur(cv::min(distances, UINT16_MAX), distances, {}, kSigmaOfDistance);
    distances.convertTo(heights, CV_16U, kLevelsOfDistance, 1);
  }
  cv::Mat framed = cv::Mat::zeros(heights.rows + 2, heights.cols + 2, CV_16U);
  heights.copyTo(framed({1, 1, heights.cols, heights.rows}), is_object);
  return framed;
}

// Pixels are known by their places in the relief.
class Watershed {
 public:
  Watershed(cv::Mat relief, const Separation& how)
      : relief_(std::move(relief)),
        least_(1 + levels_of(how.least_height, how)),
        prominence_(std::max(1, levels_of(how.prominence, how))) {
    find_summits();
    flood();
  }

  const std::vector<std::uint32_t>& summits() const { return summits_; }
  // For each pixel of a row of the window: 0, or one more than the place in summits().
  std::span<std::uint32_t> row(std::int64_t y) {
    return {owners_.data() + (y + 1) * relief_.cols + 1,
            static_cast<std::size_t>(relief_.cols - 2)};
  }
  Box pixel_at(std::uint32_t place, const Box& window) const {
    const std::int64_t columns = relief_.cols;
    return {window.x + place % columns - 1, window.y + place / columns - 1, 1, 1};
  }

 private:
  static int levels_of(double height, const Separation& how) {
    return cvRound(height * (how.depths != nullptr ? kFullDepth : kLevelsOfDistance));
  }

  std::array<std::uint32_t, 4> neighbours_of(std::uint32_t pixel) const {
    const auto columns = static_cast<std::uint32_t>(relief_.cols);
    return {pixel - columns, pixel - 1, pixel + 1, pixel + columns};
  }

  // A narrow ridge may run diagonally, and would else fall apart into summits. A corner alone joins
  // nothing, since no flood could pass it; `pixel` itself stands for such a neighbour.
  std::array<std::uint32_t, 8> with_corners(std::uint32_t pixel) const {
    const auto [up, left, right, down] = neighbours_of(pixel);
    const auto corner = [&](std::uint32_t one, std::uint32_t other) {
      return heights_[one] > 0 || heights_[other] > 0 ? one + other - pixel : pixel;
    };
    return {up,
            left,
            right,
            down,
            corner(up, left),
            corner(up, right),
            corner(down, left),
            corner(down, right)};
  }

  // Of equal heights, the first in the order of rows counts as the higher.
  bool is_above(std::uint32_t one, std::uint32_t other) const {
    return std::pair(heights_[one], other) > std::pair(heights_[other], one);
  }

  // The pixels that are high enough for a summit and above all their neighbours, from the highest.
  std::vector<std::uint32_t> find_peaks() const {
    std::vector<std::uint32_t> peaks;
    const auto columns = static_cast<std::uint32_t>(relief_.cols);
    std::vector<std::uint8_t> may_be(columns);
    for (std::uint32_t first = columns; first + columns < relief_.total(); first += columns) {
      const std::uint16_t *own = heights_ + first, *above = own - columns, *below = own + columns;
      std::uint8_t* const marks = may_be.data();
      for (std::size_t x = 0; x < columns; ++x)  // without branches, it becomes vector code
        marks[x] = (own[x] > std::max(above[x], (own - 1)[x]) ? 1 : 0) &
                   (own[x] >= std::max(below[x], own[x + 1]) ? 1 : 0);
      for (std::uint32_t x = 0; x < columns; ++x) {
        if (marks[x] != 0 && own[x] >= least_) peaks.push_back(first + x);
      }
    }
    std::ranges::sort(peaks, std::bind_front(&Watershed::is_above, this));
    return peaks;
  }

  // A peak is a summit if no higher pixel can be reached without descending by the prominence.
  // Whatever an earlier search has seen leads to a higher peak, so no pixel is searched twice.
  void find_summits() {
    std::uint32_t search = 0;  // owners_ has the search that saw each pixel
    std::vector<std::uint32_t> seen;
    for (const std::uint32_t peak : find_peaks()) {
      const int lowest = std::max(1, heights_[peak] - prominence_ + 1);
      const std::size_t first = seen.size();
      bool is_summit = owners_[peak] == 0;
      if (is_summit) owners_[seen.emplace_back(peak)] = ++search;
      for (std::size_t i = first; is_summit && i < seen.size(); ++i) {
        for (const std::uint32_t neighbour : with_corners(seen[i])) {
          if (heights_[neighbour] < lowest || owners_[neighbour] == search) continue;
          is_summit = owners_[neighbour] == 0 && is_above(peak, neighbour);
          if (!is_summit) break;
          owners_[seen.emplace_back(neighbour)] = search;
        }
      }
      if (is_summit) summits_.push_back(peak);
    }
    for (const std::uint32_t pixel : seen) owners_[pixel] = 0;
    std::ranges::sort(summits_);
  }

  // Each level is a queue, so that two objects share a plateau evenly.
  void flood() {
    constexpr std::size_t kAhead = 12;
    std::uint16_t highest = 0;
    for (const std::uint32_t summit : summits_) highest = std::max(highest, heights_[summit]);
    std::vector<std::vector<std::uint32_t>> queues(highest + 1U);
    // A pixel that has been reached loses its height, so one look tells whether it is open.
    const auto reach = [&](std::uint32_t pixel, std::uint32_t owner, std::uint16_t level) {
      owners_[pixel] = owner;
      queues[std::min(level, std::exchange(heights_[pixel], 0))].push_back(pixel);
    };
    for (std::uint32_t owner = 0; const std::uint32_t summit : summits_)
      reach(summit, ++owner, highest);
    for (std::uint16_t level = highest; level > 0; queues[level--] = std::vector<std::uint32_t>()) {
      const std::vector<std::uint32_t>& queue = queues[level];
      for (std::size_t i = 0; i < queue.size(); ++i) {
        if (i + kAhead < queue.size()) prefetch_around(queue[i + kAhead]);
        const std::uint32_t pixel = queue[i], owner = owners_[pixel];
        for (const std::uint32_t neighbour : neighbours_of(pixel)) {
          if (heights_[neighbour] != 0) reach(neighbour, owner, level);
        }
      }
    }
  }

  // Each level visits all objects, which do not fit the cache together.
  void prefetch_around(std::uint32_t pixel) const {
    for (const int step : {-relief_.cols, 0, relief_.cols}) {
      __builtin_prefetch(heights_ + pixel + step);
      __builtin_prefetch(owners_.data() + pixel + step);
    }
  }

  cv::Mat relief_;
  std::uint16_t* const heights_ = relief_.ptr<std::uint16_t>();
  const int least_, prominence_;
  std::vector<std::uint32_t> summits_, owners_ = std::vector<std::uint32_t>(relief_.total());
};

// Finds the objects that one square owns.
class SquareSeparator {
 public:
  SquareSeparator(const LabelImage& map, const Separation& how) : map_(map), how_(how) {}

  void separate(const Box& square) {
    if (!map_.may_have(square, how_.classes)) return;
    std::int64_t margin = how_.first_margin;
    while (!try_margin(square, margin)) margin = std::min(2 * margin, how_.last_margin);
  }

  // The keys of its objects follow the `keys` that `runs` has already.
  void move_to(std::vector<ObjectRun>& runs, std::uint32_t& keys, std::vector<Box>& cut) {
    for (ObjectRun& run : runs_) run.object += keys;
    const auto added = runs.insert_range(runs.end(), std::exchange(runs_, {}));
    // Both are in the order of rows, and merging them is quicker than sorting all at the end.
    if (added != runs.end())
      std::ranges::inplace_merge(
          std::ranges::lower_bound(runs.begin(), added, added->y, {}, &ObjectRun::y), added,
          runs.end(), {}, [](const ObjectRun& run) { return std::pair(run.y, run.begin); });
    keys += keys_;
    cut.append_range(cut_);
  }

 private:
  bool try_margin(const Box& square, std::int64_t margin) {
    throw_if_stopped();
    const Box window = common_part(widened(square, margin), {0, 0, map_.width(), map_.height()});
    Watershed basins(relief_of(map_, how_, window), how_);
    const std::vector<std::uint32_t>& summits = basins.summits();
    const auto is_owned = [&](const ObjectRun& run) {
      const Box summit = basins.pixel_at(summits[run.object - 1], window);
      return box_around(square, summit) == square;
    };
    std::vector<ObjectRun> runs;
    for (std::int64_t y = 0; y < window.height; ++y)
      add_object_runs(basins.row(y), window.x, window.y + y, runs);
    // Not only its own: an object that leaves the window may seem to have its summit outside.
    std::vector<bool> is_near(summits.size());
    for (const ObjectRun& run : runs) {
      if (run.y >= square.y && run.y < square.y + square.height && run.end > square.x &&
          run.begin < square.x + square.width)
        is_near[run.object - 1] = true;
    }
    for (const ObjectRun& run : runs) {
      if (!is_near[run.object - 1] || !leaves(run, window)) continue;
      if (margin < how_.last_margin) return false;
      is_near[run.object - 1] = false;
      cut_.push_back(basins.pixel_at(summits[run.object - 1], window));
    }
    std::erase_if(runs, std::not_fn(is_owned));
    runs_ = std::move(runs);
    keys_ = static_cast<std::uint32_t>(summits.size());
    return true;
  }

  // Whether the map has a pixel next to it that the window lacks.
  bool leaves(const ObjectRun& run, const Box& window) const {
    const Box around = common_part(widened({run.begin, run.y, run.end - run.begin, 1}, 1),
                                   {0, 0, map_.width(), map_.height()});
    return box_around(window, around) != window;
  }

  const LabelImage& map_;
  const Separation& how_;
  std::vector<ObjectRun> runs_;
  std::uint32_t keys_ = 0;
  std::vector<Box> cut_;
};

}  // namespace

SeparatedObjects separate_objects(const LabelImage& map, const Separation& how) {
  const std::vector<Box> squares = squares_of(map.width(), map.height(), how.edge);
  std::vector separators(squares.size(), SquareSeparator(map, how));
  how.for_each(squares.size(), [&](std::size_t i) { separators[i].separate(squares[i]); });
  std::vector<ObjectRun> runs;
  std::vector<Box> cut;
  for (std::uint32_t keys = 0; SquareSeparator & one : separators) one.move_to(runs, keys, cut);
  ObjectMap objects(map.width(), map.height(), std::move(runs), ObjectMap::Numbers::by_rows);
  objects.erase_if(
      [&how](const MapObject& one) { return static_cast<double>(one.area) < how.least_area; },
      ObjectMap::Numbers::by_rows);
  objects.classify(map);
  return {std::move(objects), std::move(cut)};
}

}  // namespace frag
