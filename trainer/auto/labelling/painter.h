// SPDX-License-Identifier: Apache-2.0
//
// Previews the classes that painted strokes would give an image, with a head that takes a moment to
// fit (docs/scientists/workbench.md). One thread at a time.
#pragma once

#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/image/draw.h"
#include "trainer/auto/labelling/paint_blocks.h"
#include "trainer/auto/labelling/unlabelled.h"
#include "trainer/auto/pixels/pixel_choice.h"
#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

struct Preview {
  // The predicted classes, as grey values of the strokes; for a large image, of every n-th pixel.
  // Empty unless the strokes have at least two values.
  Image values;
  PageBox box{};   // the part of the page that `values` covers
  PageBox used{};  // the page within the crop; on a slide, `box` is only a part of it
  // The area of each object in the preview, in pixels.
  std::vector<std::int64_t> areas{};
};

// Asks for a preview at full resolution that outlines what `predict --separate` would find.
struct PaintedObjects {
  std::uint8_t background = 0;  // the strokes' value for background; all others are objects
  double least_area = 0;
};

class Painter {
 public:
  // `strokes` is the pattern of the masks' file names, as in a recipe. Errors as Unlabelled.
  Painter(const LabellingRequest& request, std::string strokes,
          std::optional<PaintedObjects> objects = {});

  // Rereads changed masks, and predicts the image `name`; of a slide, the part around `place`
  // (default: the middle). The result depends only on images and masks. Throws Errc::not_found for
  // an unknown image, and Errc::bad_input for one with several pages, or for a mask that is not
  // grey or has other proportions.
  Preview preview(const std::string& name, const std::optional<Point>& place = {});

 private:
  struct Features {
    std::uint32_t source = 0;
    std::size_t block = 0;
    std::vector<float> numbers{};  // [cells of the block row by row, features]
  };
  // Some painted cells of a block.
  struct Sample {
    std::string digest;  // of the mask's values in all cells of the block
    std::map<std::uint8_t, std::vector<float>> rows;  // the cells' features, by painted value
  };
  struct Strokes {
    std::string digest;  // of the mask's file
    std::map<std::size_t, Sample> blocks;
  };
  struct Taught {
    std::vector<std::uint8_t> values;  // the stroke value of each class; empty if fewer than two
    Perceptron head;
  };

  std::size_t width() const;
  std::uint32_t source_of(const std::string& name) const;
  PaintBlocks blocks_of(std::uint32_t source) const;
  std::vector<float> compute_features(std::uint32_t source, const Box& cells, std::int64_t step);
  const std::vector<float>& features_of(std::uint32_t source, const PaintBlocks& blocks,
                                        std::size_t block);
  void read_strokes(const std::filesystem::path& mask, std::uint32_t source, Strokes& strokes);
  void update_strokes();
  void add_to_sample(const Strokes& strokes, PixelSample& sample) const;
  Taught learn_from_strokes() const;

  const std::filesystem::path folder_;  // of the images
  const std::string pattern_;
  const std::uint64_t seed_;
  const std::optional<PaintedObjects> objects_;
  Unlabelled images_;
  PixelClassifier made_;          // without a head
  std::list<Features> features_;  // a cache of recent blocks, the newest first
  std::uint32_t open_source_ = 0;
  std::shared_ptr<const DecodedSource> pixels_;  // of `open_source_`; null at first
  std::map<std::string, Strokes> strokes_;       // by image
  std::optional<Taught> taught_;                 // the head for the current `strokes_`
};

}  // namespace frag::trainer
