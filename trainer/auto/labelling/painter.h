// SPDX-License-Identifier: Apache-2.0
//
// Shows what strokes would teach: the classes of an image, from a head that takes a moment to fit
// (docs/how-to/labelling.md). One thread at a time.
#pragma once

#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <vector>

#include "trainer/auto/labelling/unlabelled.h"
#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

struct Preview {
  // Grey, with the values of the strokes. Of a large image, it has every n-th pixel. Empty unless
  // the strokes have two values.
  Image values;
  std::array<double, 4> box{};  // that it covers on the page: left, top, width and height
};

class Painter {
 public:
  // `strokes` is a pattern for masks, as in a recipe. Errors as Unlabelled.
  Painter(const LabellingRequest& request, std::string strokes);

  // Reads the masks that have changed. The result follows from the images and the masks alone.
  // Errc::not_found for an unknown image. Errc::bad_input for one with several pages or over
  // 2^24 pixels, and for a mask that is not grey or has another size.
  Preview preview(const std::string& name);

 private:
  // The features of every `step`-th pixel in both directions.
  struct Grid {
    std::uint32_t source = 0;
    std::int64_t step = 1, columns = 0, rows = 0;
    std::array<double, 4> box{};  // as in Preview
    std::int64_t page_width = 0, page_height = 0;
    std::vector<float> features{};  // [rows, columns, features]
  };
  struct Strokes {
    std::string digest;  // of their file
    std::vector<float> features;
    std::vector<std::uint8_t> values;
  };

  std::size_t width() const;
  std::uint32_t source_of(const std::string& name) const;
  Grid compute_grid(std::uint32_t source);
  const Grid& grid_of(std::uint32_t source);
  Strokes read_strokes(const std::filesystem::path& mask, const Grid& grid) const;
  void update_strokes();

  const std::filesystem::path folder_;  // of the images
  const std::string pattern_;
  const std::uint64_t seed_;
  Unlabelled images_;
  PixelClassifier made_;                    // without a head
  std::list<Grid> grids_;                   // of the last images, the newest first
  std::map<std::string, Strokes> strokes_;  // by image
};

}  // namespace frag::trainer
