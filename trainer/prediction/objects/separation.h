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
  By by = By::nothing;                 // then it has only connected regions
  std::vector<std::string> classes{};  // that consist of objects
  int least_area = 0;                  // by shape, in pixels

  explicit operator bool() const { return by != By::nothing; }
  // Without any separation, all classes have regions.
  bool has(const std::string& name) const;
  bool operator==(const Separated&) const = default;
};

// `by_shape` are the classes that the user has named. Errc::usage for an unknown one, for all, and
// for any if the model has depths. A `least_area` of 0 is the usual one; any other needs classes.
Separated separated_by(const ModelCard& card, const std::vector<std::string>& by_shape = {},
                       int least_area = 0);

Json to_json(const Separated& separated);
// Null is none. Errc::bad_input begins with `what`.
Separated separated_from_json(const Json& json, const std::string& what);

// Of a network of objects.
PerLabel<bool> classes_of_objects(const ModelCard& card);

// For a map of that model. Without `depths`, it is by shape.
Separation separation_for(const ModelCard& card, const Separated& separated,
                          const LabelImage* depths);

std::vector<std::uint64_t> counts_of(const ObjectMap& objects, std::size_t classes);

}  // namespace frag::trainer
