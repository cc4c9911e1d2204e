// SPDX-License-Identifier: Apache-2.0
//
// Compares the maps of a classifier of pixels with the labels.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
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
  void set_target(Target target);

  Trial trial;
  Verdict verdict{};
  std::vector<MapExample> examples{};
  std::vector<std::pair<double, MapExample>> mistaken{};  // with the scores of their images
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

  // These two come after the last window. Regions go on from one window into the next. Objects that
  // lie mostly outside the labelled pixels of the windows do not count.
  void add_objects(const DecodedSource& pixels, ObjectMap labelled, ObjectMap found);
  void measure_regions();
  const TestedMap& map() const { return map_; }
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
  std::vector<ObjectMap> objects_;  // the same two, if it has any
};

// The tests of several images. Only the worst so far keep the windows with their mistakes.
class ImageTests {
 public:
  // Each of the sources gets that many tests, of which one will count.
  ImageTests(const LabelledImages& images, const std::vector<std::uint32_t>& sources,
             const std::vector<std::string>& classes, std::size_t variants = 1);

  // These two may be called on any thread, each source on one.
  std::span<ImageTest> of(std::uint32_t source) { return tests_.at(source); }
  void complete(std::uint32_t source);

  // `move` calls move_to() of the one that counts. The worst example comes first.
  using Move = std::function<void(std::uint32_t source, std::span<ImageTest>, PixelTest&)>;
  PixelTest joined(const Move& move) &&;

 private:
  PixelTest all_;
  std::map<std::uint32_t, std::vector<ImageTest>> tests_;
  std::mutex mutex_;  // guards `worst_`
  std::vector<std::span<ImageTest>> worst_;
};

// Those that lie mostly on labelled pixels.
ObjectMap objects_within(ObjectMap objects, const LabelImage& labels);

// Only that share of the labelled windows was tested.
VerdictWarning warning_of_sample(double share, bool more_time_helps);
VerdictWarning warning_of_one_group();

// Maps all of these images, as `predict` does. The verdict warns of those that training has seen.
PixelTest test_pixels(PixelClassifier& classifier, const LabelledImages& images, int views = 1);

}  // namespace frag::trainer
