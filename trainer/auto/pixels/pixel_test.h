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
  std::vector<std::pair<double, MapExample>> mistaken{};  // worst windows, with their image's score
};

// Compares one image's predicted map with its labels, window by window.
class ImageTest {
 public:
  // If `is_shown`, the window with the most varied labels is kept as an example for the report. The
  // window with the most mistakes is kept in any case, until forget_mistakes().
  ImageTest(std::string name, std::uint32_t group, std::size_t classes, bool is_shown);

  // Counts one window. `box` is a tile of a LabelImage; `labels` and `predicted` hold its classes.
  void add(const DecodedSource& pixels, const Box& box, const Image& labels,
           const Image& predicted);

  // Matches the `found` objects with the `labelled` ones. Call it after the last add(). Objects
  // that lie mostly outside the labelled pixels of the windows do not count.
  void add_objects(const DecodedSource& pixels, ObjectMap labelled, ObjectMap found);
  // After the last add(): measures regions or objects across windows, if the labels are complete.
  void measure_regions();
  const TestedMap& map() const { return map_; }
  const PixelCounts& counts() const { return map_.counts; }
  void forget_mistakes() { mistaken_ = {}; }
  // Appends this image to `test`, unless it has no labelled pixel. `coverage` is the labelled share
  // of its pixels; default: that of its windows. `fold` is the fold that held it out, if any.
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
  // The labels and the predicted map, filled tile by tile until measure_regions().
  std::vector<LabelImage> joined_;
  std::vector<ObjectMap> objects_;  // the labelled and the found ones, after add_objects()
};

// The tests of several images. Only the worst so far keep the windows with their mistakes.
class ImageTests {
 public:
  // Makes `variants` tests per source, such as one per smoothing. Only one of them will count.
  ImageTests(const LabelledImages& images, const std::vector<std::uint32_t>& sources,
             const std::vector<std::string>& classes, std::size_t variants = 1);

  // The tests of `source`, one per variant. Threads may work on different sources at once.
  std::span<ImageTest> of(std::uint32_t source) { return tests_.at(source); }
  // Finishes the tests of `source` after its last window. Threads may complete different sources.
  void complete(std::uint32_t source);

  // Picks the variant of `source` that counts, and calls its move_to() with the PixelTest.
  using Move = std::function<void(std::uint32_t source, std::span<ImageTest>, PixelTest&)>;
  // Joins all images into one test, calling `move` for each. The worst example comes first.
  PixelTest joined(const Move& move) &&;

 private:
  PixelTest all_;
  std::map<std::uint32_t, std::vector<ImageTest>> tests_;
  std::mutex mutex_;  // guards `worst_`
  std::vector<std::span<ImageTest>> worst_;
};

// Returns the `objects` that lie mostly on labelled pixels.
ObjectMap objects_within(ObjectMap objects, const LabelImage& labels);

// The warning that only `share` of the area of the labelled windows was tested.
VerdictWarning warning_of_sample(double share, bool more_time_helps);
VerdictWarning warning_of_one_group();

// Maps `images` as `predict` does and judges the maps. The verdict warns if training saw any.
PixelTest test_pixels(PixelClassifier& classifier, const LabelledImages& images, int views = 1);

}  // namespace frag::trainer
