// SPDX-License-Identifier: Apache-2.0
//
// An image overlaid with the classes of its fragments, or with the evidence for its class, for
// people.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/image/draw.h"
#include "libfrag/image/image.h"
#include "trainer/evaluation/point_count/counted_classes.h"
#include "trainer/prediction/pixel_map.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {

// The longest edge of a map, in pixels, if the image itself is larger.
inline constexpr std::int64_t kMapEdge = 2048;

// What to lay over an image.
struct Overlay {
  struct Line {
    Colour colour;
    std::string text;
  };

  Image colours;  // RGB, of any size
  Image opacity;  // grey, of the same size
  std::vector<Line> legend;
};

// For each fragment, the area nearest to its centre in the colour of its class, the more opaque the
// more probable the class. Areas of excluded fragments stay clear. The legend has the share of each
// class. Only the first angle is used. `prediction` belongs to `picture`. Any thread.
Overlay overlay_of_classes(const Picture& picture, const PicturePrediction& prediction,
                           const ModelCard& card);

// By class: its share of the area that overlay_of_classes() colours.
std::vector<double> area_shares(const Picture& picture, const PicturePrediction& prediction,
                                std::size_t classes);

// Each pixel in the colour of its class, or else the outline of each object. It has the size of a
// map, or with `is_fine` that of the image, up to 4,096 pixels per edge.
Overlay overlay_of_pixels(const PixelMap& map, const ModelCard& card, bool is_fine,
                          const CountedClasses& counted = {});

// "31.2 %", or "left out" for NaN.
std::string share_text(double share);

// `image` as RGB, with each pixel tinted by its class. A number beyond the classes stays clear.
Image with_classes(const Image& image, const Image& numbers, const std::vector<Colour>& colours);
// The same for ObjectMap::outlines_in(), which are opaque.
Image with_outlines(const Image& image, const Image& codes, const std::vector<Colour>& colours);
// Those of all objects in an image of that size, with their classes.
Image outlines_of(const ObjectMap& objects, std::int64_t width, std::int64_t height,
                  int thickness = 1);

// For an image that is `width` pixels and that many micrometres wide. It is 1, 2 or 5 times a power
// of ten long, and at most a quarter of that.
struct ScaleBar {
  ScaleBar(std::int64_t width, double micrometres);

  std::int64_t pixels;
  std::string text;
};

// The evidence for the image's class in its colour, the more opaque the stronger. `maps` are for
// the fragments of the first angle.
Overlay overlay_of_evidence(const Picture& picture, const PicturePrediction& prediction,
                            const ModelCard& card, const ActivationMaps& maps);

// RGB: the image at the size of its overlay; below it, a scale bar if its pixel size is known, its
// name and the legend.
Image draw_map(const Picture& picture, const Overlay& overlay);

// The image at its own size, without a legend, as a pyramidal OME-TIFF.
void write_map(const std::filesystem::path& path, const Picture& picture, const Overlay& overlay);

// One fragment (RGB) with its evidence for a class over it.
Image with_evidence(const Image& fragment, const ActivationMaps& maps, std::size_t number,
                    Colour colour);

}  // namespace frag::trainer
