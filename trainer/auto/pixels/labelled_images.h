// SPDX-License-Identifier: Apache-2.0
//
// The images of prepared data, with their masks.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/image/objects/object_map.h"
#include "trainer/auto/prepare/preparing_types.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// The mask of a source, and the extent of the image that it labels, which may have another size.
struct PixelLabels {
  LabelImage mask;
  Box image;

  // The labels within `box` of the image, as a grey image of class numbers and kUnlabelled.
  Image part(const Box& box) const { return mask.resized(image.width, image.height, box); }
};

class LabelledImages {
 public:
  // Gives access to the images `sources` of `data`, which must outlive this object.
  LabelledImages(const PreparedData& data, std::vector<std::uint32_t> sources);

  const PreparedData& data() const { return data_; }
  const Catalog& catalog() const { return data_.folder->catalog(); }
  const std::vector<std::uint32_t>& sources() const { return sources_; }

  // The class names in the recipe's order; if it names none, those found in the masks, sorted.
  std::vector<std::string> classes() const;
  // Reads the mask of `source` for an image of that `size`, with indices into `classes` as labels.
  // Throws Errc::bad_input if the mask has a class that `classes` lacks. Thread-safe.
  PixelLabels labels_of(std::uint32_t source, const Box& size,
                        const std::vector<std::string>& classes) const;

  // Reads the labelled objects of `source`, resized to `labels.image`. Each object gets the class
  // of most of its pixels. Thread-safe.
  ObjectMap objects_of(std::uint32_t source, const PixelLabels& labels) const;

  // The share of the source's pixels that have a label.
  double coverage_of(std::uint32_t source) const;
  bool are_one_group(const std::vector<std::uint32_t>& sources) const;
  // The cross-validation fold of each of `sources`. Groups stay together, unless there is only one.
  std::vector<std::uint32_t> folds_of(const std::vector<std::uint32_t>& sources,
                                      std::uint64_t seed) const;

  // Reads `sources` (all, if empty) and calls `work` for each, in parallel. The images are prepared
  // as `card` says, or as they were cut if it is null. Throws if a source cannot be read.
  void for_each(const std::vector<std::uint32_t>& sources, const ModelCard* card,
                const std::string& phase, const std::function<void(const Picture&)>& work) const;
  // Lets long `work` in for_each() report a further share of its image as done. Thread-safe.
  using Advance = std::function<void(double share)>;
  void for_each(const std::vector<std::uint32_t>& sources, const ModelCard* card,
                const std::string& phase,
                const std::function<void(const Picture&, const Advance&)>& work) const;

 private:
  const PreparedData& data_;
  std::vector<std::uint32_t> sources_;
};

}  // namespace frag::trainer
