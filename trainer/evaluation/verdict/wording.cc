// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/wording.h"

#include <algorithm>
#include <map>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/cli/help.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kListedClasses = 10, kListedMistakes = 2;
constexpr double kWideInterval = 0.2;

template <class Test>
std::vector<std::uint32_t> classes_that(const Verdict& verdict, Test test) {
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t c = 0; c < verdict.classes.size(); ++c) {
    if (test(verdict.classes[c])) numbers.push_back(c);
  }
  return numbers;
}

std::string class_list(const Verdict& verdict, const std::vector<std::uint32_t>& numbers,
                       bool with_groups = false) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(numbers.size(), kListedClasses); ++i) {
    const ClassVerdict& one = verdict.classes[numbers[i]];
    names.push_back(short_name(one.name) +
                    (with_groups ? " (" + count_of(one.groups, "specimen") + ")" : ""));
  }
  const std::size_t rest = numbers.size() - names.size();
  return join(names, ", ") + (rest > 0 ? " and " + format_count(rest) + " more" : "");
}

struct EstimateWords {
  std::string expect, guessing, measured;
};

std::string baseline_sentence(const Verdict& verdict) {
  if (!verdict.baseline) return "";
  if (verdict.baseline->value <= verdict.chance)
    return " Brightness and colour alone are no better than guessing.";
  return " Brightness and colour alone score " + percent_text(verdict.baseline->value) + ".";
}

// `of_range` stands before the interval.
EstimateWords words_for(const Verdict& verdict, const Estimate& accuracy, const char* of_range) {
  const std::string groups =
      verdict.groups < verdict.items ? " of " + count_of(verdict.groups, "specimen") : "";
  const std::string value =
      percent_text(accuracy.value) + " (" + of_range + percent_range(accuracy.interval) + ")";
  const std::string units = verdict.unit + "s";
  const std::string omitted = omitted_text(verdict),
                    end = omitted.empty() ? "." : ", without " + omitted + ".";
  const std::size_t added = verdict.label_origins ? verdict.label_origins->added : 0;
  const std::size_t reviewed = verdict.label_origins ? verdict.label_origins->reviewed : 0;
  return {
      verdict.on_seen_items
          ? "The balanced accuracy is " + value + ", but not on new " + units + end
          : "Expect a balanced accuracy of " + value + " on new " + units + " like these" + end,
      (omitted.empty() ? "Guessing scores " : "Guessing among the tested classes scores ") +
          percent_text(verdict.chance) + "." + baseline_sentence(verdict),
      "This was measured on " + std::string(verdict.on_random_sample ? "a random sample of " : "") +
          count_of(verdict.items - added, verdict.unit) +
          (added > 0 ? " and " + format_count(added) + " chosen ones of the classes that it lacks"
                     : "") +
          (added > 0 && !groups.empty() ? "," : "") + groups +
          (verdict.cross_validated ? ", each held out once." : ".") +
          (reviewed > 0
               ? " It has also learned from " + count_of(reviewed, "prediction") +
                     " that a person confirmed or corrected, which cannot test it. If one of them "
                     "shows a tested specimen under another name, the test looks too good."
               : "")};
}

std::vector<std::string> estimate_sentences(const Verdict& verdict, const Estimate& accuracy) {
  const EstimateWords words = words_for(verdict, accuracy, "");
  const std::string plain = percent_text(plain_accuracy(verdict).value_or(accuracy.value));
  return {words.expect, "The range is a 95 % interval over specimens.", words.guessing,
          "Balanced means that every class counts equally." +
              (plain == percent_text(accuracy.value)
                   ? ""
                   : " Of the tested " + verdict.unit + "s, " + plain + " are right."),
          words.measured};
}

std::string found_groups_sentence(const Verdict& verdict) {
  if (verdict.unknown_specimens)
    return "The specimen is known for only some images; each other image counts as one.";
  std::string text = "The specimens were found from the images and their names.";
  if (!verdict.accuracy_by_image) return text;
  const std::string by_image = percent_text(*verdict.accuracy_by_image);
  if (verdict.accuracy && by_image == percent_text(verdict.accuracy->value)) return text;
  return text + " A test by image, which learns from the specimens that it tests, scores " +
         by_image + ".";
}

std::vector<std::string> specimen_sentences(const Verdict& verdict) {
  if (!verdict.unknown_specimens || !verdict.accuracy || verdict.no_better_than_chance) return {};
  const std::string holds =
      "That figure and the following ones hold only if the images show separate specimens";
  if (!verdict.accuracy_without_similar) return {holds + ", which is not known."};
  const std::string figure = percent_text(*verdict.accuracy_without_similar);
  if (!depends_on_specimens(verdict))
    return {"The specimens are not known, but with similar images held out together it scores " +
            figure + "."};
  return {holds + ": with similar images held out together, it scores " + figure +
              ". This second figure is a caution, not an estimate.",
          "Which images show the same specimen? Say so with <group> or <groups>, or with "
          "<independent> if each has its own."_spelled};
}

std::string first_labels_sentence(const FirstLabels& first) {
  const auto were = [](std::size_t count, const char* thing, const char* fate) {
    return count_of(count, thing) + (count == 1 ? " was " : " were ") + fate;
  };
  std::vector<std::string> deeds;
  if (first.changed > 0) deeds.push_back(were(first.changed, "label", "changed"));
  if (first.left_out > 0) deeds.push_back(were(first.left_out, "image", "left out"));
  std::string text = "After a model had been seen, " + join(deeds, " and ") + ".";
  if (!first.accuracy) return text;
  return text + " With the first labels" +
         (first.left_out > 0 ? ", and each image that was left out as a mistake" : "") +
         ", it scores " + percent_text(*first.accuracy) + ".";
}

std::string answerable_sentence(const Answerable& answerable, const std::string& unit) {
  const std::string right =
      shortest_text(static_cast<float>(100 * answerable.target_accuracy)) + " % right";
  if (!answerable.least_probability)
    return "This test cannot tell which predictions are at least " + right +
           ". Check them all, the least confident first.";
  return "It can answer " + percent_text(answerable.share) + " of such " + unit + "s with " +
         right + ". Check answers whose probability is below " +
         format_fixed(*answerable.least_probability, 4) + ".";
}

std::vector<std::string> no_estimate_sentences(const Verdict& verdict) {
  std::vector<std::string> sentences{verdict.found_groups
                                         ? "The accuracy on a new specimen is unknown."
                                         : "The accuracy cannot be estimated."};
  const std::vector<std::uint32_t> scarce = scarce_classes(verdict);
  if (!scarce.empty())
    sentences.push_back(
        "These classes have too few specimens: " + class_list(verdict, scarce, true) + ".");
  if (verdict.chance == 1) {
    sentences.push_back("It needs " + verdict.unit + "s of at least two classes.");
  } else if (scarce.empty()) {
    sentences.push_back("No " + verdict.unit + " was held out for a test.");
  }
  sentences.push_back("Each class needs at least " + count_of(kGroupsForEstimate, "specimen") +
                      ", such as slides or patients.");
  return sentences;
}

}  // namespace

std::string finding_of_kind(const std::string& kind) {
  const std::map<std::string, std::string> texts{
      {"chance", "The result is no better than chance."},
      {"small_test", "The test was too small to rule out guessing."},
      {"colour", "Colour or brightness alone gave the class away."},
      {"pixel_size", "The pixel size went with the class."},
      {"image_size", "The size of the images went with the class."},
      {"format", "The file format went with the class."},
      {"mark", "A mark in a fixed place of the images went with the class."},
      {"margin", "The margin of the images alone gave the class away."},
      {"column", "A column of the table of labels went with the class."},
      {"unfamiliar", "Many images are unlike the training images."},
      {"copies", "The same image is in two classes."},
      {"empty_class", "A class has no images."},
      {"scarce", "Not every class could be tested."},
      {"one_group", "All images show one specimen."},
      {"sampled", "Only a part of the labels was tested."},
      {"partial", "The classes cover only a part of the images."},
      {"shares", "Its area fractions differed much from those of the masks."},
      {"count", "Its counts were off by more than 10 %."},
      {"sizes", "Its sizes were off by more than 10 %."},
      {"classes", "Many objects got the wrong class."},
      {"object_shares", "The classes' shares of the objects were off."},
      {"changed", "The accuracy rose with labels that were changed after a model had been seen."},
      {"chosen", "It was tested on chosen images or accepted proposals, which is no fair test."},
      {"seen", "Training has used measured images, or may have."}};
  return texts.contains(kind) ? texts.at(kind) : "There was a warning of the kind " + kind + ".";
}

Grade misleading_grade(const Verdict& verdict) {
  return {"doubtful",
          "This result may mislead. " + (verdict.warnings.empty()
                                             ? "An image is in two classes, or a class has none."
                                             : finding_of_kind(verdict.warnings.front().kind))};
}

std::string percent_text(double share) {
  const double percent = 100 * share;
  if (percent >= 99.5 && percent < 100) return format_fixed(std::min(percent, 99.9), 1) + " %";
  return format_fixed(percent, percent > 0 && percent < 0.95 ? 1 : 0) + " %";
}

std::string percent_range(const Interval& interval) {
  const std::string low = percent_text(interval.low);
  return low.substr(0, low.find(' ')) + " to " + percent_text(interval.high);
}

std::string short_name(const std::string& name, std::size_t width) {
  return elided(one_line(name, name.size() + 1), width);
}

std::string lines_of(const std::vector<std::string>& sentences) {
  std::string text;
  for (const std::string& sentence : sentences)
    text += cli::wrapped(sentence, kTerminalWidth, 2, 0) + "\n";
  return text;
}

std::string item_name(const Trial& trial, std::size_t item) {
  if (trial.names.empty()) return trial.unit + " " + std::to_string(item + 1);
  return trial.names[item] + (trial.places.empty() ? "" : trial.places[item]);
}

std::vector<std::uint32_t> classes_by_recall(const Verdict& verdict) {
  std::vector<std::uint32_t> numbers =
      classes_that(verdict, [](const ClassVerdict& one) { return one.recall.has_value(); });
  std::ranges::stable_sort(numbers, {}, [&verdict](std::uint32_t c) {
    return std::pair(verdict.classes[c].recall.value_or(0), verdict.classes[c].groups);
  });
  return numbers;
}

std::vector<std::uint32_t> scarce_classes(const Verdict& verdict) {
  return classes_that(verdict, [](const ClassVerdict& one) {
    return one.items > 0 && one.groups < kGroupsForEstimate;
  });
}

std::string omitted_text(const Verdict& verdict) {
  const auto omitted = classes_that(verdict, [](const ClassVerdict& one) { return !one.recall; });
  if (!verdict.accuracy || omitted.empty()) return "";
  std::size_t items = 0, wrong = 0;
  for (const std::uint32_t c : omitted) {
    items += verdict.classes[c].items;
    wrong += verdict.classes[c].mistaken();
  }
  return (omitted.size() == 1 ? "the class " : "the classes ") + class_list(verdict, omitted) +
         (wrong > 0 ? ", of which it has missed " + format_count(wrong) + " of " +
                          count_of(items, verdict.unit)
                    : "");
}

bool depends_on_specimens(const Verdict& verdict) {
  constexpr double kMostLoss = 0.05;
  return verdict.accuracy && verdict.accuracy_without_similar &&
         verdict.accuracy->value - *verdict.accuracy_without_similar > kMostLoss;
}

std::optional<double> plain_accuracy(const Verdict& verdict) {
  std::size_t items = 0, wrong = 0;
  for (const ClassVerdict& one : verdict.classes) {
    items += one.items;
    wrong += one.mistaken();
  }
  if (!verdict.accuracy || items == 0) return std::nullopt;
  return static_cast<double>(items - wrong) / static_cast<double>(items);
}

namespace {

// What limits the estimate.
void add_caveats(const Verdict& verdict, std::vector<std::string>& sentences) {
  if (verdict.first_labels) sentences.push_back(first_labels_sentence(*verdict.first_labels));
  if (const auto scarce = scarce_classes(verdict); verdict.accuracy && !scarce.empty()) {
    sentences.push_back(
        "These classes are untested and do not count: " + class_list(verdict, scarce, true) +
        ". Give each at least " + count_of(kGroupsForEstimate, "specimen") + ".");
  }
  const std::vector<std::uint32_t> absent =
      classes_that(verdict, [](const ClassVerdict& one) { return one.items == 0; });
  if (!absent.empty()) {
    sentences.push_back("Classes without " + verdict.unit +
                        "s here do not count: " + class_list(verdict, absent) + ".");
  }
}

}  // namespace

std::vector<std::string> short_accuracy_sentences(const Verdict& verdict) {
  if (!verdict.accuracy) return accuracy_sentences(verdict);
  const EstimateWords words = words_for(verdict, *verdict.accuracy, "95 % CI ");
  std::vector<std::string> sentences{words.expect, words.guessing, words.measured};
  if (!verdict.accuracy_without_similar || depends_on_specimens(verdict))
    sentences.insert_range(sentences.begin() + 1, specimen_sentences(verdict));
  if (const std::vector<std::uint32_t> order = classes_by_recall(verdict); !order.empty()) {
    const ClassVerdict& weakest = verdict.classes[order.front()];
    const std::string lowest = percent_text(weakest.recall.value_or(0));
    sentences.push_back(weakest.recall == verdict.classes[order.back()].recall
                            ? "The sensitivity (recall) is " + lowest + " for every tested class."
                            : "The lowest sensitivity (recall) is " + lowest + ", for " +
                                  short_name(weakest.name) + ".");
  }
  add_caveats(verdict, sentences);
  return sentences;
}

std::vector<std::string> accuracy_sentences(const Verdict& verdict) {
  std::vector<std::string> sentences = verdict.accuracy
                                           ? estimate_sentences(verdict, *verdict.accuracy)
                                           : no_estimate_sentences(verdict);
  if (verdict.found_groups)
    sentences.insert(sentences.begin() + (verdict.accuracy ? 2 : 1),
                     found_groups_sentence(verdict));
  const std::vector<std::string> on_specimens = specimen_sentences(verdict);
  sentences.insert(sentences.begin() + 1, on_specimens.begin(), on_specimens.end());
  add_caveats(verdict, sentences);
  if (verdict.accuracy && verdict.answerable) {
    sentences.push_back(answerable_sentence(*verdict.answerable, verdict.unit));
    if (depends_on_specimens(verdict) && verdict.answerable->least_probability)
      sentences.back() += " That comes from the test with similar images held out together.";
  }
  if (verdict.seconds_per_image) {
    sentences.push_back("An image takes an estimated " +
                        format_fixed(std::max(0.01, *verdict.seconds_per_image), 2) +
                        " s on two cores in 32 bits, once it is read.");
  }
  return sentences;
}

std::vector<std::string> outlook_sentences(const Verdict& verdict) {
  std::vector<std::string> sentences;
  if (verdict.accuracy && verdict.accuracy_with_half) {
    if (verdict.more_images == MoreImages::likely) {
      sentences.emplace_back("More images are likely to help.");
    } else if (verdict.more_images == MoreImages::unlikely) {
      sentences.emplace_back("More images like these are unlikely to help much.");
    } else {
      sentences.emplace_back("It is unclear whether more images will help.");
    }
    sentences.push_back("Learning from half of the images scores " +
                        percent_text(*verdict.accuracy_with_half) + ", and from all " +
                        percent_text(verdict.accuracy->value) + ".");
  }
  const bool enough = verdict.more_images == MoreImages::unlikely;
  if (enough && verdict.accuracy &&
      verdict.accuracy->interval.high - verdict.accuracy->interval.low > kWideInterval)
    sentences.emplace_back("But more specimens would make the estimate more certain.");
  if (!verdict.weakest.empty() && !enough)
    sentences.push_back("If you add images, begin with: " + class_list(verdict, verdict.weakest) +
                        ".");
  return sentences;
}

std::string doubt_sentence(const Verdict& verdict) {
  if (!verdict.accuracy || verdict.no_better_than_chance || verdict.warns_of("small_test") ||
      !verdict.judges_labels)
    return "";
  if (verdict.doubtful.empty()) return "No label looks wrong.";
  const std::size_t count = verdict.doubtful.size();
  return count_of(count, "label") +
         (count == 1 ? " looks wrong. Check it" : " look wrong. Check them") +
         ": the model can be wrong too.";
}

std::string mistakes_text(const Verdict& verdict, const ClassVerdict& one, std::size_t width) {
  std::vector<std::string> parts;
  std::size_t others = 0;
  for (const Mistake& mistake : one.mistakes) {
    if (parts.size() == kListedMistakes) {
      others += mistake.count;
    } else {
      parts.push_back(short_name(verdict.classes[mistake.predicted].name, width) + " (" +
                      format_count(mistake.count) + ")");
    }
  }
  if (others > 0) parts.push_back("others (" + format_count(others) + ")");
  return join(parts, ", ");
}

}  // namespace frag::trainer
