// SPDX-License-Identifier: Apache-2.0
//
// Out-of-distribution detection for classifiers of pixels. Blocks of an image are compared with
// those of the training by the mean and deviation of each feature: a filter, or a map of a
// network's first stages. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"
#include "trainer/model/heads/familiarity.h"

namespace frag::trainer {

inline constexpr std::int64_t kLeastBlock = 32, kLargestBlock = 512;

struct PixelFamiliarity {
  std::int64_t block = kLargestBlock;  // the nominal edge of a block, in pixels
  Familiarity of_blocks;
  std::optional<Familiarity> of_parts{};  // of blocks without their background; from 0.6.0 on
  // Judges the mean of an image's blocks, if it has at least `blocks_of_mean`. A change of the
  // whole image shifts all blocks alike, so their mean shows it long before a single one does.
  // Files from before 0.7.0 have it only for networks.
  std::optional<Familiarity> of_means{};
  std::size_t blocks_of_mean = 0;
  // Scores the mean of an image's blocks for each detectable change, such as another magnification.
  LinearHead of_changes{};
  std::vector<float> looks{};  // ClassLooks::table() of the training; from 0.7.0 on

  // Returns the largest score that `of_means` or `of_changes` give to a mean of `blocks`, or 0.
  double score_of_mean(std::span<const float> mean, std::size_t blocks) const;
};

// Returns the largest allowed edge of a block that divides an area of `pixels` into enough blocks.
std::int64_t block_for(double pixels);

// The statistics of the features in some of the 8 x 8 cells of a block.
struct BlockPart {
  std::vector<float> row{};  // each feature's mean and deviation; empty if the cells are too few
  int cells = 0;
};

struct DescribedBlock {
  BlockPart whole;
  // For each class that fills some cell alone, the statistics of the cells that it does not fill.
  std::map<std::uint8_t, BlockPart> without{};
};

// Divides `box` into blocks of about `block` pixels per edge, and returns their statistics; none if
// the box is a narrow margin of a larger `image`. `planes` begin with [features, pixels of
// `known`], which includes the box. `classes` is the map of the box, or null.
std::vector<DescribedBlock> describe_blocks(std::size_t features, std::span<const float> planes,
                                            const Box& known, const Box& box, const Box& image,
                                            std::int64_t block, const Image* classes = nullptr);

// The blocks of one training image.
struct FoldOfBlocks {
  std::span<const DescribedBlock> blocks;
  std::uint32_t fold = 0;
};
// Fits `of_blocks` and `of_parts`. Absent if too few blocks can be held out, or all are equal.
std::optional<PixelFamiliarity> fit_pixel_familiarity(std::span<const FoldOfBlocks> images,
                                                      std::size_t features, std::int64_t block);
// Fits `of_means` and `blocks_of_mean`. `of_means` stays absent if too few images can be held out.
void fit_means(PixelFamiliarity& familiarity, std::span<const FoldOfBlocks> images);
// Adds a score to `of_changes`, if the images suffice. `others` are some of them after one change.
void fit_change(PixelFamiliarity& familiarity, std::span<const FoldOfBlocks> images,
                std::span<const FoldOfBlocks> others);

// The distances of a block and of its parts from those of the training.
struct JudgedBlock {
  struct Part {
    double distance = 0;
    int cells = 0;  // its weight in the median; 0: it does not count
  };

  JudgedBlock(const DescribedBlock& block, const PixelFamiliarity& familiarity);

  Part whole, as_part;
  std::map<std::uint8_t, Part> without;
};

// Returns the median distance of an image's blocks, or that of its area without `background` if
// this is larger, since glass or resin would outvote the specimen. Absent without blocks.
std::optional<double> score_of_blocks(std::span<const JudgedBlock> blocks, std::uint8_t background);

}  // namespace frag::trainer
