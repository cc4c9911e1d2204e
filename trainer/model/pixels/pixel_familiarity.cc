// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/pixel_familiarity.h"

#include <algorithm>
#include <array>
#include <bitset>
#include <cmath>
#include <iterator>
#include <opencv2/core.hpp>
#include <utility>

#include "libfrag/image/mat.h"

namespace frag::trainer {
namespace {

constexpr int kCellsOfEdge = 8;
constexpr int kLeastCells = 4;  // fewer may be a speck of dust

constexpr int kCellsOfBlock = kCellsOfEdge * kCellsOfEdge;
using Cells = std::bitset<kCellsOfBlock>;  // of a block, row by row

cv::Rect cell_of_block(const cv::Size& block, int number) {
  const auto corner = [&](int column, int row) {
    return cv::Point(column * block.width / kCellsOfEdge, row * block.height / kCellsOfEdge);
  };
  const int column = number % kCellsOfEdge, row = number / kCellsOfEdge;
  return {corner(column, row), corner(column + 1, row + 1)};
}

// The cells that one class fills alone.
std::map<std::uint8_t, Cells> cells_by_class(const cv::Mat& classes) {
  std::map<std::uint8_t, Cells> cells;
  for (int i = 0; i < kCellsOfBlock; ++i) {
    const cv::Rect cell = cell_of_block(classes.size(), i);
    double lowest = 0, highest = 1;
    if (!cell.empty()) cv::minMaxLoc(classes(cell), &lowest, &highest);
    if (lowest == highest) cells[static_cast<std::uint8_t>(lowest)].set(i);
  }
  return cells;
}

// The sums of the features in each cell of a block, from which any set of cells is described.
class CellSums {
 public:
  CellSums(const cv::Size& block, std::size_t features)
      : width_(2 * features), sums_(kCellsOfBlock * width_), columns_(block.width) {
    for (int i = 0; i < kCellsOfBlock; ++i) cells_[i] = cell_of_block(block, i);
  }

  // It adds up the columns of a row of cells first, which the compiler turns into vector code.
  void add_feature(std::size_t feature, const float* corner, std::int64_t row_step) {
    for (int first = 0; first < kCellsOfBlock; first += kCellsOfEdge) {
      for (int y = cells_[first].y; y < cells_[first].br().y; ++y) {
        for (const float* level = corner + y * row_step; Moments & column : columns_) {
          const double one = *level++;
          column = {column.sum + one, column.squares + one * one};
        }
      }
      for (int i = first; i < first + kCellsOfEdge; ++i) {
        double* const own = &sums_[i * width_ + 2 * feature];
        for (Moments& column : std::span(columns_).subspan(cells_[i].x, cells_[i].width)) {
          own[0] += std::exchange(column.sum, 0);
          own[1] += std::exchange(column.squares, 0);
        }
      }
    }
  }

  // The mean and the deviation of each feature in these cells.
  BlockPart describe(const Cells& cells) const {
    BlockPart part{.cells = static_cast<int>(cells.count())};
    if (part.cells < kLeastCells) return part;
    std::vector<double> all(width_);
    int pixels = 0;
    for (int i = 0; i < kCellsOfBlock; ++i) {
      if (!cells[i]) continue;
      pixels += cells_[i].area();
      std::transform(all.begin(), all.end(), &sums_[i * width_], all.begin(), std::plus());
    }
    pixels = std::max(1, pixels);
    for (std::size_t i = 0; i < width_; i += 2) {
      const double mean = all[i] / pixels, variance = all[i + 1] / pixels - mean * mean;
      part.row.push_back(static_cast<float>(mean));
      part.row.push_back(static_cast<float>(std::sqrt(std::max(0.0, variance))));
    }
    return part;
  }

 private:
  struct Moments {
    double sum = 0, squares = 0;
  };

  const std::size_t width_;
  std::array<cv::Rect, kCellsOfBlock> cells_;
  std::vector<double> sums_;      // [cells, features, the two moments]
  std::vector<Moments> columns_;  // all 0 between calls
};

// 0 without any cell.
double median_by_cells(std::vector<JudgedBlock::Part> parts) {
  std::erase_if(parts, [](const JudgedBlock::Part& part) { return part.cells == 0; });
  std::ranges::sort(parts, {}, &JudgedBlock::Part::distance);
  std::int64_t lead = 0;  // of the later cells over the earlier ones
  for (const JudgedBlock::Part& part : parts) lead += part.cells;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    lead -= std::int64_t{2} * parts[i].cells;
    if (lead <= 0) return (parts[i].distance + parts[lead == 0 ? i + 1 : i].distance) / 2;
  }
  return 0;
}

struct WholeBlocks {
  WholeBlocks(std::span<const FoldOfBlocks> images, const PixelFamiliarity& familiarity)
      : examples{.classes = 1, .width = familiarity.of_blocks.mean.size()} {
    for (std::uint32_t i = 0; i < images.size(); ++i) {
      for (const DescribedBlock& one : images[i].blocks)
        examples.features.emplace_back(one.whole.row);
      folds.resize(examples.features.size(), images[i].fold);
      numbers.resize(examples.features.size(), i);
    }
    examples.targets.resize(folds.size());
  }

  Examples examples;
  std::vector<std::uint32_t> folds, numbers;  // of each one's image
};

}  // namespace

double PixelFamiliarity::score_of_mean(std::span<const float> mean, std::size_t blocks) const {
  const double distance = of_means && blocks >= blocks_of_mean ? of_means->distance(mean) : 0;
  std::vector<float> scores{0};
  if (!of_changes.bias.empty()) of_changes.apply(mean, scores);
  return std::max<double>(distance, std::ranges::max(scores));
}

std::int64_t block_for(double pixels) {
  constexpr double kEnoughBlocks = 16;
  std::int64_t block = kLargestBlock;
  while (block > kLeastBlock && pixels < kEnoughBlocks * static_cast<double>(block * block))
    block /= 2;
  return block;
}

std::vector<DescribedBlock> describe_blocks(std::size_t features, std::span<const float> planes,
                                            const Box& known, const Box& box, const Box& image,
                                            std::int64_t block, const Image* classes) {
  if (2 * box.width < std::min(block, image.width) ||
      2 * box.height < std::min(block, image.height))
    return {};
  const auto count = [block](std::int64_t edge) {
    return std::max<std::int64_t>(1, (edge + block / 2) / block);
  };
  const std::int64_t columns = count(box.width), rows = count(box.height);
  const auto size = static_cast<std::size_t>(known.width * known.height);
  const cv::Point corner(static_cast<int>(box.x - known.x), static_cast<int>(box.y - known.y));
  std::vector<DescribedBlock> blocks;
  for (std::int64_t i = 0; i < rows * columns; ++i) {
    const cv::Rect own(static_cast<int>(i % columns * box.width / columns),
                       static_cast<int>(i / columns * box.height / rows),
                       static_cast<int>(box.width / columns), static_cast<int>(box.height / rows));
    const cv::Point first = own.tl() + corner;
    CellSums sums(own.size(), features);
    for (std::size_t feature = 0; feature < features; ++feature)
      sums.add_feature(feature, &planes[feature * size] + first.y * known.width + first.x,
                       known.width);
    blocks.push_back({sums.describe(~Cells())});
    if (classes == nullptr) continue;
    for (const auto& [number, cells] : cells_by_class(as_mat(*classes)(own)))
      blocks.back().without[number] = sums.describe(~cells);
  }
  return blocks;
}

std::optional<PixelFamiliarity> fit_pixel_familiarity(std::span<const FoldOfBlocks> images,
                                                      std::size_t features, std::int64_t block) {
  const auto fit = [&](bool with_parts) {
    Examples examples{.classes = 1, .width = 2 * features};
    std::vector<std::uint32_t> folds;
    for (const FoldOfBlocks& image : images) {
      for (const DescribedBlock& one : image.blocks) {
        examples.features.emplace_back(one.whole.row);
        for (const auto& [number, part] : one.without) {
          if (with_parts && !part.row.empty()) examples.features.emplace_back(part.row);
        }
      }
      folds.resize(examples.features.size(), image.fold);
    }
    examples.targets.resize(folds.size());
    return fit_familiarity(examples, folds);
  };
  std::optional<Familiarity> known = fit(false);
  if (!known) return std::nullopt;
  return PixelFamiliarity{block, std::move(*known), fit(true)};
}

void fit_means(PixelFamiliarity& familiarity, std::span<const FoldOfBlocks> images) {
  const WholeBlocks all(images, familiarity);
  familiarity.of_means = fit_familiarity_of_means(all.examples, all.folds, all.numbers);
  // The mean of far fewer blocks than these images have would vary more.
  familiarity.blocks_of_mean = std::max<std::size_t>(1, all.folds.size() / images.size() / 2);
}

void fit_change(PixelFamiliarity& familiarity, std::span<const FoldOfBlocks> images,
                std::span<const FoldOfBlocks> others) {
  const WholeBlocks all(images, familiarity), changed(others, familiarity);
  const std::optional<LinearHead> score =
      fit_score_of_change(all.examples, all.folds, all.numbers, changed.examples, changed.folds);
  if (!score) return;
  std::ranges::copy(score->weight, std::back_inserter(familiarity.of_changes.weight));
  familiarity.of_changes.bias.push_back(score->bias.front());
}

JudgedBlock::JudgedBlock(const DescribedBlock& block, const PixelFamiliarity& familiarity)
    : whole{familiarity.of_blocks.distance(block.whole.row), 1} {
  const auto judge = [&](const BlockPart& part) {
    if (!familiarity.of_parts || part.row.empty()) return Part();
    return Part{familiarity.of_parts->distance(part.row), part.cells};
  };
  as_part = judge(block.whole);
  for (const auto& [number, part] : block.without) without[number] = judge(part);
}

std::optional<double> score_of_blocks(std::span<const JudgedBlock> blocks,
                                      std::uint8_t background) {
  if (blocks.empty()) return std::nullopt;
  std::vector<JudgedBlock::Part> wholes, parts;
  for (const JudgedBlock& block : blocks) {
    const auto found = block.without.find(background);
    wholes.push_back(block.whole);
    parts.push_back(found == block.without.end() ? block.as_part : found->second);
  }
  return std::max(median_by_cells(std::move(wholes)), median_by_cells(std::move(parts)));
}

}  // namespace frag::trainer
