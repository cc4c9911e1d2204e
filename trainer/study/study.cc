// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/study.h"

#include <algorithm>
#include <set>

#include "libfrag/base/events.h"

namespace frag::trainer::studies {

bool Factor::is_numeric() const {
  return std::ranges::none_of(levels, [](const Level& one) { return std::isnan(one.quantity); });
}

std::vector<double> Study::pixel_sizes(PixelSizeOf size, const Condition* only) const {
  std::set<double> sizes;
  for (const Condition& condition : only != nullptr ? std::span(only, 1) : conditions) {
    for (const Specimen& specimen : condition.specimens) {
      for (const StudyImage& image : specimen.members) {
        if (image.left_out.empty()) sizes.insert((image.*size)());
      }
    }
  }
  return {sizes.begin(), sizes.end()};
}

std::size_t Study::measured_specimens() const {
  std::size_t all = 0;
  for (const Condition& condition : conditions) {
    for (const Specimen& one : condition.specimens) all += one.images > 0 ? 1 : 0;
  }
  return all;
}

bool Study::mixes_scales() const {
  return std::ranges::any_of(conditions, [](const Condition& one) {
    return std::ranges::any_of(one.specimens, &Specimen::mixes_scales);
  });
}

std::string Study::marks() const {
  std::string all;
  for (const Condition& condition : conditions) {
    for (const Specimen& specimen : condition.specimens) {
      for (const StudyImage& image : specimen.members) {
        if (!image.left_out.empty() && image.marks.empty()) continue;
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

std::vector<std::string> Study::identities(const Condition& condition) const {
  if (!options.paired) return {};
  const bool is_nested = within && factors.size() > 1;
  const std::string group = is_nested ? std::to_string(condition.levels[1 - *within]) + "/" : "";
  std::vector<std::string> all;
  all.reserve(condition.specimens.size());
  for (const Specimen& one : condition.specimens) all.push_back(group + one.name);
  return all;
}

std::size_t Study::across() const {
  const std::size_t usual = within.value_or(factors.size() - 1);
  return options.axis.empty() || factors[usual].is_numeric() ? usual : factors.size() - 1 - usual;
}

std::string Study::name_of_class(const StudyMeasure& measure) const {
  const std::string& name = model().classes[measure.number];
  return name == "object" && model().separated ? names.objects() : name;
}

std::string Study::class_name_if_needed(const StudyMeasure& measure) const {
  const std::string& name = model().classes[measure.number];
  const auto is_of_other = [&](const StudyMeasure& one) {
    return one.is_of_regions() && one.number != measure.number;
  };
  const bool is_needless = measure.is_of_regions() && std::ranges::none_of(measures, is_of_other) &&
                           (name == "object" || !options.object_name.empty());
  return is_needless ? "" : name_of_class(measure);
}

const StudyMeasure& Study::leading_measure() const {
  return *std::ranges::max_element(measures, {}, [](const StudyMeasure& one) {
    const auto& asked = one.question;
    const bool has_column = asked && asked->has_column();
    return std::tuple(one.is_main, has_column && asked->kind == ObjectQuestion::Kind::above,
                      has_column);
  });
}

void tell_fact(const Notice& notice) {
  tell({.text = notice.text(), .is_detail = true, .notice = notice});
}

}  // namespace frag::trainer::studies
