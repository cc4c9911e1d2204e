// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/watershed.h"

#include <opencv2/imgproc.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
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

  // Those of objects; equal ones row by row.
  std::vector<std::uint32_t> from_the_top() {
    const std::span heights(heights_, relief_.total());
    highest_ = std::ranges::max(heights);
    std::vector<std::uint32_t> starts(highest_ + 1U);
    for (const std::uint16_t height : heights) {
      if (height > 0) ++starts[highest_ - height + 1U];
    }
    std::partial_sum(starts.begin(), starts.end(), starts.begin());
    std::vector<std::uint32_t> order(starts.back());
    for (std::uint32_t pixel = 0; pixel < heights.size(); ++pixel) {
      if (heights[pixel] > 0) order[starts[highest_ - heights[pixel]]++] = pixel;
    }
    return order;
  }

  // As the water falls, islands appear and join. The root of each is its highest pixel.
  void find_summits() {
    std::vector<std::uint32_t> parents(relief_.total());
    const auto root_of = [&parents](std::uint32_t pixel) {
      while (parents[pixel] != pixel) pixel = parents[pixel] = parents[parents[pixel]];
      return pixel;
    };
    const std::vector<std::uint32_t> order = from_the_top();
    for (const std::uint32_t pixel : order) {
      std::uint32_t higher = parents[pixel] = pixel;
      for (const std::uint32_t neighbour : with_corners(pixel)) {
        std::uint32_t lower = parents[neighbour] == 0 ? higher : root_of(neighbour);
        if (lower == higher) continue;
        if (std::pair(heights_[lower], higher) > std::pair(heights_[higher], lower))
          std::swap(lower, higher);
        if (heights_[lower] >= std::max(least_, heights_[pixel] + prominence_))
          summits_.push_back(lower);
        parents[lower] = higher;
      }
    }
    for (const std::uint32_t pixel : order) {
      if (parents[pixel] == pixel && heights_[pixel] >= least_) summits_.push_back(pixel);
    }
    std::ranges::sort(summits_);
  }

  // Each level is a queue, so that two objects share a plateau evenly.
  void flood() {
    owners_.resize(relief_.total());
    std::vector<std::vector<std::uint32_t>> queues(highest_ + 1U);
    std::uint32_t owner = 0;
    for (const std::uint32_t summit : summits_) {
      owners_[summit] = ++owner;
      queues[heights_[summit]].push_back(summit);
    }
    for (std::uint16_t level = highest_; level > 0; queues[level--] = {}) {
      for (std::size_t i = 0; i < queues[level].size(); ++i) {
        const std::uint32_t pixel = queues[level][i];
        for (const std::uint32_t neighbour : neighbours_of(pixel)) {
          if (heights_[neighbour] == 0 || owners_[neighbour] != 0) continue;
          owners_[neighbour] = owners_[pixel];
          queues[std::min(level, heights_[neighbour])].push_back(neighbour);
        }
      }
    }
  }

  const cv::Mat relief_;
  const std::uint16_t* const heights_ = relief_.ptr<std::uint16_t>();
  const int least_, prominence_;
  std::uint16_t highest_ = 0;
  std::vector<std::uint32_t> summits_, owners_;
};

class SquareSeparator {
 public:
  SquareSeparator(const LabelImage& map, const Separation& how) : map_(map), how_(how) {}

  void add(const Box& square) {
    if (!map_.may_have(square, how_.classes)) return;
    std::int64_t margin = how_.first_margin;
    while (!try_margin(square, margin)) margin = std::min(2 * margin, how_.last_margin);
  }

  SeparatedObjects finish() && {
    ObjectMap objects(map_.width(), map_.height(), std::move(runs_), ObjectMap::Numbers::by_rows);
    objects.erase_if(
        [this](const MapObject& one) { return static_cast<double>(one.area) < how_.least_area; },
        ObjectMap::Numbers::by_rows);
    objects.classify(map_);
    return {std::move(objects), std::move(cut_)};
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
    for (ObjectRun run : runs) {
      run.object += keys_;
      runs_.push_back(run);
    }
    keys_ += static_cast<std::uint32_t>(summits.size());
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
  SquareSeparator separator(map, how);
  for (const Box& square : squares_of(map.width(), map.height(), how.edge)) separator.add(square);
  return std::move(separator).finish();
}

}  // namespace frag
