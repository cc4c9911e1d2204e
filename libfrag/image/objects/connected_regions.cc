// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/connected_regions.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numbers>
#include <numeric>
#include <opencv2/imgproc.hpp>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "libfrag/image/equal_runs.h"

namespace frag {
namespace {

// The corners of the convex image: the pixels whose centres lie within the hull of the midpoints of
// these pixels' edges.
std::vector<cv::Point> convex_image_of(const std::vector<cv::Point>& pixels) {
  std::vector<cv::Point> doubled, ends;
  for (const cv::Point& pixel : pixels) {
    for (const cv::Point& step : {cv::Point(1, 0), {0, 1}, {-1, 0}, {0, -1}})
      doubled.push_back(2 * pixel + step);
  }
  cv::convexHull(std::exchange(doubled, {}), doubled);
  for (std::size_t i = 0; i < doubled.size(); ++i) {
    const cv::Point a = doubled[i], b = doubled[(i + 1) % doubled.size()];
    for (int y = (std::min(a.y, b.y) + 1) / 2; 2 * y < std::max(a.y, b.y); ++y) {
      const double x = (a.x + (2.0 * y - a.y) * (b.x - a.x) / (b.y - a.y)) / 2;
      ends.emplace_back(b.y > a.y ? cvFloor(x) : cvCeil(x), y);
    }
  }
  cv::convexHull(std::exchange(ends, {}), ends);
  return ends;
}

// Those on the sides of a convex polygon too, by Pick's theorem.
double pixels_within(const std::vector<cv::Point>& corners) {
  double on_sides = 0;
  for (std::size_t i = 0; i < corners.size(); ++i) {
    const cv::Point side = corners[(i + 1) % corners.size()] - corners[i];
    on_sides += std::gcd(side.x, side.y);
  }
  return cv::contourArea(corners) + on_sides / 2 + 1;
}

// The greatest distance between two of the points, or from one to itself. `sides(dx, dy)` gives its
// two sides.
double longest_between(const std::vector<cv::Point>& points, const auto& sides) {
  cv::Point2d most;
  double square = 0;
  for (std::size_t i = 0; i < points.size(); ++i) {
    for (std::size_t j = 0; j <= i; ++j) {
      const cv::Point gap = points[i] - points[j];
      const cv::Point2d own = sides(std::abs(gap.x), std::abs(gap.y));
      if (own.dot(own) > square) std::tie(most, square) = std::pair(own, own.dot(own));
    }
  }
  return std::hypot(most.x, most.y);
}

// An object as far as the rows have shown it.
class GrowingRegion {
 public:
  bool touches_edge = false;

  void add_run(int begin, int end, int y) {
    const double count = end - begin, x = (begin + end) / 2.0, middle = y + 0.5;
    area_ += end - begin;
    // Each pixel is a square, not a point.
    moments_ += count * Moments(x, middle, x * x + count * count / 12, middle * middle + 1.0 / 12,
                                x * middle);
    hull_.insert(hull_.end(), {{begin, y}, {end - 1, y}});
    if (hull_.size() > 2 * corners_ + 256) tighten();
  }

  double area() const { return static_cast<double>(area_); }

  ConnectedRegion finish(std::uint8_t number) {
    tighten();
    const Moments mean = moments_ / area();
    ConnectedRegion made{
        .number = number, .area = area_, .x = mean[0], .y = mean[1], .touches_edge = touches_edge};
    const double xx = mean[2] - made.x * made.x, yy = mean[3] - made.y * made.y;
    const double gap = std::hypot(xx - yy, 2 * (mean[4] - made.x * made.y));
    made.aspect_ratio = std::sqrt((xx + yy + gap) / (xx + yy - gap));
    const std::vector<cv::Point> convex = convex_image_of(hull_);
    made.largest_diameter = longest_between(
        convex, [](int dx, int dy) { return cv::Point(std::max(dx, dy) + 1, std::min(dx, dy)); });
    made.corner_diameter =
        longest_between(hull_, [](int dx, int dy) { return cv::Point(dx + 1, dy + 1); });
    made.solidity = area() / pixels_within(convex);
    made.convexity = area() / pixels_within(hull_);
    return made;
  }

 private:
  using Moments = cv::Vec<double, 5>;  // x, y, xx, yy and xy

  void tighten() {
    cv::convexHull(std::exchange(hull_, {}), hull_);
    corners_ = hull_.size();
  }

  std::int64_t area_ = 0;
  Moments moments_;
  std::vector<cv::Point> hull_;  // its corners are among these
  std::size_t corners_ = 0;
};

// The stretches of labelled pixels along rows, or along columns.
class FieldChords {
 public:
  void add(int length) { ++counts_[length]; }
  int longest() const { return counts_.empty() ? 0 : counts_.rbegin()->first; }

  // That a region of this extent lies clear of both ends (Miles 1974; Lantuejoul 1980).
  double chance_for(int extent) {
    const auto [known, is_new] = chances_.try_emplace(extent);
    if (!is_new) return known->second;
    double clear = 0, all = 0;
    for (const auto& [length, count] : counts_) {
      clear += count * std::max(0, length - extent - 1);
      all += count * length;
    }
    // A slanted region may be longer than every chord of a slanted field.
    return known->second = clear > 0 ? clear / all : 1;
  }

 private:
  std::map<int, double> counts_, chances_;
};

// Pixels of one class in a row.
struct Stretch {
  int begin, end;
  std::uint8_t number;
};

// Pairs of labelled pixels are the steps of lines in eight directions, each of which stands for the
// angles nearest to it (Crofton's formula). With four, lamellae would vary by 8 % as they turn.
class TestLines {
 public:
  void add_row(std::vector<Stretch> stretches, MapRegions& sums) {
    static const double kKnight = std::atan(0.5) / std::numbers::pi;
    std::rotate(rows_.begin(), rows_.end() - 1, rows_.end());
    rows_[0] = std::move(stretches);
    follow(1, 0, kKnight, sums);
    follow(0, 1, kKnight, sums);
    for (const int side : {-1, 1}) {
      follow(side, 1, 0.25 - kKnight, sums);
      follow(2 * side, 1, 0.125, sums);
      follow(side, 2, 0.125, sums);
    }
  }

 private:
  void follow(int across, int up, double share, MapRegions& sums) const {
    const std::vector<Stretch>&own = rows_[0], &other = rows_.begin()[up];
    const double of_crossing = share / std::hypot(across, up);
    for (auto a = own.begin(), b = other.begin(); a != own.end() && b != other.end();
         a->end < b->end + across ? ++a : ++b) {
      const int pairs = std::min(a->end, b->end + across) - std::max(a->begin, b->begin + across);
      if (pairs <= 0 || a->number == kUnlabelled || b->number == kUnlabelled) continue;
      for (const std::uint8_t number : {a->number, b->number}) {
        sums.lengths[number] += pairs * share / 2;
        if (a->number != b->number) sums.crossings[number] += pairs * of_crossing;
      }
    }
  }

  std::array<std::vector<Stretch>, 3> rows_;  // the newest first
};

// What does not depend on the objects: the lines through the classes, and the chords of the field.
class FieldScan {
 public:
  FieldScan(const LabelImage& map, MapRegions& sums)
      : width_(static_cast<int>(map.width())), tops_(static_cast<std::size_t>(width_), kOutside) {
    for_each_row(map, [&](std::int64_t y, const std::uint8_t* numbers) {
      add_row(static_cast<int>(y), numbers, sums);
    });
    for (const int top : tops_) {
      if (top != kOutside) down_.add(static_cast<int>(map.height()) - top);
    }
    outside_ = {map.width(), map.height(), std::move(unlabelled_), ObjectMap::Numbers::of_keys};
  }

  bool touches_edge(const ObjectRun& run) const {
    bool touches =
        run.begin == 0 || run.y == 0 || run.end == width_ || run.y + 1 == outside_.height();
    if (touches || outside_.runs().empty()) return touches;
    outside_.for_each_run(widened({run.begin, run.y, run.end - run.begin, 1}, 1),
                          [&touches](const ObjectRun&) { touches = true; });
    return touches;
  }

  void weigh(ConnectedRegion& one, const Box& box) {
    const auto width = static_cast<int>(box.width), height = static_cast<int>(box.height);
    if (one.touches_edge) {
      one.spans = 2 * width > across_.longest() || 2 * height > down_.longest();
    } else {
      one.weight = 1 / (across_.chance_for(width) * down_.chance_for(height));
    }
  }

 private:
  static constexpr int kOutside = -1;

  void add_row(int y, const std::uint8_t* numbers, MapRegions& sums) {
    std::vector<Stretch> stretches;
    int chord = 0;
    for (int begin = 0, end = 0; begin < width_; begin = end) {
      end = static_cast<int>(end_of_equals(numbers, begin, width_));
      stretches.push_back({begin, end, numbers[begin]});
      const bool is_labelled = numbers[begin] != kUnlabelled;
      if (is_labelled) chord += end - begin;
      if (chord > 0 && (!is_labelled || end == width_)) across_.add(std::exchange(chord, 0));
      if (!is_labelled) unlabelled_.push_back({y, begin, end, 1});
    }
    lines_.add_row(std::move(stretches), sums);
    // Chords begin or end only in the first row, and in or below a row with unlabelled pixels.
    if (y > 0 && (unlabelled_.empty() || unlabelled_.back().y < y - 1)) return;
    for (int& top : tops_) {
      if ((*numbers++ == kUnlabelled) == (top == kOutside)) continue;
      if (top != kOutside) down_.add(y - top);
      top = top == kOutside ? y : kOutside;
    }
  }

  const int width_;
  std::vector<int> tops_;  // by column: where its chord began
  FieldChords across_, down_;
  TestLines lines_;
  std::vector<ObjectRun> unlabelled_;
  ObjectMap outside_;  // of these runs
};

}  // namespace

MapRegions measure_shapes(const ObjectMap& objects, const LabelImage& map) {
  MapRegions made{std::vector<ConnectedRegion>(objects.objects().size())};
  FieldScan field(map, made);
  std::unordered_map<std::uint32_t, GrowingRegion> open;
  for (const ObjectRun& run : objects.runs()) {
    GrowingRegion& region = open[run.object];
    region.add_run(run.begin, run.end, run.y);
    region.touches_edge = region.touches_edge || field.touches_edge(run);
    const MapObject& one = objects.objects()[run.object];
    if (region.area() < static_cast<double>(one.area)) continue;
    ConnectedRegion& whole = made.regions[run.object] = region.finish(one.class_number);
    whole.object = one.number;
    field.weigh(whole, one.box);
    open.erase(run.object);
  }
  return made;
}

ObjectMap regions_of(const LabelImage& map, double least_area) {
  PerLabel<bool> classes;
  classes.fill(true);
  classes[kUnlabelled] = false;
  ObjectMap regions = ObjectMap::of_classes(map, classes).pieces();
  regions.erase_if([=](const MapObject& one) { return static_cast<double>(one.area) < least_area; },
                   ObjectMap::Numbers::of_keys);
  return regions;
}

MapRegions connected_regions(const LabelImage& map, double least_area) {
  return measure_shapes(regions_of(map, least_area), map);
}

}  // namespace frag
