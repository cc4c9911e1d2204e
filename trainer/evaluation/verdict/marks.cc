// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/marks.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

namespace frag::trainer {
namespace {

constexpr std::size_t kWindow = 8, kWindowStep = 4;  // pixels
constexpr std::size_t kDeepestMark = kSketchEdge / 3;
constexpr std::size_t kLeastSketches = 3;  // of a class
constexpr double kFaintDetail = 2;         // levels
// The mean correlation of a class's pairs must reach the first, and the second divided by the root
// of their number; the third is always enough.
constexpr double kLeastAgreement = 0.3, kChanceAgreement = 2, kSureAgreement = 0.85;
constexpr double kSamePattern = 0.5;  // a cosine

// The steps in brightness to the right and down.
using Detail = std::array<double, 2 * kWindow*(kWindow - 1)>;

double product_of(const Detail& a, const Detail& b) {
  return std::transform_reduce(a.begin(), a.end(), b.begin(), 0.0);
}

// Without the mean slope, which uneven light gives. Its length is 1, or less if it is faint.
Detail detail_in(const Sketch& sketch, const SketchSides& window) {
  const auto level = [&](std::size_t x, std::size_t y) -> double {
    return sketch[(window[1] + y) * kSketchEdge + window[0] + x];
  };
  constexpr std::size_t kLast = kWindow - 1;
  Detail detail{};
  for (std::size_t line = 0, next = 0; line < kWindow; ++line) {
    const double across = (level(kLast, line) - level(0, line)) / kLast;
    const double down = (level(line, kLast) - level(line, 0)) / kLast;
    for (std::size_t i = 0; i < kLast; ++i) {
      detail[next++] = level(i + 1, line) - level(i, line) - across;
      detail[next++] = level(line, i + 1) - level(line, i) - down;
    }
  }
  const double length = std::sqrt(product_of(detail, detail) +
                                  kFaintDetail * kFaintDetail * static_cast<double>(detail.size()));
  for (double& step : detail) step /= length;
  return detail;
}

// What the images of a class show in one window.
class ClassPattern {
 public:
  void add(const Detail& detail) {
    agreement_ += product_of(sum_, detail);
    pairs_ += count_++;
    std::ranges::transform(sum_, detail, sum_.begin(), std::plus());
  }

  const Detail& sum() const { return sum_; }
  bool is_shared() const {
    return agreement_ / pairs_ >=
           std::clamp(kChanceAgreement / std::sqrt(pairs_), kLeastAgreement, kSureAgreement);
  }
  bool differs_from(const ClassPattern& other) const {
    return product_of(sum_, other.sum_) <=
           kSamePattern * std::sqrt(product_of(sum_, sum_) * product_of(other.sum_, other.sum_));
  }

 private:
  Detail sum_{};
  double count_ = 0, pairs_ = 0, agreement_ = 0;
};

struct SketchedClass {
  std::vector<std::uint32_t> items;
  std::vector<SketchSides> marked;  // windows
};

std::vector<SketchedClass> sketched_classes(const Trial& trial) {
  std::vector<SketchedClass> classes(trial.classes.size());
  for (std::uint32_t i = 0; i < trial.sketches.size(); ++i) {
    if (!trial.sketches[i].empty()) classes[trial.truth[i]].items.push_back(i);
  }
  std::erase_if(classes,
                [](const SketchedClass& one) { return one.items.size() < kLeastSketches; });
  return classes;
}

ClassPattern pattern_of(const Trial& trial, const SketchedClass& one, const SketchSides& window) {
  ClassPattern pattern;
  for (const std::uint32_t i : one.items) pattern.add(detail_in(trial.sketches[i], window));
  return pattern;
}

// Marks the window in each class that shares a pattern there which another class lacks.
void search_window(const Trial& trial, const SketchSides& window,
                   std::vector<SketchedClass>& classes) {
  std::vector<ClassPattern> patterns;
  patterns.reserve(classes.size());
  for (const SketchedClass& one : classes) patterns.push_back(pattern_of(trial, one, window));
  for (std::size_t c = 0; c < classes.size(); ++c) {
    const auto lacks_it = [&](const ClassPattern& other) {
      return other.differs_from(patterns[c]);
    };
    if (patterns[c].is_shared() && std::ranges::any_of(patterns, lacks_it))
      classes[c].marked.push_back(window);
  }
}

// Each box is cut off from the edge that loses least.
SketchSides crop_for(const std::vector<SketchSides>& boxes) {
  SketchSides crop{};
  for (const auto& [left, top, right, bottom] : boxes) {
    const SketchSides depths{right, bottom, kSketchEdge - left, kSketchEdge - top};
    const auto side = static_cast<std::size_t>(std::ranges::min_element(depths) - depths.begin());
    crop[side] = std::max(crop[side], depths[side]);
  }
  return crop;
}

BurnedMark mark_of(const Trial& trial, const SketchedClass& one) {
  SketchSides box = one.marked.front();
  std::map<std::uint32_t, double> likeness;  // by item
  for (const SketchSides& window : one.marked) {
    box = {std::min(box[0], window[0]), std::min(box[1], window[1]), std::max(box[2], window[2]),
           std::max(box[3], window[3])};
    const ClassPattern pattern = pattern_of(trial, one, window);
    for (const std::uint32_t i : one.items)
      likeness[i] += product_of(pattern.sum(), detail_in(trial.sketches[i], window));
  }
  const SketchSides at_once = crop_for({box});
  return {.item = std::ranges::max(one.items, {}, [&](std::uint32_t i) { return likeness[i]; }),
          .box = box,
          .crop = std::ranges::max(at_once) <= kDeepestMark ? at_once : crop_for(one.marked)};
}

}  // namespace

std::optional<BurnedMark> find_mark(const Trial& trial) {
  std::vector<SketchedClass> classes = sketched_classes(trial);
  if (classes.size() < 2) return std::nullopt;
  for (std::size_t y = 0; y + kWindow <= kSketchEdge; y += kWindowStep) {
    for (std::size_t x = 0; x + kWindow <= kSketchEdge; x += kWindowStep)
      search_window(trial, {x, y, x + kWindow, y + kWindow}, classes);
  }
  // Windows overlap, so a single one is a coincidence.
  std::erase_if(classes, [](const SketchedClass& one) {
    return one.marked.size() < 2 || std::ranges::max(crop_for(one.marked)) > kDeepestMark;
  });
  if (classes.empty()) return std::nullopt;
  return mark_of(trial, *std::ranges::max_element(classes, {}, [](const SketchedClass& one) {
                   return one.marked.size();
                 }));
}

}  // namespace frag::trainer
