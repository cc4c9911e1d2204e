// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/design.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/user_record.h"
#include "trainer/data/input_match.h"
#include "trainer/evaluation/verdict/findings.h"
#include "trainer/prediction/prediction.h"
#include "trainer/study/assignment.h"
#include "trainer/study/comparing.h"
#include "trainer/study/factors.h"
#include "trainer/study/plate_design.h"
#include "trainer/study/pooling.h"

namespace frag::trainer::studies {

namespace {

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
    throw Error(Errc::usage,
                "name each result once, and give each its own <name>, or none of them"_spelled);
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
    if (one.separated != first.separated)
      throw Error(Errc::bad_input,
                  both +
                      " do not separate their objects alike, so their counts cannot be compared; "
                      "measure all images with the same <separate> and <least_area>"_spelled);
    if (options.leave_out.empty() && !std::ranges::is_permutation(one.leave_out, first.leave_out))
      throw Error(
          Errc::usage,
          both + " leave out different classes; name those of the study with <leave_out>"_spelled);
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
    for (const std::string& note : one.notes) tell_fact(options.names[i] + ": " + note);
  }
  if (options.leave_out.empty()) options.leave_out = first.leave_out;
}

// The class that a person has given counts instead of the model's, which may not know it.
void take_given_class(MeasuredImage& image, Study& study) {
  std::vector<std::string>& classes = study.results.front().classes;
  if (study.has_maps() || image.given == classes[image.label]) image.given.clear();
  if (image.given.empty()) return;
  image.label =
      static_cast<std::uint32_t>(std::ranges::find(classes, image.given) - classes.begin());
  if (image.label == classes.size()) classes.push_back(image.given);
}

std::vector<StudyImage> images_of_results(Study& study) {
  std::vector<StudyImage> images;
  study.classes_of_model = study.model().classes;
  for (std::size_t i = 0; i < study.results.size(); ++i) {
    for (MeasuredImage& image : std::exchange(study.results[i].images, {})) {
      take_given_class(image, study);
      images.push_back({std::move(image), i});
    }
  }
  study.counted();  // refuses an unknown class
  if (std::ranges::none_of(images, [](const StudyImage& one) { return one.left_out.empty(); }))
    throw Error(Errc::bad_input,
                "these results have no measured image; see what their predictions have left out");
  return images;
}

// False if no image has that name.
bool exclude_image(std::vector<StudyImage>& images, const std::string& name,
                   const StudyOptions& options) {
  const auto has_full_name = [&](const StudyImage& one) {
    return name == options.names[one.result] + "/" + one.name;
  };
  const bool is_full = std::ranges::any_of(images, has_full_name);
  const auto is_meant = [&](const StudyImage& one) {
    return is_full ? has_full_name(one) : name == one.name;
  };
  const auto count = std::ranges::count_if(images, is_meant);
  if (count > 1)
    throw Error(Errc::usage, "<exclude>: "_spelled + std::to_string(count) + " images are named " +
                                 in_quotes(name) + "; write it as RESULT/IMAGE");
  if (count == 1) std::ranges::find_if(images, is_meant)->exclude();
  return count == 1;
}

// Its name alone will do if no other specimen has it.
void exclude_specimen(std::vector<StudyImage>& images, const std::string& name,
                      const Study& study) {
  const StudyOptions& options = study.options;
  const bool is_nested = !options.within.empty() && study.factors.size() > 1;
  const std::size_t other = options.within == study.factors[0].title ? 1 : 0;
  std::set<std::string> found;
  for (StudyImage& one : images) {
    if (one.specimen.empty()) continue;
    const std::string full = one.condition + "/" + one.specimen;
    const std::string identity = is_nested        ? one.levels[other] + "/" + one.specimen
                                 : options.paired ? one.specimen
                                                  : full;
    if (name != one.specimen && name != full && name != identity) continue;
    found.insert(identity);
    one.exclude();
  }
  if (found.empty())
    throw Error(Errc::usage,
                "<exclude>: no image or specimen is named "_spelled + in_quotes(name) +
                    "; write it as in the tables, or as RESULT/IMAGE or CONDITION/SPECIMEN");
  if (found.size() > 1)
    throw Error(Errc::usage, "<exclude>: several conditions have a specimen "_spelled +
                                 in_quotes(name) + "; say which, as in " +
                                 in_quotes(*found.begin()));
}

// An image that counts through its copy is not left out, and two excluded copies are one image.
void drop_excluded_copies(std::vector<StudyImage>& images, const StudyOptions& options) {
  std::map<std::array<std::string, 3>, std::string> copies;  // those that count
  for (const StudyImage& one : images) {
    if (one.left_out.empty())
      copies[{one.condition, one.specimen, identity_of(one)}] =
          options.names[one.result] + "/" + one.name;
  }
  std::erase_if(images, [&](const StudyImage& one) {
    if (one.left_out.empty() || one.key.empty()) return false;
    const auto [copy, is_new] = copies.try_emplace({one.condition, one.specimen, identity_of(one)});
    if (!copy->second.empty())
      tell_warning("an excluded image still counts through its copy " + copy->second +
                   "; if it is spoiled, leave out the copy too, with <exclude>"_spelled);
    return !is_new;
  });
}

// Of an image that a specimen has twice, the later measurement stays.
void drop_repeated(std::vector<StudyImage>& images) {
  std::set<std::array<std::string, 3>> seen;
  std::vector<StudyImage> kept;
  std::string repeated, namesake;
  std::vector<const StudyImage*> strays;
  for (auto one = images.rbegin(); one != images.rend(); ++one) {
    if (one->specimen.empty()) {
      strays.push_back(&*one);
      continue;
    }
    const bool has_new_name = seen.insert({one->condition, one->specimen, one->name}).second;
    const bool has_no_key = one->key.empty();
    if (!one->left_out.empty()
            ? has_no_key && !has_new_name
            : !seen.insert({one->condition, one->specimen, identity_of(*one)}).second) {
      repeated += (repeated.empty() ? "" : ", ") + one->name;
      continue;
    }
    if (one->left_out.empty() && !has_new_name) namesake = one->name;
    kept.push_back(*one);
  }
  if (!strays.empty())
    tell_warning(strays.back()->name +
                 (strays.size() > 1
                      ? " and " + format_count(strays.size() - 1) + " more are left out, and count"
                      : " is left out, and counts") +
                 " for no specimen: " + strays.back()->left_out);
  if (!repeated.empty())
    tell_note("these images were measured again, or have a copy, and only the last one counts: " +
              one_line(repeated, 200));
  if (!namesake.empty())
    tell_warning("a specimen has different images or regions of one name, such as " + namesake +
                 "; each counts unless you leave it out with <exclude>"_spelled);
  images.assign(kept.rbegin(), kept.rend());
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
  std::vector<std::string> scarce;
  warn_of_spellings(study.conditions);
  for (const Condition& condition : study.conditions) {
    warn_of_spellings(condition.specimens);
    const auto measured = static_cast<std::size_t>(std::ranges::count_if(
        condition.specimens, [](const Specimen& one) { return one.images > 0; }));
    if (measured < kGroupsForEstimate)
      scarce.push_back(in_quotes(condition.name) + " has " + format_count(measured));
  }
  if (constexpr std::size_t kNamed = 3; scarce.size() > kNamed + 1) {
    scarce[kNamed] = "and " + format_count(scarce.size() - kNamed) + " more have too few";
    scarce.resize(kNamed + 1);
  }
  if (!scarce.empty())
    tell_note({"few_specimens",
               "an interval needs three specimens, but the condition " + join(scarce, ", "),
               {"more images of the same specimens do not help"}});
}

void check_pairs(const Study& study) {
  std::map<std::string, std::vector<const Condition*>> conditions_of;
  for (const Condition& condition : study.conditions) {
    const std::vector<std::string> names = study.identities(condition);
    for (std::size_t i = 0; i < condition.specimens.size(); ++i)
      conditions_of[names.empty() ? condition.specimens[i].name : names[i]].push_back(&condition);
  }
  std::erase_if(conditions_of, [](const auto& one) { return one.second.size() < 2; });
  const std::string pairing = spelled(study.factors.size() > 1 ? "within" : "paired");
  if (!study.options.paired && !conditions_of.empty())
    tell_fact({"maybe_paired",
               "specimens of one name, such as " + in_quotes(conditions_of.begin()->first) +
                   ", count as different ones in each condition",
               {"if they are the same, give " + pairing}});
  if (study.options.paired && conditions_of.empty() && study.conditions.size() > 1)
    throw Error(Errc::bad_input,
                "no specimen is in two conditions; give it the same name in every condition, or "
                "leave out " +
                    spelled(study.within ? "within" : "paired"));
  for (const auto& [name, own] : conditions_of) {
    const auto differs = [&all = own](std::size_t f) {
      return std::ranges::any_of(
          all, [&](const Condition* one) { return one->levels[f] != all[0]->levels[f]; });
    };
    if (study.options.paired && study.factors.size() > 1 && differs(0) && differs(1)) {
      tell_warning({"namesakes",
                    in_quotes(name) + " counts as one specimen across both factors",
                    {"if only one factor varies within a specimen, name it with " + pairing}});
      break;
    }
  }
  for (const Comparison& one : study.comparisons) {
    const Condition &a = study.conditions[one.conditions[0]],
                    &b = study.conditions[one.conditions[1]];
    const std::vector<std::string> own = study.identities(a), theirs = study.identities(b);
    const bool is_asked =
        study.within ? a.levels[*study.within] != b.levels[*study.within] : study.options.paired;
    if (!is_asked || one.is_interaction() || std::ranges::find_first_of(own, theirs) != own.end())
      continue;
    tell_warning({"missing_specimens",
                  in_quotes(a.name) + " and " + in_quotes(b.name) +
                      " share no specimen, so they are compared without pairs",
                  {"if they show the same specimens, name these alike"}});
    break;
  }
  if (const std::vector<std::string> missing = missing_specimens(study, false); !missing.empty())
    tell_warning(
        {"missing_specimens",
         "these specimens have no measured image" +
             std::string(study.options.paired ? ", so each comparison uses its complete pairs: "
                                              : ": ") +
             one_line(join(missing, ", "), 600)});
  if (const std::vector<std::string> excluded = missing_specimens(study, true); !excluded.empty())
    tell_fact("these specimens are excluded: " + one_line(join(excluded, ", "), 600));
}

// `is_many` tells from a count and its whole whether chance or the user cannot explain it.
void compare_tallies(const Study& study, const std::function<bool(const StudyImage&)>& is_meant,
                     bool (*is_many)(std::uint64_t, std::uint64_t), const std::string& words) {
  constexpr double kNoticeableGap = 0.1;
  std::set<double> shares;
  std::vector<std::string> parts;
  bool has_many = false;
  for (const Condition& one : study.conditions) {
    std::size_t count = 0;
    for (const Specimen& own : one.specimens)
      count += static_cast<std::size_t>(std::ranges::count_if(own.members, is_meant));
    const std::size_t all = one.images + one.left_out;
    has_many = has_many || is_many(count, all);
    shares.insert(static_cast<double>(count) / static_cast<double>(all));
    parts.push_back(format_count(count) + " of " + format_count(all) +
                    (study.conditions.size() > 1 ? " in " + in_quotes(one.name) : ""));
  }
  const std::string figures = words + " (" + join(parts, ", ") + ")";
  if (has_many && *shares.rbegin() - *shares.begin() >= kNoticeableGap) {
    tell_warning({"unequal_conditions", "the conditions differ in how many images are " + figures +
                                            ", which alone may cause a difference"});
  } else if (*shares.rbegin() > 0) {
    (has_many && *shares.rbegin() > 2 * kNoticeableGap ? tell_warning
                                                       : tell_fact)("some images are " + figures);
  }
}

// Overviews are left out already; these differ less, or are most of their specimen.
void find_mixed_specimens(Study& study) {
  constexpr double kOtherMagnification = 1.5;
  std::vector<std::string> mixed;
  for (Condition& condition : study.conditions) {
    for (Specimen& specimen : condition.specimens) {
      std::map<double, std::string> by_size;
      for (const StudyImage& image : specimen.members) {
        if (image.left_out.empty() && image.pixel_of_file() > 0 && !image.pixels.empty())
          by_size[image.pixel_of_file()] = image.name;
      }
      specimen.mixes_scales = !by_size.empty() && by_size.rbegin()->first >
                                                      kOtherMagnification * by_size.begin()->first;
      if (specimen.mixes_scales)
        mixed.push_back(by_size.rbegin()->second + " (" + pixel_size_text(by_size.rbegin()->first) +
                        " against " + pixel_size_text(by_size.begin()->first) + ")");
    }
  }
  if (!mixed.empty())
    tell_warning({"mixed_magnifications",
                  "images of very different magnifications are pooled by their area in " +
                      count_of(mixed.size(), "specimen") +
                      ", so the coarse ones weigh most: " + one_line(join(mixed, ", "), 300),
                  {"leave out one kind with <exclude>"_spelled}});
}

void compare_pixel_sizes(const Study& study) {
  constexpr double kNoticeableRatio = 1.2;
  const std::vector<double> all = study.pixel_sizes(&StudyImage::finest_detail);
  if (all.front() <= 0 && all.back() > 0)
    return tell_warning({"no_pixel_size",
                         "only some images have a pixel size, so no sizes are measured, and a "
                         "specimen that lacks one is pooled by pixels",
                         {"measure those images again with {}", {{"default-pixel-size"}}}});
  for (const Condition& condition : study.conditions) {
    const std::vector<double> own = study.pixel_sizes(&StudyImage::finest_detail, &condition);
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
  study.options.paired = study.options.paired || !study.options.within.empty();
  std::vector<std::string>& specimens = study.options.exclude;
  std::erase_if(specimens, [&](const std::string& name) {
    return exclude_image(images, name, study.options);
  });
  const auto of_plate = assign_wells(images, study.options);
  study.is_of_plates = of_plate.has_value();
  for (const std::string& title : of_plate ? *of_plate : assign_specimens(images, study.options))
    study.factors.push_back({title});
  for (const std::string& name : specimens) exclude_specimen(images, normal_form(name), study);
  drop_excluded_copies(images, study.options);
  study.without_specimen =
      static_cast<std::size_t>(std::ranges::count(images, "", &StudyImage::specimen));
  drop_repeated(images);
  ask_about_pooling(images, study);
  leave_out_overviews(images);
  join_copied_specimens(images, study);
  name_training_images(images);
  sort_into_conditions(study, std::move(images));
  if (study.pixel_sizes().empty()) throw Error(Errc::usage, "<exclude> leaves no image"_spelled);
  study.comparisons = comparisons_of(study);
  if (study.comparisons.empty() && study.conditions.size() > 1)
    tell_warning(
        "nothing is compared, since any two conditions differ in both factors; combine the two "
        "into one column");
  check_specimens(study);
  check_pairs(study);
  find_mixed_specimens(study);
  compare_tallies(
      study, [](const StudyImage& one) { return one.left_out.empty() && one.unfamiliar > 1; },
      [](std::uint64_t count, std::uint64_t all) {
        return is_foreign_batch(count, all) || (count >= kGroupsForEstimate && 2 * count >= all);
      },
      "unlike the training images");
  compare_tallies(
      study, [](const StudyImage& one) { return !one.left_out.empty() && !one.is_excluded; },
      [](std::uint64_t count, std::uint64_t) { return count > 0; }, "left out");
  compare_pixel_sizes(study);
  return study;
}

}  // namespace frag::trainer::studies
