// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/objects/connected_regions.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numbers>
#include <numeric>
#include <opencv2/imgproc.hpp>
#include <span>
#include <utility>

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

// The largest `length(dx, dy)` between two of the points, or from one to itself.
double longest_between(const std::vector<cv::Point>& points, const auto& length) {
  double most = 0;
  for (std::size_t i = 0; i < points.size(); ++i) {
    for (std::size_t j = 0; j <= i; ++j) {
      const cv::Point gap = points[i] - points[j];
      most = std::max(most, length(std::abs(gap.x), std::abs(gap.y)));
    }
  }
  return most;
}

// A region as far as the rows have shown it.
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

  void take(GrowingRegion other) {
    area_ += other.area_;
    moments_ += other.moments_;
    touches_edge = touches_edge || other.touches_edge;
    if (other.hull_.size() > hull_.size()) hull_.swap(other.hull_);
    hull_.insert(hull_.end(), other.hull_.begin(), other.hull_.end());
  }

  double area() const { return static_cast<double>(area_); }
  cv::Size extent() const { return cv::boundingRect(hull_).size(); }

  ConnectedRegion finish(std::uint8_t number) {
    tighten();
    const Moments mean = moments_ / area();
    ConnectedRegion made{
        .number = number, .area = area_, .x = mean[0], .y = mean[1], .touches_edge = touches_edge};
    const double xx = mean[2] - made.x * made.x, yy = mean[3] - made.y * made.y;
    const double gap = std::hypot(xx - yy, 2 * (mean[4] - made.x * made.y));
    made.aspect_ratio = std::sqrt((xx + yy + gap) / (xx + yy - gap));
    made.largest_diameter = longest_between(convex_image_of(hull_), [](int dx, int dy) {
      return std::hypot(std::max(dx, dy) + 1, std::min(dx, dy));
    });
    made.corner_diameter =
        longest_between(hull_, [](int dx, int dy) { return std::hypot(dx + 1, dy + 1); });
    double on_hull = 0;
    for (std::size_t i = 0; i < hull_.size(); ++i) {
      const cv::Point side = hull_[(i + 1) % hull_.size()] - hull_[i];
      on_hull += std::gcd(side.x, side.y);
    }
    made.solidity = area() / (cv::contourArea(hull_) + on_hull / 2 + 1);  // Pick's theorem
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
  int longest() const { return counts_.rbegin()->first; }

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
  void add_row(const auto& stretches, MapRegions& sums) {
    static const double kKnight = std::atan(0.5) / std::numbers::pi;
    std::rotate(rows_.begin(), rows_.end() - 1, rows_.end());
    rows_[0].assign(stretches.begin(), stretches.end());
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

// The map has a frame of unlabelled pixels, so that its edge needs no rules of its own.
class RegionScan {
 public:
  RegionScan(int width, double least_area)
      : width_(width), least_area_(least_area), tops_(static_cast<std::size_t>(width)) {}

  // Null for a row of the frame.
  void add_row(int y, const std::uint8_t* numbers) {
    const std::size_t above = runs_.size();
    read_runs(numbers);
    lines_.add_row(std::span(runs_).subspan(above), made_);
    for (std::size_t i = above, first = 0; i < runs_.size(); ++i) {
      if (i > above) meet(i - 1, i);
      while (first < above && runs_[first].end < runs_[i].begin) ++first;
      for (std::size_t j = first; j < above && runs_[j].begin <= runs_[i].end; ++j)
        meet_above(j, i, y);
      const Run& run = runs_[i];
      if (run.number == kUnlabelled) continue;
      runs_[root_of(i)].region.add_run(run.begin, run.end, y);
    }
    drop_runs(above);
  }

  MapRegions finish() && {
    for (std::size_t i = 0; i < extents_.size(); ++i) {
      ConnectedRegion& one = made_.regions[i];
      const cv::Size extent = extents_[i];
      if (one.touches_edge) {
        one.spans = 2 * extent.width > across_.longest() || 2 * extent.height > down_.longest();
      } else {
        one.weight = 1 / (across_.chance_for(extent.width) * down_.chance_for(extent.height));
      }
    }
    return std::move(made_);
  }

 private:
  struct Run : Stretch {
    std::size_t parent;  // a later run of its region, or itself; the last one has the region
    GrowingRegion region{};
  };

  void read_runs(const std::uint8_t* numbers) {
    int chord = 0;
    const auto add = [&](int begin, int end, std::uint8_t number) {
      runs_.push_back({{begin, end, number}, runs_.size()});
      if (number != kUnlabelled) chord += end - begin;
      if (number == kUnlabelled && chord > 0) across_.add(std::exchange(chord, 0));
    };
    if (numbers == nullptr) return add(-1, width_ + 1, kUnlabelled);
    add(-1, 0, kUnlabelled);
    for (int begin = 0, end = 0; begin < width_; begin = end) {
      while (end < width_ && numbers[end] == numbers[begin]) ++end;
      add(begin, end, numbers[begin]);
    }
    add(width_, width_ + 1, kUnlabelled);
  }

  std::size_t root_of(std::size_t i) {
    while (runs_[i].parent != i) i = runs_[i].parent = runs_[runs_[i].parent].parent;
    return i;
  }

  // Two runs touch.
  void meet(std::size_t earlier, std::size_t newest) {
    Run &a = runs_[root_of(earlier)], &b = runs_[newest];
    if (a.number == kUnlabelled || b.number == kUnlabelled) {
      a.region.touches_edge = b.region.touches_edge = true;
      return;
    }
    if (a.number != b.number || &a == &b) return;
    a.parent = newest;
    b.region.take(std::exchange(a.region, {}));
  }

  void meet_above(std::size_t upper, std::size_t lower, int y) {
    const Run &a = runs_[upper], &b = runs_[lower];
    const int begin = std::max(a.begin, b.begin), end = std::min(a.end, b.end);
    meet(upper, lower);
    if ((a.number == kUnlabelled) == (b.number == kUnlabelled)) return;
    for (int x = begin; x < end; ++x) {
      const int top = std::exchange(tops_[static_cast<std::size_t>(x)], y);
      if (b.number == kUnlabelled) down_.add(y - top);
    }
  }

  // A region that one of these still has is complete.
  void drop_runs(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      GrowingRegion& region = runs_[i].region;
      if (region.area() < least_area_) continue;
      made_.regions.push_back(region.finish(runs_[i].number));
      extents_.push_back(region.extent());
    }
    runs_.erase(runs_.begin(), runs_.begin() + static_cast<std::ptrdiff_t>(count));
    for (Run& run : runs_) run.parent -= count;
  }

  const int width_;
  const double least_area_;
  std::vector<Run> runs_;  // of the row above, and then of this one
  std::vector<int> tops_;  // by column: where its chord began
  FieldChords across_, down_;
  TestLines lines_;
  MapRegions made_;
  std::vector<cv::Size> extents_;  // of its regions
};

}  // namespace

MapRegions connected_regions(const LabelImage& map, double least_area) {
  constexpr std::int64_t kRowsAtOnce = 64;
  RegionScan scan(static_cast<int>(map.width()), std::max(1.0, least_area));
  scan.add_row(-1, nullptr);
  for (std::int64_t top = 0; top < map.height(); top += kRowsAtOnce) {
    const Image band = map.part({0, top, map.width(), std::min(kRowsAtOnce, map.height() - top)});
    for (std::int64_t y = 0; y < band.height(); ++y)
      scan.add_row(static_cast<int>(top + y), band.row(y));
  }
  scan.add_row(static_cast<int>(map.height()), nullptr);
  return std::move(scan).finish();
}

}  // namespace frag
