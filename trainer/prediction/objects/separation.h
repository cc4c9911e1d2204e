// SPDX-License-Identifier: Apache-2.0
//
// How the maps of a model become objects. Values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/image/objects/watershed.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// Where the objects of a prediction come from.
struct Separated {
  enum class By { nothing, shape, depth, masks };
  By by = By::nothing;                 // with `nothing`, there are only connected regions
  std::vector<std::string> classes{};  // the classes that consist of objects
  int least_area = 0;                  // in pixels; only for the separation by shape

  explicit operator bool() const { return by != By::nothing; }
  // Whether the class `name` consists of objects. True for all classes if nothing is separated.
  bool has(const std::string& name) const;
  bool operator==(const Separated&) const = default;
};

// Decides how objects are separated: by the model's depths, or by shape for the classes `by_shape`.
// A `least_area` of 0 is the default; any other needs `by_shape`. Errc::usage if `by_shape` has an
// unknown class or all classes, or any although the model has depths.
Separated separated_by(const ModelCard& card, const std::vector<std::string>& by_shape = {},
                       int least_area = 0);

Json to_json(const Separated& separated);
// Parses the result of to_json(); null means no separation. Errc::bad_input begins with `what`.
Separated separated_from_json(const Json& json, const std::string& what);

// Returns for each class of a network of objects whether it has objects; the background has none.
PerLabel<bool> classes_of_objects(const ModelCard& card);

// Returns the settings for separate_objects() on a map of that model; by shape if `depths` is null.
Separation separation_for(const ModelCard& card, const Separated& separated,
                          const LabelImage* depths);

std::vector<std::uint64_t> counts_of(const ObjectMap& objects, std::size_t classes);

}  // namespace frag::trainer
