// SPDX-License-Identifier: Apache-2.0
//
// Whether an image is like those that a classifier of pixels has learned from. Blocks of it are
// compared by the mean and deviation of each feature: a filter, or a map of a network's first
// stages. Values and pure functions; thread-safe.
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
  std::int64_t block = kLargestBlock;  // their usual edge
  Familiarity of_blocks;
  std::optional<Familiarity> of_parts{};  // of blocks without their background; from 0.6.0 on
  // Of the mean of an image's blocks, if it has that many. A change of the whole image shifts all
  // blocks alike, so their mean shows it long before a single one does. Before 0.7.0, only networks
  // had it.
  std::optional<Familiarity> of_means{};
  std::size_t blocks_of_mean = 0;
  // Scores of that mean, one for each change, such as another magnification, that can be told.
  LinearHead of_changes{};
  std::vector<float> looks{};  // ClassLooks::table() of the training; from 0.7.0 on

  // The largest that applies to the mean of that many blocks, or 0.
  double score_of_mean(std::span<const float> mean, std::size_t blocks) const;
};

// The largest edge that makes enough blocks of this many pixels.
std::int64_t block_for(double pixels);

// Some of the 8 x 8 cells of a block.
struct BlockPart {
  std::vector<float> row{};  // 2 for each feature; empty if the cells are too few to judge
  int cells = 0;
};

struct DescribedBlock {
  BlockPart whole;
  // For each class that fills a cell alone, the other cells.
  std::map<std::uint8_t, BlockPart> without{};
};

// The blocks of `box`; none if that is a narrow margin of a larger `image`. `planes` begin with
// that many features of `known`, which includes the box. `classes` is the map of the box, if there
// is one.
std::vector<DescribedBlock> describe_blocks(std::size_t features, std::span<const float> planes,
                                            const Box& known, const Box& box, const Box& image,
                                            std::int64_t block, const Image* classes = nullptr);

// The blocks of one training image.
struct FoldOfBlocks {
  std::span<const DescribedBlock> blocks;
  std::uint32_t fold = 0;
};
// Absent as fit_familiarity() says.
std::optional<PixelFamiliarity> fit_pixel_familiarity(std::span<const FoldOfBlocks> images,
                                                      std::size_t features, std::int64_t block);
// Adds `of_means`, if the images allow it.
void fit_means(PixelFamiliarity& familiarity, std::span<const FoldOfBlocks> images);
// Adds to `of_changes` in the same way. `others` are some of the images after one change.
void fit_change(PixelFamiliarity& familiarity, std::span<const FoldOfBlocks> images,
                std::span<const FoldOfBlocks> others);

// The distances of a block and of its parts from those of the training.
struct JudgedBlock {
  struct Part {
    double distance = 0;
    int cells = 0;  // 0: it does not count
  };

  JudgedBlock(const DescribedBlock& block, const PixelFamiliarity& familiarity);

  Part whole, as_part;
  std::map<std::uint8_t, Part> without;
};

// The median distance of an image's blocks, or that of its area without the class `background` if
// this is larger. Glass or resin would otherwise outvote the specimen. Absent without blocks.
std::optional<double> score_of_blocks(std::span<const JudgedBlock> blocks, std::uint8_t background);

}  // namespace frag::trainer
