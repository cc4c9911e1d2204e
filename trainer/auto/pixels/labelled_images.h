// SPDX-License-Identifier: Apache-2.0
//
// The images of prepared data, with their masks or outlines at full resolution.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/labels/masks/label_map.h"
#include "trainer/auto/prepare/preparing_types.h"
#include "trainer/model/predict/picture.h"

namespace frag::trainer {

class PixelLabels {
 public:
  PixelLabels(LabelMap map, std::vector<std::uint8_t> numbers)
      : map_(std::move(map)), numbers_(std::move(numbers)) {}

  // A grey image of class numbers, with LabelMap::kNone for no class.
  Image part(const Box& box) const;

 private:
  LabelMap map_;
  std::vector<std::uint8_t> numbers_;  // for those of the map
};

class LabelledImages {
 public:
  // `data` has label files, and must outlive it. `sources` are those to take.
  LabelledImages(const PreparedData& data, std::vector<std::uint32_t> sources);

  const PreparedData& data() const { return data_; }
  const Catalog& catalog() const { return data_.folder->catalog(); }
  const std::vector<std::uint32_t>& sources() const { return sources_; }

  // The classes that the labels have, in the recipe's order. Reads all outlines.
  std::vector<std::string> classes() const;
  // For the source at that size. Errc::bad_input if it has a class that is not among `classes`.
  // Any thread.
  PixelLabels labels_of(std::uint32_t source, const Box& size,
                        const std::vector<std::string>& classes) const;

  // Calls `work` for these sources on all threads, prepared as the card says, or else as they are
  // cut. A source that cannot be read is an error.
  void for_each(const std::vector<std::uint32_t>& sources, const ModelCard* card,
                const std::string& phase, const std::function<void(const Picture&)>& work) const;

 private:
  const PreparedData& data_;
  std::vector<std::uint32_t> sources_;
};

}  // namespace frag::trainer
