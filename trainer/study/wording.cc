// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/wording.h"

#include <algorithm>
#include <set>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/recipe_options.h"

namespace frag::trainer::studies {

namespace {

constexpr const char* kMicrometres = "\u00b5m";

int decimals_for(double value) {
  return value == 0
             ? 0
             : std::clamp(2 - static_cast<int>(std::floor(std::log10(std::abs(value)))), 0, 9);
}

std::string with_decimals(double value, int decimals) {
  if (decimals > 0) return format_fixed(value, decimals);
  return (value < 0 ? "-" : "") +
         format_count(static_cast<std::uint64_t>(std::llround(std::abs(value))));
}

std::vector<std::string> row_of_estimate(const std::string& name, const StudyEstimate& one,
                                         double factor) {
  if (std::isnan(one.value)) return {name, "-", "-", format_count(one.specimens)};
  const Interval ends = one.interval.value_or(Interval{one.value, one.value});
  const auto shown = [&](double value) {
    return with_decimals(factor * value, decimals_for(factor * std::max(-ends.low, ends.high)));
  };
  return {name, shown(one.value),
          one.interval ? shown(ends.low) + " to " + shown(ends.high) : "none",
          format_count(one.specimens)};
}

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
      : study_(study),
        references_(study.model().methods.begin() + 1, study.model().methods.end()) {}

  std::vector<std::string> paragraphs() && {
    describe_images();
    describe_shares();
    if (!study_.length.empty()) describe_regions();
    describe_intervals();
    std::string model = study_.model().methods.front();
    const std::string outdated =
        " Area fractions were not tested, because no image had complete labels.";
    if (const std::size_t at = model.find(outdated);
        at != std::string::npos && study_.count.corrects)
      model.erase(at, outdated.size());
    std::vector<std::string> all{model, join(sentences_, " ")};
    all.insert(all.end(), references_.begin(), references_.end());
    return all;
  }

 private:
  void say(std::string sentence, const char* reference = nullptr) {
    sentences_.push_back(std::move(sentence));
    if (reference != nullptr) references_.insert(reference);
  }

  void describe_images() {
    const std::string unit = study_.model().unit == "group" ? "group" : "image";
    std::vector<std::string> parts;
    ImageTally all;
    for (const Condition& one : study_.conditions) {
      const auto specimens =
          std::ranges::count_if(one.specimens, [](const Specimen& own) { return own.images > 0; });
      parts.push_back(count_of(one.images, unit) + " of " +
                      count_of(static_cast<std::size_t>(specimens), "specimen") +
                      (study_.conditions.size() > 1 ? " (" + one.name + ")" : ""));
      all.left_out += one.left_out;
      all.unfamiliar += one.unfamiliar;
    }
    say("The classifier was applied to " + join(parts, parts.size() == 2 ? " and " : ", ") +
        ", and the study was evaluated with libfrag " FRAG_VERSION ".");
    const auto was = [&](std::size_t count) {
      return count_of(count, unit) + (count == 1 ? " was" : " were");
    };
    if (all.unfamiliar > 0)
      say("Of these, " + was(all.unfamiliar) + " marked as out of distribution, and included.");
    if (all.left_out > 0) say("A further " + was(all.left_out) + " left out.");
    std::size_t withdrawn = 0;
    for (const MeasuredResult& result : study_.results) withdrawn += result.withdrawn;
    if (withdrawn > 0) say("A further " + was(withdrawn) + " withdrawn, and so not evaluated.");
    if (study_.options.paired) say("The same specimens were measured in every condition.");
    if (const std::vector<double> sizes = study_.pixel_sizes(); sizes.front() > 0) {
      const std::string least = shown_number(sizes.front()), most = shown_number(sizes.back());
      say("The measured pixels were " + least + (most == least ? "" : " to " + most) + " " +
          kMicrometres + " wide.");
    }
    if (json_get_or(study_.model().options, "region", false, "the options"))
      say("Only chosen regions of the images were measured.");
    describe_reading();
  }

  // The model's own paragraph tells how its training images were prepared.
  void describe_reading() {
    const std::vector<ImageTally> tallies = study_.tallies_of_results();
    std::set<std::string> readings;
    for (std::size_t i = 0; i < tallies.size(); ++i) {
      if (tallies[i].images > 0) readings.insert(reading_of(study_.results[i]));
    }
    for (const std::string& reading : readings) {
      if (!reading.empty())
        say(std::string(readings.size() == 1 ? "The" : "Some") +
            " images were read with their own settings (" + reading + ").");
    }
  }

  void describe_test_of_maps() {
    const Json& verdict = study_.model().verdict;
    if (verdict.is_object() && verdict.value("mean_iou", Json()).is_number())
      say("On held-out images, the maps had a mean IoU of " +
          format_fixed(verdict["mean_iou"].get<double>(), 2) + ".");
    std::vector<std::string> errors;
    for (const StudyMeasure& one : study_.measures) {
      if (one.key == kShareOfArea && !one.deviation.empty())
        errors.push_back(one.deviation + " for " + study_.model().classes[one.number]);
    }
    if (!errors.empty())
      say("There, the mean error of an image's area fraction in percentage points was " +
          join(errors, ", ") + ".");
  }

  void describe_shares() {
    if (!study_.has_maps())
      say("For each specimen, the share of each predicted class among its " + study_.model().unit +
          "s was computed, without a correction for mistakes.");
    if (std::ranges::count(study_.measures, kShareOfArea, &StudyMeasure::key) > 0)
      say("The area fraction of a class in a specimen is its area in all images of that specimen, "
          "divided by their measured area.");
    if (!study_.options.leave_out.empty())
      say("These classes were not counted in the total: " + join(study_.options.leave_out, ", ") +
          ".");
    describe_test_of_maps();
    if (!study_.count.corrects) return;
    say("The area fractions were corrected by a count of " +
        count_of(study_.count.named, "random point") +
        ", which were spread over all specimens and shown without their specimen or condition.");
    say(kMethodOfCount,
        "Angelopoulos AN, Bates S, Fannjiang C, Jordan MI, Zrnic T (2023). Prediction-powered "
        "inference. Science 382, 669-674.");
    say("Each specimen was corrected by its own points, or by those of its condition for a class "
        "that none of them had hit.");
  }

  void describe_regions() {
    say("Regions are 8-connected pixels of one class, with an equivalent circular diameter of at "
        "least " +
        shown_number(study_.least_diameter) + " " +
        (study_.length == "um" ? kMicrometres : "pixels") +
        "; objects that touch were not separated.");
    say("Regions at the edge of the field were excluded, and the others were weighted by the "
        "Miles-Lantu\u00e9joul correction (ISO 13322-1).",
        "ISO 13322-1:2014. Particle size analysis. Image analysis methods. Part 1: Static image "
        "analysis methods.");
    say("D10, D50 and D90 are percentiles of that diameter by number, in the plane of the section. "
        "The aspect ratio is the mean ratio of the axes of the fitted ellipses, and the mean "
        "intercept length was measured along all rows and columns of pixels.");
    std::vector<std::string> tests, missed;
    for (const StudyMeasure& one : study_.measures) {
      const std::string& name = study_.model().classes[one.number];
      if (!one.deviation.empty() && (one.size == kNumberMeasure || one.size == kMedianMeasure))
        tests.push_back(one.deviation + " for the " + one.words + " of " + name);
      if (one.size == kMedianMeasure && one.verdict == "off" && one.deviation.empty())
        missed.push_back(name);
    }
    if (!tests.empty())
      say("On held-out images, the maps differed from the masks by " + join(tests, ", ") + ".");
    if (!missed.empty())
      say("Unlike the held-out masks, their maps had no whole region of " + join(missed, ", ") +
          ".");
    if (tests.empty() && missed.empty())
      say("Numbers and diameters were not tested against masks.");
  }

  void describe_intervals() {
    if (std::ranges::none_of(study_.conditions, [&](const Condition& one) {
          return study_.mean(one, 0).interval.has_value();
        }))
      return say(
          "The specimen is the statistical unit, and the specimens were too few or too alike for "
          "confidence intervals.");
    say("The specimen is the statistical unit. Means over at least three specimens have 95 % "
        "confidence intervals by Student's t.");
    if (study_.conditions.size() > 1) {
      study_.options.paired
          ? say("Conditions were compared by the differences within each specimen (paired t).")
          : say("Differences between conditions have Welch's intervals (Welch 1947).",
                "Welch BL (1947). The generalization of 'Student's' problem when several different "
                "population variances are involved. Biometrika 34, 28-35.");
      say("The intervals are not adjusted for multiple comparisons.");
    }
    if (study_.count.corrects || !study_.has_maps())
      say(std::string("An interval was widened if exact binomial limits for the sample of ") +
          (study_.has_maps() ? "points" : "images") + " reached further.");
    if (!study_.count.corrects)
      say("The intervals do not include systematic errors of the classifier.");
  }

  const Study& study_;
  std::vector<std::string> sentences_;
  std::set<std::string> references_;
};

}  // namespace

std::string title_of_measure(const StudyMeasure& measure) {
  std::string title = measure.words;
  title[0] = static_cast<char>(std::toupper(title[0]));
  if (measure.size == kNumberMeasure)
    return measure.unit == "per_mm2" ? "Number per mm\u00b2" : "Number per megapixel";
  if (measure.unit.empty()) return measure.size ? title : title + " (%)";
  return title + " (" + (measure.unit == "um" ? kMicrometres : measure.unit) + ")";
}

std::string shown_number(double value) {
  return std::isnan(value) ? "-" : with_decimals(value, decimals_for(value));
}

std::vector<MeasureKind> kinds_of_measures(const Study& study) {
  std::vector<MeasureKind> kinds;
  for (std::size_t m = 0; m < study.measures.size(); ++m) {
    if (m == 0 || study.measures[m].key != study.measures[m - 1].key) kinds.emplace_back();
    kinds.back().push_back(m);
  }
  return kinds;
}

std::vector<std::vector<std::string>> rows_of_measure(const Study& study, std::size_t measure) {
  const double factor = shown_factor(study.measures[measure]);
  std::vector<std::vector<std::string>> rows;
  rows.reserve(study.conditions.size());
  for (const Condition& one : study.conditions)
    rows.push_back(row_of_estimate(one.name, study.mean(one, measure), factor));
  for (const Study::Comparison& pair : study.comparisons())
    rows.push_back(row_of_estimate(pair.condition.name + " minus " + pair.reference.name,
                                   study.difference(pair, measure), factor));
  return rows;
}

std::string advice_on_points(const Study& study) {
  if (!study.has_maps()) return "";
  return (study.count.corrects
              ? "The area fractions are corrected by " + count_of(study.count.named, "point") + ". "
              : "The area fractions are those of the maps, and no point count has corrected "
                "them. ") +
         "With about " + count_of(study.count.needed, "point") +
         " in all, a count leaves the mean of each condition uncertain by \u00b1" +
         shortest_text(static_cast<float>(study.options.margin)) +
         " percentage points. The variation among specimens adds to that, and only more specimens "
         "reduce it.";
}

std::vector<std::string> methods_of_study(const Study& study) {
  return StudyMethods(study).paragraphs();
}

std::string summary_of_study(const Study& study) {
  std::string text;
  for (const MeasureKind& kind : kinds_of_measures(study)) {
    const StudyMeasure& first = study.measures[kind.front()];
    if (first.size && first.size != kNumberMeasure && first.size != kMedianMeasure) continue;
    TextTable table({title_of_measure(first), "mean", "95 % interval", "specimens"});
    for (const std::size_t m : kind) {
      table.add({printable(study.model().classes[study.measures[m].number]) + " (" +
                     study.measures[m].verdict + ")",
                 "", "", ""});
      for (std::vector<std::string>& row : rows_of_measure(study, m)) {
        row[0] = "  " + printable(row[0]);
        table.add(std::move(row));
      }
    }
    text += table.text() + "\n";
  }
  return text;
}

}  // namespace frag::trainer::studies
