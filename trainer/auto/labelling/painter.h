// SPDX-License-Identifier: Apache-2.0
//
// Shows what strokes would teach: the classes of an image, from a head that takes a moment to fit
// (docs/scientists/workbench.md). One thread at a time.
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
  // Grey, with the values of the strokes. Of a large image, it has every n-th pixel. Empty unless
  // the strokes have two values.
  Image values;
  PageBox box{};   // that it covers
  PageBox used{};  // what the crop leaves; on a slide, `box` is only a part of it
  // Of the objects that it shows, in pixels.
  std::vector<std::int64_t> areas{};
};

// A preview then has every pixel, and only the outlines of the objects that `predict --separate`
// would find.
struct PaintedObjects {
  std::uint8_t background = 0;  // its value in the strokes; all others are objects
  double least_area = 0;
};

class Painter {
 public:
  // `strokes` is a pattern for masks, as in a recipe. Errors as Unlabelled.
  Painter(const LabellingRequest& request, std::string strokes,
          std::optional<PaintedObjects> objects = {});

  // Reads the masks that have changed. The result follows from the images and the masks alone. Of
  // a slide, it shows the part around that pixel of the page, or else around its middle.
  // Errc::not_found for an unknown image. Errc::bad_input for one with several pages, and for a
  // mask that is not grey or has other proportions.
  Preview preview(const std::string& name, const std::optional<Point>& place = {});

 private:
  struct Features {
    std::uint32_t source = 0;
    std::size_t block = 0;
    std::vector<float> numbers{};  // [cells of the block row by row, features]
  };
  // Some painted cells of a block.
  struct Sample {
    std::string digest;                               // of the values of all its cells
    std::map<std::uint8_t, std::vector<float>> rows;  // their features, by value
  };
  struct Strokes {
    std::string digest;  // of their file
    std::map<std::size_t, Sample> blocks;
  };
  struct Taught {
    std::vector<std::uint8_t> values;  // by the head's classes; empty unless there are two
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
  std::list<Features> features_;  // of the last blocks, the newest first
  std::uint32_t open_source_ = 0;
  std::shared_ptr<const DecodedSource> pixels_;  // of that source; null at first
  std::map<std::string, Strokes> strokes_;       // by image
  std::optional<Taught> taught_;                 // by these strokes
};

}  // namespace frag::trainer
