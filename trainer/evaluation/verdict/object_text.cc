// SPDX-License-Identifier: Apache-2.0
//
// A verdict on objects, for people.
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/map_ratings.h"
#include "trainer/evaluation/verdict/object_measures.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer::of_objects {
namespace {

std::string share_of_objects(std::size_t part, std::size_t all) {
  return format_fixed(100 * static_cast<double>(part) / static_cast<double>(all), 1) + " %";
}

std::string sentence_on_error(const std::string& what, const ObjectError& error) {
  return what + " is off by " + format_fixed(100 * error.in_median_image, 1) +
         " % in the median image, and by " + signed_percent(error.of_all) + " overall.";
}

}  // namespace

std::string signed_percent(double share) {
  return (share < 0 ? "" : "+") + format_fixed(100 * share, 1) + " %";
}

std::vector<std::string> short_sentences(const Verdict& verdict) {
  if (!verdict.objects) {
    if (verdict.maps) {
      return {"No object is labelled in the tested images, so counts and sizes are untested.",
              "Label the objects of another specimen."};
    }
    return {"There are too few specimens for a test, so counts and sizes are untested.",
            "Label objects in at least five specimens, and each class in several. Or test other "
            "labelled images with frag eval."};
  }
  const ObjectRatings& objects = *verdict.objects;
  const std::optional<Interval>& interval = objects.precision.interval;
  std::vector<std::string> all{
      "The average precision at an IoU of 0.5 is " + format_fixed(objects.precision.value, 3) +
          " by image" + (interval ? " (95 % interval: " + overlap_range(*interval) + ")" : "") +
          ", and " + format_fixed(objects.pooled_precision, 3) + " for all objects together.",
      sentence_on_error("The count", objects.count),
      sentence_on_error("The median diameter", objects.median_diameter),
      "This was measured on " + count_of(objects.labelled, "object") + " in " +
          count_of(verdict.items, "image") + " of " + count_of(verdict.groups, "specimen") + "."};
  if (verdict.classes.size() > 2 && objects.fates.front() > 0) {
    all.insert(all.end() - 1, "Of the matched objects, " +
                                  share_of_objects(objects.right_class, objects.fates.front()) +
                                  " have the right class.");
  }
  return all;
}

std::vector<std::string> sentences(const Verdict& verdict) {
  std::vector<std::string> all = short_sentences(verdict);
  if (!verdict.objects) return all;
  const ObjectRatings& objects = *verdict.objects;
  const auto share = [&](ObjectFate fate) {
    return share_of_objects(objects.fates[static_cast<std::size_t>(fate)], objects.labelled);
  };
  all.insert(all.end() - 1, "Of the labelled objects, " + share(ObjectFate::missed) +
                                " are missed, " + share(ObjectFate::merged) + " merged and " +
                                share(ObjectFate::split) + " split; " +
                                share(ObjectFate::invented) + " are invented in addition.");
  if (const std::optional<LearnedOn>& more = verdict.maps.value().learned_on)
    all.push_back(of_pixels::sentence_on_learning(*more));
  return all;
}

std::vector<std::vector<std::string>> fate_rows(const Verdict& verdict) {
  if (!verdict.objects) return {};
  constexpr std::array<const char*, kFates.size()> kMeanings{
      "found with an IoU above 0.5", "not found, or badly outlined", "found as part of another",
      "found as several", "surplus, or badly outlined"};
  std::vector<std::vector<std::string>> rows{{"objects", "number", "share", "meaning"}};
  for (std::size_t i = 0; i < kFates.size(); ++i) {
    const std::size_t count = verdict.objects->fates[i];
    rows.push_back({kFates[i], format_count(count),
                    share_of_objects(count, verdict.objects->labelled), kMeanings[i]});
  }
  return rows;
}

std::vector<std::string> details(const Verdict& verdict) {
  std::vector<std::vector<std::string>> rows = fate_rows(verdict);
  if (rows.empty()) return {};
  TextTable table(rows.front());
  for (std::size_t i = 1; i < rows.size(); ++i) table.add(std::move(rows[i]));
  return {"The average precision is matched / (labelled + found - matched).\n" + table.text()};
}

}  // namespace frag::trainer::of_objects
