// SPDX-License-Identifier: Apache-2.0
//
// Gives each pixel of an image its class, box by box.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "libfrag/image/label_image.h"
#include "trainer/model/pixels/mapped_tile.h"
#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

// The pixels whose probabilities decide the classes in `box`.
Box box_to_classify(const Box& box, const Box& image, double smoothing);

// [features, pixels of `box`]: the filters, then the components of each map. Any thread.
std::vector<float> pixel_features(const FilterBank& filters, std::span<const PatchMap> maps,
                                  const DecodedSource& pixels, const Box& box);

// The class numbers in `box`, as a grey image. `probabilities` is [classes, pixels of `known`],
// which includes box_to_classify(). `smoothed` gets those that decide: [classes, pixels of `box`].
// Any thread.
Image classes_in(const Box& box, std::span<const float> probabilities, const Box& known,
                 double smoothing, std::vector<float>* smoothed = nullptr);

struct PixelMap {
  LabelImage labels;
  std::vector<std::uint64_t> pixels;         // per class
  std::vector<double> mean_probabilities{};  // per class
  std::optional<double> unfamiliar{};        // above 1, the image is unlike the training images
                                             // Only if they are wanted.
  std::vector<float> probabilities{};        // [pixels row by row, classes]
  std::vector<float> mean_features{};
};

struct PixelsWanted {
  bool probabilities = false, features = false;
  int views = 1;  // of a network, as in Network::map_pixels()
};

// Errc::usage unless the classifier can give the mean of that many views.
void require_views(const PixelClassifier& classifier, int views);

// The map of one image in parts, each of which is a run of tiles.
class PixelMapping {
 public:
  // Gets the pixels of each tile, on any thread.
  using Done = std::function<void(std::uint64_t pixels)>;

  // Both must outlive it, and the classifier is packed.
  PixelMapping(PixelClassifier& classifier, const DecodedSource& pixels, PixelsWanted wanted);

  std::size_t parts() const { return (map_.labels.tiles() + tiles_of_part_ - 1) / tiles_of_part_; }
  // On all threads, unless side_by_side() calls it.
  void compute(std::size_t part, const Done& done);
  // After all parts.
  PixelMap finish() &&;

 private:
  MappedTile by_perceptron(std::size_t tile, const Box& known) const;
  void record(const MappedTile& tile, const Done& done);

  PixelClassifier& classifier_;
  const DecodedSource& pixels_;
  const PixelsWanted wanted_;
  const Box image_;
  PixelMap map_;
  const std::size_t tiles_of_part_;
  std::vector<PatchMap> patches_;
  // By tile, so that the order of the threads changes no bit.
  std::vector<std::vector<double>> probability_sums_, feature_sums_, block_sums_;
  std::mutex counting_;  // guards the blocks and the map's counts of pixels
  std::vector<JudgedBlock> blocks_;
};

// All parts at once.
PixelMap map_pixels(PixelClassifier& classifier, const DecodedSource& pixels,
                    PixelsWanted wanted = {});

}  // namespace frag::trainer
