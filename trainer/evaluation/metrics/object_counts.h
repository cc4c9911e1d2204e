// SPDX-License-Identifier: Apache-2.0
//
// How the objects that a model has found in one image compare with the labelled ones
// (docs/reference/objects.md). Values and pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

namespace frag {
class ObjectMap;
}

namespace frag::trainer {

enum class ObjectFate : std::uint8_t {
  matched,   // a labelled and a found object have an IoU above 0.5
  missed,    // a labelled object that is neither matched, merged nor split
  merged,    // a found object has most of the pixels of several labelled ones
  split,     // a labelled object has most of the pixels of several found ones
  invented,  // a found object that is neither matched, merged nor split
};
inline constexpr std::array kFates{"matched", "missed", "merged", "split", "invented"};

struct ObjectCounts {
  // The number of objects per ObjectFate: labelled ones, but found ones for `invented`.
  std::array<std::size_t, kFates.size()> fates{};
  std::size_t right_class = 0;  // matched objects that also have the right class
  // The equivalent diameter of each object, in pixels.
  std::vector<float> labelled{}, found{};
  std::map<std::uint8_t, std::array<std::size_t, 2>> by_class{};  // {labelled, found}

  std::size_t of(ObjectFate fate) const { return fates[static_cast<std::size_t>(fate)]; }
  bool empty() const { return labelled.empty() && found.empty(); }
  // TP / (TP + FP + FN), which the field calls average precision; 1 without any object.
  double precision() const;
  void add(const ObjectCounts& more);
};

struct ObjectMatch {
  ObjectCounts counts;
  std::vector<ObjectFate> of_labelled, of_found;  // in the order of their objects
};

// Matches `found` with `labelled` objects by their overlap. Both maps must have the same size.
ObjectMatch match_objects(const ObjectMap& labelled, const ObjectMap& found);

}  // namespace frag::trainer
