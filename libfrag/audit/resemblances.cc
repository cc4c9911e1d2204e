// SPDX-License-Identifier: Apache-2.0
#include "libfrag/audit/resemblances.h"

#include <map>
#include <set>
#include <string_view>

#include "libfrag/similarity/overlap_search.h"

namespace frag {

FingerprintParts parts_needed(Sought sought, std::size_t sources) {
  if (sources > kMostCompared) return {.appearance = sought == Sought::overlaps};
  const bool turns = sought != Sought::copies;
  return {.sketch = true, .appearance = turns, .keypoints = turns};
}

Resemblances find_resemblances(std::span<const ComparedSource> sources, const Fingerprints& prints,
                               Sought sought) {
  // A copy that is turned by 45 degrees covers 0.83 of its original, and a next tile at most half.
  constexpr double kCoverOfCopy = 0.6;
  const FingerprintParts parts = parts_needed(sought, sources.size());
  Resemblances found;
  std::vector<std::uint32_t> sketched;  // the source of each sketch
  Borrowed<Sketch> sketches;
  std::map<std::string_view, std::uint32_t> first_of;
  for (std::uint32_t i = 0; i < sources.size(); ++i) {
    const Fingerprint* print = prints.find(sources[i].pixels, parts);
    if (parts.appearance)
      found.appearances.push_back(print != nullptr ? *print->appearance : Appearance());
    if (print != nullptr && print->sketch && print->sketch->is_blank()) continue;
    if (const std::uint32_t first = first_of.emplace(sources[i].pixels, i).first->second;
        first != i) {
      found.copies.emplace_back(first, i);
    } else if (parts.sketch && print != nullptr) {
      sketched.push_back(i);
      sketches.add(*print->sketch);
    }
  }
  const auto is_new = [&](std::uint32_t sketch) { return sources[sketched[sketch]].is_new; };
  for (const ViewPair& pair : find_same_views(sketches, is_new).pairs) {
    if (pair.verdict == ViewVerdict::same)
      found.copies.emplace_back(sketched[pair.first], sketched[pair.second]);
  }
  rank_appearances(found.appearances);
  if (!parts.keypoints) return found;

  std::vector<SearchedImage> images;
  for (const std::uint32_t i : sketched) {
    const Fingerprint& print = *prints.find(sources[i].pixels, parts);
    images.push_back({print.sketch->view, *print.keypoints, found.appearances[i],
                      sources[i].class_number, sources[i].is_new});
  }
  const std::set known(found.copies.begin(), found.copies.end());
  const bool takes_parts = sought == Sought::overlaps;
  for (const auto& [first, second] :
       find_overlaps(images, kSearchedAtOnce, takes_parts ? 0 : kCoverOfCopy)) {
    const SourcePair pair(sketched[first], sketched[second]);
    if (!known.contains(pair)) (takes_parts ? found.overlaps : found.copies).push_back(pair);
  }
  return found;
}

}  // namespace frag
