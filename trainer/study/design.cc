// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/design.h"

#include <algorithm>
#include <cstring>
#include <map>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/user_record.h"
#include "trainer/evaluation/verdict/findings.h"
#include "trainer/study/assignment.h"

namespace frag::trainer::studies {

namespace {

constexpr std::size_t kMostConditions = 24;

// "2 h" comes before "10 h".
struct NaturalOrder {
  bool operator()(const std::string& a, const std::string& b) const {
    return ::strverscmp(a.c_str(), b.c_str()) < 0;
  }
};

void name_results(StudyOptions& options) {
  const auto are_unique = [&] {
    return std::set(options.names.begin(), options.names.end()).size() == options.results.size();
  };
  if (options.names.empty()) {
    for (const std::string& folder : options.results)
      options.names.push_back(std::filesystem::canonical(folder).filename());
    if (!are_unique()) options.names = options.results;
  }
  if (options.names.size() != options.results.size() || !are_unique())
    throw Error(Errc::usage, "name each result once, and give each its own " + spelled("--name") +
                                 ", or none of them");
}

void join_results(Study& study) {
  StudyOptions& options = study.options;
  for (const std::string& folder : options.results) study.results.push_back(read_result(folder));
  name_results(options);
  const Marks withdrawn = all_recorded_withdrawals();  // a result may be a copy, or restored
  for (MeasuredResult& one : study.results) {
    one.withdrawn += std::erase_if(
        one.images, [&](const MeasuredImage& image) { return has_any_of(image.marks, withdrawn); });
  }
  const MeasuredResult& first = study.model();
  for (std::size_t i = 0; i < study.results.size(); ++i) {
    const MeasuredResult& one = study.results[i];
    const std::string both = options.names.front() + " and " + options.names[i];
    if (one.model != first.model || one.classes != first.classes || one.unit != first.unit)
      throw Error(Errc::bad_input, both +
                                       " were measured by different models, whose errors differ; "
                                       "measure all images with one of them");
    if (options.leave_out.empty() && !std::ranges::is_permutation(one.leave_out, first.leave_out))
      throw Error(Errc::usage, both +
                                   " leave out different classes; name those of the study with " +
                                   spelled("--leave-out"));
    std::vector<std::string> changed;
    for (const Json& change : Json::diff(first.options, one.options))
      changed.push_back(change["path"].get<std::string>().erase(0, 1));
    if (!changed.empty())
      tell_warning(both + " were measured with different options (" + join(changed, ", ") +
                   "), which may shift their figures");
    if (one.withdrawn > 0)
      tell_warning({"withdrawn_images", options.names[i] + " has lost " +
                                            count_of(one.withdrawn, "image") +
                                            " through a withdrawal"});
    for (const std::string& warning : one.warnings) tell_warning(options.names[i] + ": " + warning);
  }
  if (options.leave_out.empty()) options.leave_out = first.leave_out;
  study.counted();  // refuses an unknown class
}

std::vector<StudyImage> images_of_results(Study& study) {
  std::vector<StudyImage> images;
  for (std::size_t i = 0; i < study.results.size(); ++i) {
    for (MeasuredImage& image : std::exchange(study.results[i].images, {}))
      images.push_back({std::move(image), i});
  }
  for (const std::string& name : study.options.exclude) {
    const auto has_full_name = [&](const StudyImage& one) {
      return name == study.options.names[one.result] + "/" + one.name;
    };
    const bool is_full = std::ranges::any_of(images, has_full_name);
    const auto is_meant = [&](const StudyImage& one) {
      return is_full ? has_full_name(one) : name == one.name;
    };
    if (const auto count = std::ranges::count_if(images, is_meant); count != 1)
      throw Error(Errc::usage, spelled("--exclude") + ": " + std::to_string(count) +
                                   " images are named " + in_quotes(name) +
                                   "; write it as in the table of images, or as RESULT/IMAGE");
    std::ranges::find_if(images, is_meant)->left_out = "excluded from this study";
  }
  if (std::ranges::none_of(images, [](const StudyImage& one) { return one.left_out.empty(); }))
    throw Error(Errc::bad_input,
                "these results have no measured image; see what their predictions have left out");
  return images;
}

// An image that counts through its copy is not left out, and two excluded copies are one image.
void drop_excluded_copies(std::vector<StudyImage>& images, const StudyOptions& options) {
  std::map<std::array<std::string, 3>, std::string> copies;  // those that count
  for (const StudyImage& one : images) {
    if (one.left_out.empty())
      copies[{one.condition, one.specimen, one.key}] = options.names[one.result] + "/" + one.name;
  }
  std::erase_if(images, [&](const StudyImage& one) {
    if (one.left_out.empty() || one.key.empty()) return false;
    const auto [copy, is_new] = copies.try_emplace({one.condition, one.specimen, one.key});
    if (!copy->second.empty())
      tell_warning("an excluded image still counts through its copy " + copy->second +
                   "; if it is spoiled, leave out the copy too, with " + spelled("--exclude"));
    return !is_new;
  });
}

// Of an image that a specimen has twice, the later measurement stays.
void drop_repeated(std::vector<StudyImage>& images) {
  std::map<std::string, const StudyImage*> by_key;
  std::set<std::array<std::string, 3>> seen;
  std::vector<StudyImage> kept;
  std::string repeated, copied, namesake;
  for (auto one = images.rbegin(); one != images.rend(); ++one) {
    if (one->specimen.empty()) {
      tell_warning(one->name + " is left out, and counts for no specimen: " + one->left_out);
      continue;
    }
    const bool has_new_name = seen.insert({one->condition, one->specimen, one->name}).second;
    const bool has_no_key = one->key.empty();
    if (!one->left_out.empty() ? has_no_key && !has_new_name
                               : !seen.insert({one->condition, one->specimen, one->key}).second) {
      repeated += (repeated.empty() ? "" : ", ") + one->name;
      continue;
    }
    if (one->left_out.empty() && !by_key.try_emplace(one->key, &*one).second)
      copied = one->name + " and " + by_key[one->key]->name;
    if (one->left_out.empty() && !has_new_name) namesake = one->name;
    kept.push_back(*one);
  }
  if (!repeated.empty())
    tell_note("these images were measured again, or have a copy, and only the last one counts: " +
              one_line(repeated, 200));
  if (!copied.empty())
    tell_warning("different specimens have the same image, such as " + copied +
                 ", so they are not independent");
  if (!namesake.empty())
    tell_warning("a specimen has different images or regions of one name, such as " + namesake +
                 "; each counts unless you leave it out with " + spelled("--exclude"));
  images.assign(kept.rbegin(), kept.rend());
}

void sort_into_conditions(Study& study, std::vector<StudyImage> images) {
  std::map<std::string, std::map<std::string, Specimen, NaturalOrder>, NaturalOrder> sorted;
  for (StudyImage& image : images)
    sorted[image.condition][image.specimen].members.push_back(std::move(image));
  std::vector<std::string> names;
  for (auto& [name, specimens] : sorted) {
    Condition& condition = study.conditions.emplace_back();
    condition.name = names.emplace_back(name);
    for (auto& [own_name, specimen] : specimens) {
      specimen.name = own_name;
      for (const StudyImage& image : specimen.members) {
        if (image.left_out.empty() && image.place.micrometres_per_pixel <= 0)
          specimen.has_scale = false;
        specimen.add(image);
        condition.add(image);
      }
      condition.specimens.push_back(std::move(specimen));
    }
  }
  if (names.size() > kMostConditions)
    throw Error(Errc::usage, "a study has at most " + count_of(kMostConditions, "condition") +
                                 ", but these are " + one_line(join(names, ", "), 100) +
                                 "; check " + spelled("--condition") + ", or divide the study");
  if (study.options.reference.empty()) return;
  const auto reference =
      std::ranges::find(study.conditions, normal_form(study.options.reference), &Condition::name);
  if (reference == study.conditions.end())
    throw Error(Errc::usage,
                spelled("--reference") + ": " + is_none_of(study.options.reference, names));
  std::rotate(study.conditions.begin(), reference, reference + 1);
}

template <class Named>
void warn_of_spellings(const std::vector<Named>& all) {
  std::map<std::string, std::string> first;
  for (const Named& one : all) {
    if (const auto [known, is_new] = first.try_emplace(without_case(trimmed(one.name)), one.name);
        !is_new)
      tell_warning(in_quotes(known->second) + " and " + in_quotes(one.name) +
                   " count as two; if they are one, spell them alike");
  }
}

void check_specimens(const Study& study) {
  std::map<std::string, std::size_t> conditions_of;
  std::vector<std::string> scarce, joined;
  warn_of_spellings(study.conditions);
  for (const Condition& condition : study.conditions) {
    warn_of_spellings(condition.specimens);
    std::size_t measured = 0;
    for (const Specimen& one : condition.specimens) {
      ++conditions_of[one.name];
      measured += one.images > 0 ? 1 : 0;
      if (one.members.front().result != one.members.back().result) joined.push_back(one.name);
    }
    if (measured < kGroupsForEstimate)
      scarce.push_back(in_quotes(condition.name) + " has " + format_count(measured));
  }
  if (!scarce.empty())
    tell_warning({"few_specimens",
                  "an interval needs three specimens, but the condition " + join(scarce, ", "),
                  {"more images of the same specimens do not help"}});
  if (!joined.empty())
    (study.options.table.empty() ? tell_warning : tell_note)(
        {"namesakes",
         "these specimens have images in several results, which are pooled: " +
             one_line(join(joined, ", "), 200),
         {"if they only share their names, say which is which with {}", {{"table"}}}});
  for (const auto& [name, count] : conditions_of) {
    if (study.options.paired && count < study.conditions.size())
      throw Error(Errc::bad_input, "the specimen " + in_quotes(name) +
                                       " is not in every condition; add its images, or leave out " +
                                       spelled("--paired"));
    if (!study.options.paired && count > 1)
      return tell_note({"maybe_paired",
                        "specimens of one name, such as " + in_quotes(name) +
                            ", count as different ones in each condition",
                        {"if they are the same, give " + spelled("--paired")}});
  }
}

void compare_tallies(const Study& study, std::size_t ImageTally::*count, const std::string& words) {
  constexpr double kNoticeableGap = 0.1;
  std::set<double> shares;
  std::vector<std::string> parts;
  for (const Condition& one : study.conditions) {
    shares.insert(static_cast<double>(one.*count) / static_cast<double>(one.images + one.left_out));
    parts.push_back(one.name + " " + format_count(one.*count) + " of " +
                    format_count(one.images + one.left_out));
  }
  const std::string figures = words + " (" + join(parts, ", ") + ")";
  if (*shares.rbegin() - *shares.begin() >= kNoticeableGap) {
    tell_warning({"unequal_conditions", "the conditions differ in how many images are " + figures +
                                            ", which alone may cause a difference"});
  } else if (*shares.rbegin() > 0) {
    (*shares.rbegin() > 2 * kNoticeableGap ? tell_warning
                                           : tell_note)("some images are " + figures);
  }
}

// Enlarging an image to the model's scale gives it no finer details.
void compare_pixel_sizes(const Study& study) {
  constexpr double kNoticeableRatio = 1.2;
  const std::vector<double> all = study.pixel_sizes(nullptr, true);
  if (all.front() <= 0 && all.back() > 0)
    return tell_warning({"no_pixel_size",
                         "only some images have a pixel size, so no sizes are measured, and a "
                         "specimen that lacks one is pooled by pixels",
                         {"measure those images again with {}", {{"default-pixel-size"}}}});
  for (const Condition& condition : study.conditions) {
    const std::vector<double> own = study.pixel_sizes(&condition, true);
    if (!own.empty() && (own.front() > kNoticeableRatio * all.front() ||
                         kNoticeableRatio * own.back() < all.back()))
      return tell_warning({"unequal_conditions",
                           "the conditions differ in the pixel sizes of their images, which alone "
                           "may cause a difference"});
  }
}

}  // namespace

Study design_study(StudyOptions options) {
  Study study{std::move(options)};
  join_results(study);
  std::vector<StudyImage> images = images_of_results(study);
  assign_specimens(images, study.options);
  drop_excluded_copies(images, study.options);
  drop_repeated(images);
  sort_into_conditions(study, std::move(images));
  if (study.pixel_sizes().empty())
    throw Error(Errc::usage, spelled("--exclude") + " leaves no image");
  check_specimens(study);
  compare_tallies(study, &ImageTally::unfamiliar, "unlike the training images");
  compare_tallies(study, &ImageTally::left_out, "left out");
  compare_pixel_sizes(study);
  return study;
}

}  // namespace frag::trainer::studies
