// SPDX-License-Identifier: Apache-2.0
//
// From an image file to the pixels that fragments are rendered from: page, level, crop, scale,
// channels and contrast, as given by a source's row and the recipe.
//
// Immutable; thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/dataset/source_table.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/image.h"

namespace frag {

// Where a source lies on its page, in the page's pixels at full resolution. The source's point
// (u, v) is at (x + u * pixel_width, y + v * pixel_height).
struct Footprint {
  double x = 0, y = 0;
  double pixel_width = 1, pixel_height = 1;
  double micrometres_per_pixel = 0;   // of the source; 0: unknown
  double origin_x = 0, origin_y = 0;  // of the page's scanned area, from which QuPath counts
};

class SourcePixels {
 public:
  // Sources with more bytes of pixels than this are read by region if their format allows it.
  static constexpr std::int64_t kWholeBytes = std::int64_t{512} << 20;

  // Uses the page, level, box, picked channels, size, channels, bits and stretch of `row`.
  // Errc::bad_input if the page does not exist, the box extends beyond it, or there are too many
  // pixels for the recipe.
  SourcePixels(ImageFile file, const Source& row, const Recipe& recipe,
               std::int64_t whole_bytes = kWholeBytes);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  const Footprint& footprint() const { return footprint_; }
  const ImageFile& file() const { return file_; }
  // True if whole() would take more than `whole_bytes` and region() reads only the requested
  // pixels.
  bool by_region() const { return by_region_; }

  Image whole() const { return corrected(uncorrected()); }
  // The whole image before contrast is corrected, with the bits of the file if that is to come.
  Image uncorrected() const;
  // Corrects the contrast of an uncorrected image or band, and gives it the dataset's bits.
  Image corrected(Image pixels) const;
  // The pixels before scale and contrast, as stored in a stripped dataset.
  Image as_stored() const { return read(box_); }
  // The pixels of a box inside width() x height().
  Image region(const Box& box) const;
  // The whole image at low resolution: its longer edge has at most `most` pixels.
  Image overview(std::int64_t most) const;
  // All pixels in bands from top to bottom; one band if the image is held in memory.
  using VisitBand = std::function<void(std::int64_t top, const Image& band)>;
  void for_each_band(const VisitBand& visit) const;
  // The same before contrast is corrected.
  void for_each_uncorrected_band(const VisitBand& visit) const;

 private:
  Image read(const Box& box) const;
  Image uncorrected(const Box& box) const;
  // Corrects one channel, or all of them together.
  void correct(Image& pixels, std::size_t channel) const;
  Image shrink(std::int64_t width, std::int64_t height) const;

  ImageFile file_;
  std::uint32_t page_;
  ReadOptions options_;
  Box box_;  // in the level's pixels
  Footprint footprint_;
  std::int64_t width_, height_;
  std::int64_t channels_;
  int bits_;
  std::vector<Stretch> stretch_;
  Contrast contrast_;
  std::size_t separate_;  // channels with a contrast of their own; 0: they share one
  bool scaled_;
  bool scales_regions_;  // by scaling.h; otherwise OpenCV scales the whole image
  bool reads_blocks_;    // the file gives a region without decoding all
  bool by_region_;
};

// A pixel size from outside the file.
struct StatedScale {
  double micrometres_per_pixel = 0;  // at full resolution; 0: none
  bool overrules = false;            // it also counts if the page gives its own
};

// Errc::bad_input if the samples of the page have no fixed white, and the recipe corrects no
// contrast.
void require_white(const ImageFile& file, std::uint32_t page, const Recipe& recipe);

// Fills in the box, size, channels, bits and pixel size of `row` from its page, its box (if given)
// and the recipe. Errc::bad_input with the reason if the page cannot become a source. From
// decoder 3 on, it leaves out a data bar, and a source of level 0 that is scaled gets the nearest
// finer level. It reads pixels only to find a round field of view.
void lay_out_source(const ImageFile& file, const Recipe& recipe, Source& row,
                    StatedScale stated = {});

// XXH3-128 of all pixels, like pixel_digest(), band by band.
std::string digest_of(const SourcePixels& pixels);

}  // namespace frag
