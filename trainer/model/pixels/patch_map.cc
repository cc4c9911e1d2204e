// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/patch_map.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <opencv2/core.hpp>

#include "libfrag/base/stop.h"
#include "libfrag/image/mat.h"
#include "trainer/model/heads/perceptron.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

// Patches of overlapping fragments do not coincide, so they meet in cells of half their size.
constexpr std::int64_t kPatchCell = kPatchTile / kPatchGrid / 2;

// Spread evenly, with an overlap of at least a quarter.
std::vector<std::int64_t> starts_along(std::int64_t length, std::int64_t tile) {
  const std::int64_t rest = std::max<std::int64_t>(0, length - tile), stride = tile * 3 / 4;
  const std::int64_t steps = (rest + stride - 1) / stride;
  std::vector<std::int64_t> starts{0};
  for (std::int64_t i = 1; i <= steps; ++i) starts.push_back(i * rest / steps);
  return starts;
}

// What a row or column of patches adds to a cell.
struct PatchShare {
  std::size_t fragment = 0, patch = 0;  // along this axis
  float weight = 0;
};

// They sum to 1. A fragment counts less towards its edges, where its patches lack context.
std::vector<PatchShare> shares_of_cell(std::int64_t cell, const std::vector<std::int64_t>& starts,
                                       std::int64_t length, std::int64_t factor) {
  const auto tile = static_cast<double>(kPatchTile * factor);
  const double centre =
      std::clamp((static_cast<double>(cell) + 0.5) * static_cast<double>(kPatchCell * factor), 0.5,
                 static_cast<double>(length) - 0.5);
  std::vector<PatchShare> shares;
  float sum = 0;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const double along = (centre - static_cast<double>(starts[i])) / tile;
    if (along <= 0 || along >= 1) continue;
    const auto weight = static_cast<float>(std::min(along, 1 - along));
    const double place = std::clamp(along * kPatchGrid - 0.5, 0.0, kPatchGrid - 1.0);
    const auto first = std::min(static_cast<std::size_t>(place), std::size_t{kPatchGrid - 2});
    const auto of_second = static_cast<float>(place - static_cast<double>(first));
    shares.push_back({i, first, weight * (1 - of_second)});
    shares.push_back({i, first + 1, weight * of_second});
    sum += weight;
  }
  for (PatchShare& share : shares) share.weight /= sum;
  return shares;
}

// Clockwise.
cv::Mat turned_by(const cv::Mat& square, std::size_t quarters) {
  if (quarters % 4 == 0) return square;
  cv::Mat turned;
  cv::rotate(square, turned, static_cast<int>(quarters % 4) - 1);
  return turned;
}

}  // namespace

PatchAxis patch_axis(std::int64_t length, std::int64_t factor) {
  PatchAxis axis{starts_along(length, kPatchTile * factor), {}};
  const auto pixels = static_cast<std::size_t>(length);
  axis.shares.resize(axis.starts.size() * kPatchGrid * pixels);
  for (std::size_t pixel = 0; pixel < pixels; ++pixel) {
    const double place =
        (static_cast<double>(pixel) + 0.5) / static_cast<double>(kPatchCell * factor) - 0.5;
    for (const double cell : {std::floor(place), std::floor(place) + 1}) {
      for (const PatchShare& share :
           shares_of_cell(std::llround(cell), axis.starts, length, factor)) {
        axis.shares[(share.fragment * kPatchGrid + share.patch) * pixels + pixel] +=
            share.weight * static_cast<float>(1 - std::abs(place - cell));
      }
    }
  }
  return axis;
}

PatchMap::PatchMap(const PatchScale& scale, const Box& image)
    : scale_(&scale),
      image_(image),
      lefts_(starts_along(image.width, kPatchTile * scale.factor)),
      tops_(starts_along(image.height, kPatchTile * scale.factor)) {}

std::vector<std::size_t> PatchMap::fragments_of(const Box& box) const {
  const std::int64_t factor = scale_->factor;
  const Box cells = cells_around(box, kPatchCell * factor);
  const auto range = [&](std::int64_t first, std::int64_t count, const auto& starts,
                         std::int64_t length) {
    return std::pair(shares_of_cell(first, starts, length, factor).front().fragment,
                     shares_of_cell(first + count - 1, starts, length, factor).back().fragment);
  };
  const auto [left, right] = range(cells.x, cells.width, lefts_, image_.width);
  const auto [top, bottom] = range(cells.y, cells.height, tops_, image_.height);
  std::vector<std::size_t> fragments;
  for (std::size_t row = top; row <= bottom; ++row) {
    for (std::size_t column = left; column <= right; ++column)
      fragments.push_back(row * lefts_.size() + column);
  }
  return fragments;
}

std::vector<float> PatchMap::patches(Network& encoder, const PixelWindow& pixels,
                                     std::size_t fragment) const {
  throw_if_stopped();
  const std::size_t row = fragment / lefts_.size(), column = fragment % lefts_.size();
  const std::size_t quarters = quarters_of_fragment(row, column);
  const std::int64_t tile = kPatchTile * scale_->factor;
  Image view = mirrored_part(pixels, {lefts_[column], tops_[row], tile, tile});
  const cv::Mat in_place = as_mat(view);
  turned_by(in_place, quarters).copyTo(in_place);
  InputShape shape = encoder.input();
  shape.edge = encoder.input_near(kPatchTile);
  FragmentSet set(shape);
  set.add(view, 0, 0);
  const std::vector<float> turned = encoder.patch_features(set, scale_->depths, kPatchGrid);

  cv::Mat_<int> order(kPatchGrid, kPatchGrid);
  std::iota(order.begin(), order.end(), 0);
  const cv::Mat_<int> upright = turned_by(order, 4 - quarters);
  const std::ptrdiff_t width = std::ssize(turned) / (kPatchGrid * kPatchGrid);
  std::vector<float> features;
  features.reserve(turned.size());
  for (const int patch : upright)
    features.insert(features.end(), turned.begin() + patch * width,
                    turned.begin() + (patch + 1) * width);
  return features;
}

void PatchMap::prepare(Network& encoder, const PixelWindow& pixels, std::span<const Box> boxes,
                       const std::function<void(double)>& done) {
  std::map<std::size_t, std::vector<float>> needed;
  for (const Box& box : boxes) {
    for (const std::size_t fragment : fragments_of(box)) {
      needed.insert(components_.extract(fragment));
      needed.try_emplace(fragment);
    }
  }
  components_ = std::move(needed);
  std::vector<std::size_t> missing;
  for (const auto& [fragment, components] : components_) {
    if (components.empty()) missing.push_back(fragment);
  }
  side_by_side(missing.size(), [&](std::size_t i) {
    components_.at(missing[i]) =
        apply_layer(scale_->components, patches(encoder, pixels, missing[i]));
    if (done) done(1 / static_cast<double>(missing.size()));
  });
}

void PatchMap::apply(const Box& box, std::span<float> planes) const {
  const std::int64_t factor = scale_->factor;
  const Box cells = cells_around(box, kPatchCell * factor);
  const std::size_t width = scale_->features();
  const auto count = static_cast<std::size_t>(cells.width * cells.height);
  std::vector<std::vector<PatchShare>> of_columns;
  for (std::int64_t x = cells.x; x < cells.x + cells.width; ++x)
    of_columns.push_back(shares_of_cell(x, lefts_, image_.width, factor));
  std::vector<float> blended(width * count), sum(width);
  for (std::size_t cell = 0; cell < count;) {
    const std::vector<PatchShare> of_row =
        shares_of_cell(cells.y + static_cast<std::int64_t>(cell / of_columns.size()), tops_,
                       image_.height, factor);
    for (const std::vector<PatchShare>& of_column : of_columns) {
      std::ranges::fill(sum, 0);
      for (const PatchShare& y : of_row) {
        for (const PatchShare& x : of_column) {
          const float* patch = &components_.at(
              y.fragment * lefts_.size() + x.fragment)[(y.patch * kPatchGrid + x.patch) * width];
          for (std::size_t k = 0; k < width; ++k) sum[k] += y.weight * x.weight * patch[k];
        }
      }
      for (std::size_t k = 0; k < width; ++k) blended[k * count + cell] = sum[k];
      ++cell;
    }
  }
  const auto pixels = static_cast<std::size_t>(box.width * box.height);
  for (std::size_t k = 0; k < width; ++k) {
    enlarge_cells(&blended[k * count], of_columns.size(), kPatchCell * factor, box,
                  planes.subspan(k * pixels, pixels));
  }
}

}  // namespace frag::trainer
