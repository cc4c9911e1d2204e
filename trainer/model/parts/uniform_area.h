// SPDX-License-Identifier: Apache-2.0
//
// Finds uniform areas, such as empty glass, that a prediction may skip. The model decides whether
// it does, by classifying samples from the spots where the area differs most.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "libfrag/image/image.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// Smaller images are always computed in full.
inline constexpr std::int64_t kLeastPixelsToPassOver = std::int64_t{1} << 22;
// An even area is skipped only if the model gives all its samples one class with this probability.
inline constexpr float kSureOfEven = 0.9F;

class UniformArea {
 public:
  struct Spot {
    std::size_t piece = 0;
    std::int64_t x = 0, y = 0;  // pixels in the image of that piece
    bool operator==(const Spot&) const = default;
  };

  // The tolerance is a share of the card's range of training levels; without those, nothing is
  // even. A sample shows the model at least `edge_of_square` pixels squared around its spot.
  UniformArea(const ModelCard& card, std::int64_t edge_of_square);

  // add() adds `box` of the image to the area, or returns nullopt if the area would not stay even.
  // Up to `most_specks` squares of this edge in pixels may be uneven, such as by dust. It returns
  // their corners, for the model to classify too.
  static constexpr int kEdgeOfSpeck = 32;
  std::optional<std::vector<Spot>> add(std::size_t piece, const Image& image, const Box& box,
                                       std::size_t most_specks = 0);
  // Returns the spots for the model to classify: the darkest and brightest in the channel that
  // varies most, and the roughest. These may be dust, so it adds the squares whose means are
  // extreme, if they differ. Empty if nothing was added.
  std::vector<Spot> samples() const;

 private:
  struct Range {
    double low = 0, high = 0;
    Spot lowest, highest;
  };

  struct Square {
    Spot corner;
    std::vector<double> means;  // as `ranges_`, but in the unit of the card's levels
  };

  const double tolerance_;
  const std::int64_t edge_of_square_;
  std::vector<Square> squares_;  // without specks
  std::vector<Range> ranges_;    // over small cells: the mean of each channel, then the roughness
};

}  // namespace frag::trainer
