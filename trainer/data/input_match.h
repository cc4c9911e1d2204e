// SPDX-License-Identifier: Apache-2.0
//
// Compares a network's training data with the data that it is given. Every command that gives it
// data calls compare_input(), and then adapts the data or reports the difference. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/option_names.h"
#include "trainer/data/fragment_set.h"

namespace frag::trainer {

// Builds a histogram of the pixel intensities of fragments, to find their range (Levels).
class LevelCounter {
 public:
  void add(const FragmentSet& set);
  // The range of intensities in all fragments that were added; nullopt if there were none.
  std::optional<Levels> levels() const;

  // Serialises the histogram of class 0. Another counter merges it with add(numbers).
  std::vector<std::uint64_t> numbers() const;
  void add(const std::vector<std::uint64_t>& numbers);

 private:
  std::map<std::uint32_t, std::vector<std::uint64_t>> counts_;  // a histogram per class
  bool coloured_ = false;
};

// The properties of data that matter to a network. An absent one is unknown, and is not compared.
struct InputFacts {
  std::optional<std::int64_t> tile{};  // edge in pixels; 0: a fragment is a whole image
  std::int64_t image_edge = 0;         // of whole images, if all are squares of one size
  std::optional<Recipe> recipe{};
  std::optional<PixelSizes> pixel_sizes{};
  std::int64_t channels = 0;  // 0: unknown
  int bits = 0;               // per channel; 0: unknown
  std::optional<Levels> levels{};
  bool all_classes = true;          // false if `levels` may come from one dark class alone
  bool scales_to_nearest = false;   // to the nearest of `pixel_sizes`, not their median
  std::vector<std::string> dyes{};  // the names of the picked channels; empty: unknown

  // The pixel size (µm) that an image of pixel size `size` is scaled to. Needs `pixel_sizes`.
  double scaled(double size) const;
};

InputFacts facts_of(const ModelCard& card);
// The properties of a dataset. `sample` comes from `catalog` and gives the levels; it may be empty.
InputFacts facts_of(const Catalog& catalog, const FragmentSet& sample);

// The advice to append to a message that images are much darker or brighter than in training.
inline std::string advice_on_levels() {
  return "; if the camera or its bits changed, train again on images cut with <contrast "
         "stretch>"_spelled;
}

enum class Aspect { tile, pixel_size, level, crop, contrast, channels, bits, levels };

struct Difference {
  Aspect aspect = Aspect::tile;
  std::string text;    // "the pixel size is 2 µm, but 1 µm in training"
  std::string option;  // the option of `frag cut` that removes the difference; may be empty
  bool severe = true;  // false: the difference deserves only a note

  // `text`, followed by advice on how to cut the images so that the difference disappears.
  std::string with_advice() const;
};

// Lists how `given` differs from `trained`. Fragments of another size match if they show as many
// µm. Pixel sizes may lie 10 % outside the trained range, and the top levels differ threefold.
std::vector<Difference> compare_input(const InputFacts& trained, const InputFacts& given);

bool differs_in(const std::vector<Difference>& differences, Aspect aspect);

// A note for the user if the training images' pixel sizes span a factor of 1.5 or more; else empty.
std::string magnification_note(const ModelCard& card);

// Formats `crop` as the value of --crop, such as "top=2,bottom=64".
std::string crop_text(const Crop& crop);

// Formats a pixel size with three significant digits and its unit, such as "0.325 µm".
std::string pixel_size_text(double micrometres);

}  // namespace frag::trainer
