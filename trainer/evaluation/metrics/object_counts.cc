// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/object_counts.h"

#include <algorithm>
#include <map>
#include <utility>

#include "libfrag/image/objects/object_map.h"
#include "trainer/evaluation/metrics/region_sizes.h"

namespace frag::trainer {
namespace {

// The pixels that a labelled and a found object share, by their places.
using Overlaps = std::map<std::pair<std::uint32_t, std::uint32_t>, std::int64_t>;

Overlaps overlaps_of(const ObjectMap& labelled, const ObjectMap& found) {
  Overlaps all;
  for (const ObjectRun& run : labelled.runs()) {
    found.for_each_run({run.begin, run.y, run.end - run.begin, 1}, [&](const ObjectRun& other) {
      all[{run.object, other.object}] += other.end - other.begin;
    });
  }
  return all;
}

std::vector<float> diameters_of(const ObjectMap& map) {
  std::vector<float> all;
  all.reserve(map.objects().size());
  for (const MapObject& one : map.objects())
    all.push_back(static_cast<float>(equivalent_diameter(static_cast<double>(one.area))));
  return all;
}

}  // namespace

double ObjectCounts::precision() const {
  const std::size_t matched = of(ObjectFate::matched);
  return empty() ? 1
                 : static_cast<double>(matched) /
                       static_cast<double>(labelled.size() + found.size() - matched);
}

void ObjectCounts::add(const ObjectCounts& more) {
  for (std::size_t i = 0; i < fates.size(); ++i) fates[i] += more.fates[i];
  right_class += more.right_class;
  for (const auto& [number, both] : more.by_class)
    std::ranges::transform(by_class[number], both, by_class[number].begin(), std::plus());
  labelled.insert(labelled.end(), more.labelled.begin(), more.labelled.end());
  found.insert(found.end(), more.found.begin(), more.found.end());
}

ObjectMatch match_objects(const ObjectMap& labelled, const ObjectMap& found) {
  ObjectMatch made{{.labelled = diameters_of(labelled), .found = diameters_of(found)},
                   std::vector(labelled.objects().size(), ObjectFate::missed),
                   std::vector(found.objects().size(), ObjectFate::invented)};
  for (const MapObject& one : labelled.objects()) ++made.counts.by_class[one.class_number][0];
  for (const MapObject& one : found.objects()) ++made.counts.by_class[one.class_number][1];
  const Overlaps overlaps = overlaps_of(labelled, found);
  // How many objects of the other kind lie mostly within each.
  std::vector<int> in_labelled(made.of_labelled.size()), in_found(made.of_found.size());
  for (const auto& [places, shared] : overlaps) {
    in_found[places.second] += 2 * shared > labelled.objects()[places.first].area ? 1 : 0;
    in_labelled[places.first] += 2 * shared > found.objects()[places.second].area ? 1 : 0;
  }
  for (const auto& [places, shared] : overlaps) {
    const auto [l, f] = places;
    const MapObject &truth = labelled.objects()[l], &answer = found.objects()[f];
    if (3 * shared <= truth.area + answer.area) continue;
    made.of_labelled[l] = made.of_found[f] = ObjectFate::matched;
    made.counts.right_class += truth.class_number == answer.class_number ? 1 : 0;
  }
  for (const auto& [places, shared] : overlaps) {
    const auto [l, f] = places;
    if (made.of_labelled[l] == ObjectFate::matched) continue;
    const bool is_merged = in_found[f] > 1 && 2 * shared > labelled.objects()[l].area;
    if (!is_merged && (in_labelled[l] < 2 || 2 * shared <= found.objects()[f].area)) continue;
    made.of_labelled[l] = is_merged ? ObjectFate::merged : ObjectFate::split;
    if (made.of_found[f] != ObjectFate::matched) made.of_found[f] = made.of_labelled[l];
  }
  for (const ObjectFate fate : made.of_labelled)
    ++made.counts.fates[static_cast<std::size_t>(fate)];
  made.counts.fates.back() =
      static_cast<std::size_t>(std::ranges::count(made.of_found, ObjectFate::invented));
  return made;
}

}  // namespace frag::trainer
