// SPDX-License-Identifier: Apache-2.0
//
// Compares the maps of a classifier of pixels with the labels.
#pragma once

#include <cstdint>
#include <mutex>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/image/label_image.h"
#include "trainer/auto/pixels/labelled_images.h"
#include "trainer/model/pixels/pixel_classifier.h"
#include "trainer/report/report.h"

namespace frag::trainer {

struct PixelTest {
  PixelTest(std::vector<std::string> classes, const LabelledImages& images);

  Trial trial;
  Verdict verdict{};
  std::vector<MapExample> examples{};
  std::vector<std::pair<double, MapExample>> mistaken{};  // with the accuracies of their images
};

// Collects one image's windows.
class ImageTest {
 public:
  // With `is_shown`, it keeps the most varied window as an example. Until forget_mistakes(), it
  // also keeps the one with most mistakes.
  ImageTest(std::string name, std::uint32_t group, std::size_t classes, bool is_shown);

  // Both have class numbers, for that box of the pixels, which is a tile of a LabelImage.
  void add(const DecodedSource& pixels, const Box& box, const Image& labels,
           const Image& predicted);

  // After the last window. Regions go on from one window into the next.
  void measure_regions();
  const PixelCounts& counts() const { return map_.counts; }
  void forget_mistakes() { mistaken_ = {}; }
  // Nothing, if it has no labelled pixel. `coverage` as in TestedMap; default: that of its
  // windows. `fold` is the one that held it out, if any.
  void move_to(PixelTest& test, std::optional<double> coverage = {},
               std::optional<std::uint32_t> fold = {});

 private:
  std::string name_;
  std::uint32_t group_;
  TestedMap map_;
  bool is_shown_;
  double area_ = 0;
  double variety_ = -1;  // the labelled pixels of the example, without its commonest class
  double mistakes_ = -1;
  MapExample example_, mistaken_;
  // Until then: the labels and the map, with the tiles that they have so far.
  std::vector<LabelImage> joined_;
  std::vector<bool> is_joined_;
};

// Lets only the worst images so far keep the windows with their mistakes. Thread-safe.
class WorstImage {
 public:
  // The tests of one image, which are complete and must not move. It has their regions measured.
  void consider(std::span<ImageTest> tests);

 private:
  std::mutex mutex_;
  std::vector<std::span<ImageTest>> kept_;
};

// Call after all move_to().
void show_worst_first(PixelTest& test);

// Only that share of the labelled windows was tested.
VerdictWarning warning_of_sample(double share, bool more_time_helps);

// Whether the image at that place among this many is an example in the report.
bool is_example(std::size_t place, std::size_t images);

// Maps all of these images, as `predict` does. The verdict warns of those that training has seen.
PixelTest test_pixels(PixelClassifier& classifier, const LabelledImages& images, int views = 1);

}  // namespace frag::trainer
