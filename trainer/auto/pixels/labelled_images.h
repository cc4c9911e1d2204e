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

// The mask of a source, for an image of it that may have another size.
struct PixelLabels {
  LabelImage mask;
  Box image;

  // A grey image of class numbers and kUnlabelled.
  Image part(const Box& box) const { return mask.resized(image.width, image.height, box); }
};

class LabelledImages {
 public:
  // `data` must outlive it. `sources` are those to take.
  LabelledImages(const PreparedData& data, std::vector<std::uint32_t> sources);

  const PreparedData& data() const { return data_; }
  const Catalog& catalog() const { return data_.folder->catalog(); }
  const std::vector<std::uint32_t>& sources() const { return sources_; }

  // The classes that the labels have, in the recipe's order.
  std::vector<std::string> classes() const;
  // For the source at that size. Errc::bad_input if it has a class that is not among `classes`.
  // Any thread.
  PixelLabels labels_of(std::uint32_t source, const Box& size,
                        const std::vector<std::string>& classes) const;

  // Those of a source at the size of its labels, each with the class of most of its pixels. Any
  // thread.
  ObjectMap objects_of(std::uint32_t source, const PixelLabels& labels) const;

  // The share of the source's pixels that have a label.
  double coverage_of(std::uint32_t source) const;
  bool are_one_group(const std::vector<std::uint32_t>& sources) const;
  // A fold for each of these sources. It keeps groups together, unless there is only one.
  std::vector<std::uint32_t> folds_of(const std::vector<std::uint32_t>& sources,
                                      std::uint64_t seed) const;

  // Calls `work` for these sources on all threads, prepared as the card says, or else as they are
  // cut. A source that cannot be read is an error.
  void for_each(const std::vector<std::uint32_t>& sources, const ModelCard* card,
                const std::string& phase, const std::function<void(const Picture&)>& work) const;
  // The same for long work, which tells the share of its image that it has added, from any thread.
  using Advance = std::function<void(double share)>;
  void for_each(const std::vector<std::uint32_t>& sources, const ModelCard* card,
                const std::string& phase,
                const std::function<void(const Picture&, const Advance&)>& work) const;

 private:
  const PreparedData& data_;
  std::vector<std::uint32_t> sources_;
};

}  // namespace frag::trainer
