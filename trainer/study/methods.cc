// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/methods.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/operations/recipe_options.h"
#include "trainer/study/comparing.h"
#include "trainer/study/wording.h"

namespace frag::trainer::studies {

namespace {

// Empty if its images were read as in training.
std::string reading_of(const MeasuredResult& result) {
  std::vector<std::string> settings;
  for (const std::string_view key : kKeysOfReading) {
    const std::string name(key);
    if (result.options.contains(name))
      settings.push_back(name + ": " +
                         json_get<std::string>(result.options, name.c_str(), "the options"));
  }
  return join(settings, "; ");
}

class StudyMethods {
 public:
  explicit StudyMethods(const Study& study)
      : study_(study), references_(study.model().methods.begin() + 1, study.model().methods.end()) {
    for (const StudyMeasure& one : study.measures) {
      if (one.is_reported) measures_.push_back(&one);
    }
  }

  std::vector<std::string> paragraphs() && {
    std::vector<std::string> all{paragraph_of_model()};
    describe_images();
    describe_pixels();
    describe_reading();
    describe_shares();
    describe_regions();
    describe_questions();
    describe_gaps();
    describe_test_of_maps();
    describe_count();
    all.push_back(join(std::exchange(sentences_, {}), " "));
    describe_intervals();
    all.push_back(join(sentences_, " "));
    all.insert(all.end(), references_.begin(), references_.end());
    return all;
  }

 private:
  void say(std::string sentence, const char* reference = nullptr) {
    sentences_.push_back(std::move(sentence));
    if (reference != nullptr) references_.insert(reference);
  }

  bool reports(const std::string& key) const {
    return std::ranges::count(measures_, key, &StudyMeasure::key) > 0;
  }
  bool is_corrected() const { return study_.count.corrects && reports(kShareOfArea); }

  // Without what it says on area fractions, if that is outdated or beside the point.
  std::string paragraph_of_model() const {
    std::string text = study_.model().methods.front();
    const std::size_t at =
        text.find(reports(kShareOfArea) ? " Area fractions were not" : " Area fractions were");
    if (at != std::string::npos && (is_corrected() || !reports(kShareOfArea)))
      text.erase(at, text.find('.', at) + 1 - at);
    return text;
  }

  void describe_images() {
    const std::string unit = study_.model().unit == "group" ? "group" : "image";
    std::vector<std::string> parts;
    const bool are_numbers = study_.factors.size() == 1 && study_.factors.front().is_numeric();
    const std::string title = are_numbers ? study_.factors.front().title + " " : "";
    ImageTally all{.left_out = study_.without_specimen};
    for (const Condition& one : study_.conditions) {
      const auto specimens =
          std::ranges::count_if(one.specimens, [](const Specimen& own) { return own.images > 0; });
      parts.push_back(count_of(one.images, unit) + " of " +
                      count_of(static_cast<std::size_t>(specimens), "specimen") +
                      (study_.conditions.size() > 1 ? " (" + title + one.name + ")" : ""));
      all.left_out += one.left_out;
      all.unfamiliar += one.unfamiliar;
      all.given += one.given;
    }
    say((study_.model().separated.by == Separated::By::masks
             ? "There were masks for "
             : "The classifier of " + listed_in_words(study_.classes_of_model) +
                   " was applied to ") +
        listed_in_words(parts) + ", and the study was evaluated with libfrag " FRAG_VERSION ".");
    const auto was = [&](std::size_t count) {
      return count_of(count, unit) + (count == 1 ? " was" : " were");
    };
    if (all.unfamiliar > 0)
      say("Of these, " + was(all.unfamiliar) + " marked as out of distribution, and included.");
    if (all.given > 0)
      say("For " + count_of(all.given, unit) +
          ", the class that a person had given replaced the predicted one.");
    if (all.left_out > 0) say("A further " + was(all.left_out) + " left out.");
    describe_overviews();
    std::size_t withdrawn = 0;
    for (const MeasuredResult& result : study_.results) withdrawn += result.withdrawn;
    if (withdrawn > 0) say("A further " + was(withdrawn) + " withdrawn, and so not evaluated.");
    for (const bool excluded : {true, false}) {
      const std::vector<std::string> names = missing_specimens(study_, excluded);
      const std::string list =
          (names.size() > 1 ? "specimens " : "specimen ") + listed_in_words(names);
      if (!names.empty())
        say(excluded ? "This exclusion left no image of the " + list + "."
                     : "No image was measured for the " + list + ".");
    }
  }

  void describe_overviews() {
    std::vector<double> sizes;
    for (const Condition& condition : study_.conditions) {
      for (const Specimen& specimen : condition.specimens) {
        for (const StudyImage& image : specimen.members) {
          if (image.is_overview) sizes.push_back(image.pixel_of_file());
        }
      }
    }
    if (sizes.empty()) return;
    say("That includes " + count_of(sizes.size(), "overview") + " with pixels of " +
        (std::ranges::min(sizes) < std::ranges::max(sizes) ? "at least " : "") +
        shown_number(std::ranges::min(sizes)) + " " + kMicrometres +
        ", which would have outweighed the fields.");
  }

  void describe_pixels() {
    const auto range = [&](PixelSizeOf size) {
      const std::vector<double> sizes = study_.pixel_sizes(size);
      const std::string least = shown_number(sizes.front()), most = shown_number(sizes.back());
      return least + (most == least ? "" : " to " + most) + " " + kMicrometres;
    };
    const std::string stated = range(&StudyImage::pixel_of_file),
                      mapped = range(&StudyImage::pixel_of_map);
    if (study_.pixel_sizes().front() > 0)
      say("The pixels of the images were " + stated + " wide" +
          (mapped == stated ? "." : ", and were scaled to " + mapped + " for the classifier."));
    if (study_.has_oblong_pixels && measures_.back()->is_of_regions())
      say("Some files stated pixels that were not square, which were measured as squares.");
    if (study_.mixes_scales())
      say("Images of different magnifications were pooled within a specimen.");
  }

  // The model's own paragraph tells how its training images were prepared.
  void describe_reading() {
    const std::vector<ImageTally> tallies = study_.tallies_of_results();
    std::set<std::string> readings;
    std::set<bool> regions;
    for (std::size_t i = 0; i < tallies.size(); ++i) {
      if (tallies[i].images == 0) continue;
      readings.insert(reading_of(study_.results[i]));
      regions.insert(json_get_or(study_.results[i].options, "region", false, "the options"));
    }
    if (regions.contains(true))
      say(std::string("Only chosen regions of ") + (regions.size() > 1 ? "some" : "the") +
          " images were measured.");
    for (const std::string& reading : readings) {
      if (!reading.empty())
        say(std::string(readings.size() == 1 ? "The" : "Some") +
            " images were read with their own settings (" + reading + ").");
    }
  }

  void describe_shares() {
    if (reports(kShareOfImages))
      say("For each specimen, the share of each class among its " + study_.model().unit +
          "s was computed, without a statistical correction for mistakes.");
    if (reports(kShareOfArea))
      say("The area fraction of a class in a specimen is its area in all images of that specimen, "
          "divided by their measured area.");
    if (!study_.options.leave_out.empty() &&
        (!measures_.front()->is_of_regions() || reports("number")))
      say("The total leaves out what was classified as " +
          listed_in_words(study_.options.leave_out) + ".");
  }

  void describe_separation() {
    const Separated& separated = study_.model().separated;
    const std::string least = "an equivalent circular diameter of at least " +
                              shown_number(study_.least_diameter) + " " +
                              (study_.length == "um" ? kMicrometres : "pixels");
    if (!separated)
      return say("Regions are 8-connected pixels of one class, with " + least +
                 "; objects that touch were not separated.");
    if (separated.by == Separated::By::shape)
      say("Objects" +
          (separated.classes.size() + 1 == study_.model().classes.size()
               ? ""
               : " of " + listed_in_words(separated.classes)) +
          " that touch were separated by a watershed on their smoothed distance from the other "
          "classes, and those below " +
          std::to_string(separated.least_area) + " pixels were dropped.");
    say("Each object is a region" + (study_.least_diameter > 0 ? " if it has " + least : "") + ".");
  }

  void describe_questions() {
    const ObjectNames& names = study_.names;
    std::set<std::string> of_levels, of_shapes, rules, columns;
    for (const StudyMeasure* one : measures_) {
      if (!one->question || !one->question->has_column()) continue;
      const ObjectQuestion& asked = *one->question;
      (asked.is_of_levels() ? of_levels : of_shapes).insert("the " + one->words);
      for (const ObjectQuestion* own : {&asked, asked.among.get()}) {
        if (own != nullptr) columns.insert(own->title);
        if (own != nullptr && own->says_positive)
          rules.insert("The " + own->selection(names) + " were those whose " +
                       names.quantity(own->title) + " was above " +
                       shortest_text(static_cast<float>(own->threshold)) + ".");
      }
    }
    if (!of_shapes.empty())
      say("These regions gave " + listed_in_words({of_shapes.begin(), of_shapes.end()}) +
          " of each specimen.");
    for (const std::string& rule : rules) say(rule);
    if (std::ranges::any_of(measures_, [](const StudyMeasure* one) {
          return one->question && one->question->kind == ObjectQuestion::Kind::above;
        }))
      say("Each threshold was applied to all images alike.");
    if (reports(ObjectQuestion().key()))
      say("The count per image includes the objects at the edge.");
    if (reports("object_share"))
      say("The share of a class is its number of objects in a specimen, divided by that of all "
          "classes.");
    if (of_levels.empty()) return;
    if (std::ranges::any_of(columns, is_stain, channel_of_column))
      say("The optical densities of haematoxylin, eosin and DAB were separated by colour "
          "deconvolution "
          "(Ruifrok and Johnston 2001).",
          "Ruifrok AC, Johnston DA (2001). Quantification of histochemical staining by color "
          "deconvolution. Analytical and Quantitative Cytology and Histology 23, 291-299.");
    say("Intensities are means of the raw pixel values within each region, and no background was "
        "subtracted.");
    if (std::ranges::any_of(columns, [](const std::string& one) {
          return one.starts_with("ring_") || one.starts_with("ratio_");
        }))
      say("The surrounding intensity is the mean in a ring of " +
          std::to_string(json_get_or(study_.model().options, "ring", kDefaultRing, "the options")) +
          " pixels that began 1 pixel outside the region and left out its neighbours, and the "
          "relative intensity is that of the region divided by it.");
    say("For each specimen, " + listed_in_words({of_levels.begin(), of_levels.end()}) +
        (of_levels.size() > 1 ? " were" : " was") +
        " taken over its regions, including those at the edge.");
  }

  void describe_regions() {
    const auto is_of_shapes = [](const StudyMeasure* one) {
      const auto& asked = one->question;
      return asked ? asked->has_column() && !asked->is_of_levels()
                   : one->size && one->size != kInterceptMeasure;
    };
    if (std::ranges::any_of(
            measures_, [&](const StudyMeasure* one) { return one->question || is_of_shapes(one); }))
      describe_separation();
    if (std::ranges::any_of(measures_, is_of_shapes)) {
      study_.options.unweighted
          ? say("For numbers per area, sizes and shapes, regions at the edge of the field were "
                "excluded, without a correction for that.")
          : say("For numbers per area, sizes and shapes, regions at the edge of the field were "
                "excluded, and the others were weighted by the Miles-Lantu\u00e9joul correction "
                "(ISO 13322-1).",
                "ISO 13322-1:2014. Particle size analysis. Image analysis methods. Part 1: Static "
                "image "
                "analysis methods.");
    }
    if (reports("number"))
      say("Their number in all images of a specimen was divided by the measured area of these "
          "images.");
    std::vector<std::string> percentiles;
    for (const SizeMeasure& one : kSizeMeasures) {
      if (one.words[0] == 'D' && reports(one.key)) percentiles.emplace_back(one.words);
    }
    if (!percentiles.empty())
      say(listed_in_words(percentiles) +
          (percentiles.size() > 1 ? " are percentiles"
           : reports("d50")       ? " is the median"
                                  : " is a percentile") +
          " of their equivalent diameters by number, in the plane of the image.");
    if (reports("aspect_ratio"))
      say("The aspect ratio is the mean ratio of the axes of their fitted ellipses.");
    if (reports("intercept"))
      say(std::string(
              "The mean chord length of a class was measured along lines in eight directions.") +
          (study_.model().separated ? ""
                                    : " It ignores boundaries within the class, so for a matrix it "
                                      "is the mean free path, and not a grain size."));
  }

  void describe_gaps() {
    std::map<std::pair<std::string, std::size_t>, std::vector<std::string>> gaps;
    for (const StudyMeasure* one : measures_) {
      if (one->lacking > 0 && one->question && one->question->among) {
        say("No object was above the threshold in " + count_of(one->lacking, "specimen") +
            ", which did not count for the " + one->words + ".");
      } else if (one->lacking > 0)
        gaps[{study_.name_of_class(*one), one->lacking}].push_back(one->words);
    }
    for (const auto& [gap, words] : gaps)
      say("For " + gap.first + ", " + format_count(gap.second) + " of " +
          count_of(study_.measured_specimens(), "specimen") + " had no " + listed_in_words(words) +
          ", because the class was absent, continuous or cut by the edge, and did not count "
          "there.");
  }

  void describe_test_of_maps() {
    if (!study_.has_maps() || study_.model().separated.by == Separated::By::masks) return;
    const Json& verdict = study_.model().verdict;
    if (study_.is_tested && verdict.value("average_precision", Json()).is_number()) {
      say("On held-out images, the objects had an average precision of " +
          format_fixed(verdict["average_precision"].get<double>(), 2) + " at an IoU of 0.5.");
    } else if (study_.is_tested && verdict.value("mean_iou", Json()).is_number()) {
      say("On the labelled pixels of held-out images, the maps had a mean IoU of " +
          format_fixed(verdict["mean_iou"].get<double>(), 2) + ".");
    }
    std::vector<std::string> errors, tests, missed, untested;
    for (const StudyMeasure* one : measures_) {
      const std::string name = study_.name_of_class(*one),
                        words = "the " + one->words + " of " + name;
      if (one->question) continue;
      if (!one->size) {
        if (!one->deviation.empty()) errors.push_back(one->deviation + " for " + name);
      } else if (!study_.options.report.empty() || one->size == kNumberMeasure ||
                 one->size == kMedianMeasure) {
        if (!one->deviation.empty()) tests.push_back(one->deviation + " for " + words);
        if (one->deviation.empty())
          (one->verdict == "untested" ? untested : missed).push_back(words);
      }
    }
    if (!errors.empty())
      say("There, the mean absolute error of an image's area fraction in percentage points was " +
          listed_in_words(errors) + ".");
    if (!tests.empty())
      say("The maps differed from the held-out masks by " + listed_in_words(tests) + ".");
    if (!missed.empty())
      say("Unlike the held-out masks, their maps gave no value for " + listed_in_words(missed) +
          ".");
    if (!untested.empty()) say("No held-out masks tested " + listed_in_words(untested) + ".");
  }

  void describe_count() {
    if (!is_corrected()) return;
    say("The area fractions were corrected by a count of " +
        count_of(study_.count.named, "random point") +
        ", which were spread over all specimens and shown without their specimen or condition.");
    if (study_.count.unclear > 0)
      say("The class was unclear at " + format_count(study_.count.unclear) +
          " of them, which widened the intervals and corrected nothing.");
    say(kMethodOfCount,
        "Angelopoulos AN, Bates S, Fannjiang C, Jordan MI, Zrnic T (2023). Prediction-powered "
        "inference. Science 382, 669-674.");
    say("The points of a condition were pooled for this, and a specimen's own points weighed more "
        "only "
        "if the specimens differed in the errors of their maps. The intervals rest on the spread "
        "of "
        "the specimens as corrected by their own points.");
  }

  void describe_intervals() {
    bool has_any = false, is_cut = false, has_untested = false;
    std::map<std::string, std::set<std::size_t>> tests;  // with the numbers of their comparisons
    for (const StudyMeasure* one : measures_) {
      for (const StudyEstimate& mean : one->means) {
        has_any = has_any || mean.interval;
        is_cut = is_cut || (mean.interval && (mean.interval->low == 0 ||
                                              (one->is_share() && mean.interval->high == 1)));
      }
      for (std::size_t i = 0; i < one->differences.size(); ++i) {
        has_untested = has_untested || !one->differences[i].interval;
        if (one->differences[i].interval)
          tests[test_of(study_.comparisons[i], one->differences[i])].insert(i);
      }
    }
    if (!has_any)
      return say(
          "The specimen is the statistical unit, and the specimens were too few or too alike for "
          "confidence intervals.");
    say("The specimen is the statistical unit. Means over at least three specimens have 95 % "
        "confidence intervals by Student's t" +
        std::string(!is_cut ? "."
                    : std::ranges::none_of(measures_, &StudyMeasure::is_share)
                        ? ", which were cut off at 0."
                        : ", which were cut off at 0, and for shares at 100 %."));
    if (!tests.empty()) describe_comparisons(tests);
    if (has_untested)
      say("Comparisons of fewer than three specimens, or of equal values, were not tested.");
    if (is_corrected() || reports(kShareOfImages))
      say(std::string(
              "The interval of a share was widened if exact binomial limits for the sample of ") +
          (study_.has_maps() ? "points" : "images") + " reached further" +
          (tests.empty() ? "." : ", and its p-value was raised to match."));
    if (!is_corrected()) {
      say(std::string("The intervals do not include systematic errors of the ") +
          (study_.model().separated.by == Separated::By::masks ? "masks." : "classifier."));
    } else if (measures_.back()->is_of_regions()) {
      say("The intervals of numbers and sizes do not include systematic errors of the classifier.");
    }
  }

  void describe_comparisons(const std::map<std::string, std::set<std::size_t>>& tests) {
    const std::vector<Factor>& factors = study_.factors;
    std::set<std::string> of_pairs, of_interactions;
    std::size_t count = 0;
    for (const auto& [test, numbers] : tests) {
      count += numbers.size();
      for (const std::size_t i : numbers)
        (study_.comparisons[i].is_interaction() ? of_interactions : of_pairs).insert(test);
    }
    std::vector<std::string> references;
    for (const Factor& one : factors) {
      if (one.reference) references.push_back(one.levels[*one.reference].name);
    }
    if (factors.size() > 1) {
      say("For each of the two factors, " + factors[0].title + " and " + factors[1].title +
          ", the levels were compared with " +
          (references.empty()
               ? "each other"
               : "the reference (" + listed_in_words(references) + ", respectively)") +
          " within each level of the other factor.");
    } else if (study_.conditions.size() > 2) {
      say("Each condition was compared with " +
          (references.empty() ? "each other one" : references[0]) + ".");
    }
    const bool has_both = of_pairs.size() > 1;
    if (of_pairs.contains("paired"))
      say(std::string("Conditions ") + (has_both ? "that share their specimens " : "") +
          "were compared by the paired t-test, with the specimens that had a value in both.");
    if (of_pairs.contains("welch"))
      say(std::string(has_both ? "The others" : "Conditions") +
              " were compared by Welch's t-test (Welch 1947).",
          kWelch);
    if (of_interactions.contains("welch"))
      say("The interaction is the difference between two such differences, and was tested as a "
          "contrast "
          "with the degrees of freedom of Welch and Satterthwaite.");
    if (of_interactions.contains("mixed"))
      say("For the interaction, the differences within specimens were compared between their "
          "groups by Welch's t-test.",
          kWelch);
    if (of_interactions.contains("paired"))
      say("For the interaction, the difference between two differences was taken within each "
          "specimen, and tested by Student's t.");
    count == 1 ? say("The p-values are two-sided.")
               : say("The p-values are two-sided, and are also given after Holm's adjustment over "
                     "all comparisons "
                     "of one measurement (Holm 1979). The intervals are not adjusted.",
                     "Holm S (1979). A simple sequentially rejective multiple test procedure. "
                     "Scandinavian Journal of Statistics 6, 65-70.");
  }

  static constexpr const char* kWelch =
      "Welch BL (1947). The generalization of 'Student's' problem when several different "
      "population variances are involved. Biometrika 34, 28-35.";

  const Study& study_;
  std::vector<const StudyMeasure*> measures_;  // the reported ones, of which shares come first
  std::vector<std::string> sentences_;
  std::set<std::string> references_;
};

}  // namespace

std::vector<std::string> methods_of_study(const Study& study) {
  return StudyMethods(study).paragraphs();
}

}  // namespace frag::trainer::studies
