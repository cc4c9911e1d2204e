// SPDX-License-Identifier: Apache-2.0
//
// Finds what a prediction may pass over, such as empty glass: pieces of an image that are even and
// alike. Whether it does is for the model to say, on the spots where they differ most.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "libfrag/image/image.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// Smaller images are always computed in full.
inline constexpr std::int64_t kLeastPixelsToPassOver = std::int64_t{1} << 22;
// The probability with which the model must give all samples one class.
inline constexpr float kSureOfEven = 0.9F;

class EvenArea {
 public:
  struct Spot {
    std::size_t piece = 0;
    std::int64_t x = 0, y = 0;  // in its image
    bool operator==(const Spot&) const = default;
  };

  // The levels of training are the yardstick. Without them, nothing is even. A sample shows the
  // model at least the square of that edge around its spot.
  EvenArea(const ModelCard& card, std::int64_t edge_of_square);

  // Adds that box of the image as a piece, if the area then is still even. Up to `most_specks` of
  // its squares may have something else, such as dust; it returns these, for the model to look at
  // too.
  static constexpr int kEdgeOfSpeck = 32;
  std::optional<std::vector<Spot>> add(std::size_t piece, const Image& image, const Box& box,
                                       std::size_t most_specks = 0);
  // The darkest and the brightest in the channel that varies most, and the roughest. These may be
  // dust, so it adds the squares that are extreme as a whole, if they differ. None without pieces.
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
