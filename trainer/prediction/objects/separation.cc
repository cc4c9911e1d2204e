// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/objects/separation.h"

#include <algorithm>
#include <array>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "trainer/data/compute_threads.h"
#include "trainer/evaluation/metrics/region_sizes.h"

namespace frag::trainer {
namespace {

constexpr std::array<std::string_view, 4> kWaysToSeparate{"", "shape", "depth", "masks"};
constexpr auto kDefaultLeastArea = static_cast<int>(kLeastRegionArea);

PerLabel<bool> flags_of_classes(const ModelCard& card, const Separated& separated) {
  PerLabel<bool> flags{};
  for (std::size_t c = 0; c < card.classes.size(); ++c) flags[c] = separated.has(card.classes[c]);
  return flags;
}

}  // namespace

bool Separated::has(const std::string& name) const {
  return by == By::nothing || std::ranges::contains(classes, name);
}

Separated separated_by(const ModelCard& card, const std::vector<std::string>& by_shape,
                       int least_area) {
  if (least_area < 0 || (least_area > 0 && by_shape.empty()))
    throw Error(Errc::usage, "<least_area> takes a positive number, and needs <separate>"_spelled);
  const bool has_depths = task_of(card.target).has_depths;
  if (has_depths && !by_shape.empty())
    throw Error(Errc::usage,
                "this model has learned to separate its objects; leave out <separate>"_spelled);
  for (const std::string& name : by_shape) {
    if (!std::ranges::contains(card.classes, name))
      throw Error(Errc::usage, "<separate>: "_spelled + is_none_of(name, card.classes));
  }
  if (!has_depths && by_shape.empty()) return {};
  Separated made{has_depths ? Separated::By::depth : Separated::By::shape};
  for (const std::string& name : card.classes) {
    if (has_depths ? !is_ground(card.labels, name) : std::ranges::contains(by_shape, name))
      made.classes.push_back(name);
  }
  if (!has_depths) made.least_area = least_area > 0 ? least_area : kDefaultLeastArea;
  if (!has_depths && made.classes == card.classes)
    throw Error(
        Errc::usage,
        "objects have a shape only against a background; leave that out of <separate>"_spelled);
  return made;
}

Json to_json(const Separated& separated) {
  if (!separated) return {};
  return {{"by", kWaysToSeparate.at(static_cast<std::size_t>(separated.by))},
          {"classes", separated.classes},
          {"least_area", separated.least_area}};
}

Separated separated_from_json(const Json& json, const std::string& what) {
  if (json.is_null()) return {};
  const auto* const way =
      std::ranges::find(kWaysToSeparate, json_get<std::string>(json, "by", what));
  if (way == kWaysToSeparate.end())
    throw Error(Errc::bad_input, what + " is from a later release of libfrag; install that");
  return {static_cast<Separated::By>(way - kWaysToSeparate.begin()),
          json_get<std::vector<std::string>>(json, "classes", what),
          json_get_or(json, "least_area", 0, what)};
}

PerLabel<bool> classes_of_objects(const ModelCard& card) {
  return flags_of_classes(card, separated_by(card));
}

Separation separation_for(const ModelCard& card, const Separated& separated,
                          const LabelImage* depths) {
  Separation how{.classes = flags_of_classes(card, separated),
                 .depths = depths,
                 .least_area = static_cast<double>(separated.least_area),
                 .for_each = side_by_side};
  if (depths == nullptr) return how;
  how.least_height = card.objects.least_depth;
  how.prominence = card.objects.prominence;
  how.least_area = card.objects.least_area;
  return how;
}

std::vector<std::uint64_t> counts_of(const ObjectMap& objects, std::size_t classes) {
  std::vector<std::uint64_t> counts(classes);
  for (const MapObject& one : objects.objects()) ++counts.at(one.class_number);
  return counts;
}

}  // namespace frag::trainer
