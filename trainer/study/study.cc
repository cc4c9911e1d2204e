// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/study.h"

#include <algorithm>
#include <set>

namespace frag::trainer::studies {

namespace {

StudyEstimate within_limits(StudyEstimate estimate, double least, double most) {
  if (auto& ends = estimate.interval)
    ends = {std::max(ends->low, least), std::min(ends->high, most)};
  return estimate;
}

}  // namespace

std::vector<double> Study::pixel_sizes(const Condition* only, bool unenlarged) const {
  std::set<double> sizes;
  for (const Condition& condition : only != nullptr ? std::span(only, 1) : conditions) {
    for (const Specimen& specimen : condition.specimens) {
      for (const StudyImage& image : specimen.members) {
        const double factor = unenlarged ? std::min(1.0, image.place.pixel_width) : 1;
        if (image.left_out.empty()) sizes.insert(image.place.micrometres_per_pixel / factor);
      }
    }
  }
  return {sizes.begin(), sizes.end()};
}

std::string Study::marks() const {
  std::string all;
  for (const Condition& condition : conditions) {
    for (const Specimen& specimen : condition.specimens) {
      for (const StudyImage& image : specimen.members) {
        if (!image.left_out.empty()) continue;
        all += (image.marks.empty() ? kUnknownImage : image.marks) + " ";
      }
    }
  }
  return all;
}

std::vector<ImageTally> Study::tallies_of_results() const {
  std::vector<ImageTally> tallies(results.size());
  for (const Condition& condition : conditions) {
    for (const Specimen& specimen : condition.specimens) {
      for (const StudyImage& image : specimen.members) tallies[image.result].add(image);
    }
  }
  return tallies;
}

StudyEstimate Study::mean(const Condition& condition, std::size_t measure) const {
  return within_limits(mean_of_specimens(condition.values[measure]), 0,
                       measures[measure].size ? HUGE_VAL : 1);
}

std::vector<Study::Comparison> Study::comparisons() const {
  std::vector<Comparison> all;
  for (std::size_t i = 0; i < (options.reference.empty() ? conditions.size() : 1); ++i) {
    for (std::size_t j = i + 1; j < conditions.size(); ++j)
      all.push_back({conditions[j], conditions[i]});
  }
  return all;
}

StudyEstimate Study::difference(const Comparison& pair, std::size_t measure) const {
  const double most = measures[measure].size ? HUGE_VAL : 1;
  return within_limits(difference_of_specimens(pair.condition.values[measure],
                                               pair.reference.values[measure], options.paired),
                       -most, most);
}

}  // namespace frag::trainer::studies
