// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/judging.h"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/evaluation/verdict/object_measures.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer::studies {

namespace {

constexpr double kMostShareDeviation = 0.1, kNoticeableObjects = 0.01;

void judge_size(StudyMeasure& measure, std::size_t size, const SizeVerdict& test,
                const Study& study) {
  measure.verdict = test.grade(size);
  const bool is_tested = measure.verdict != "untested";
  measure.reason = is_tested ? "held-out masks have such regions, but their maps had no whole one"
                             : "no held-out masks have enough regions of this class";
  if (is_tested && test.mapped.at(size)) {
    measure.deviation = test.deviation(size);
    measure.reason = "against held-out masks: " + measure.deviation;
  }
  if (size == kInterceptMeasure) {
    measure.reason += "; it ignores boundaries within the class, so it is no grain size";
    return;
  }
  if (is_tested && study.options.min_diameter > 0)
    measure.reason += ", for regions from 10 pixels on";
  if (study.model().separated || (measure.indented <= kMostIndented && !test.clustered)) return;
  measure.reason += "; many regions are indented, and may be objects that touch";
  if (measure.verdict == "good" && measure.indented > test.indented + kMostIndented)
    measure.verdict = "doubtful";
}

void judge_share_of_objects(StudyMeasure& measure, const Verdict& verdict) {
  measure.reason = "no held-out masks have tested the shares of the objects";
  if (!verdict.objects || measure.number >= verdict.objects->share_errors.size() ||
      verdict.warns_of("scarce"))
    return;
  const double error = verdict.objects->share_errors[measure.number];
  measure.verdict = error > of_objects::kMostErrorOfShare ? "off" : "good";
  measure.deviation = format_fixed(100 * error, 1);
  measure.reason =
      "against held-out masks: off by " + measure.deviation + " percentage points per image";
}

// The test of a classifier of pixels has compared only connected regions.
void judge_objects(StudyMeasure& measure, const Verdict& verdict, const SizeVerdict& test,
                   const Study& study) {
  const Separated::By by = study.model().separated.by;
  if (by == Separated::By::shape || by == Separated::By::masks) {
    measure.reason = by == Separated::By::shape
                         ? "no held-out masks have tested the separation by shape"
                         : "the masks are from another program";
    return;
  }
  if (measure.question && measure.question->kind == ObjectQuestion::Kind::share)
    return judge_share_of_objects(measure, verdict);
  const bool is_count = measure.size == kNumberMeasure ||
                        (measure.question && measure.question->kind == ObjectQuestion::Kind::count);
  judge_size(measure, measure.size.value_or(is_count ? kNumberMeasure : kMedianMeasure), test,
             study);
  if (measure.question && !is_count) {
    measure.reason =
        "no masks test this column itself; for the D50 of the objects, " + measure.reason;
    measure.deviation.clear();
  }
  if (!of_objects::are_unreliable(verdict)) return;
  if (measure.verdict == "good") measure.verdict = "doubtful";
  measure.reason += "; the model's verdict warns of its objects";
}

void judge_share(StudyMeasure& measure, const Verdict& verdict, const ClassVerdict& test,
                 const Study& study) {
  if (study.count.corrects) {
    measure.verdict = "corrected";
    measure.reason = "by a count of " + count_of(study.count.named, "point");
  } else if (measure.key == kShareOfImages && test.recall) {
    const Grade grade = grade_of(verdict);
    measure.verdict = grade.is("good") ? "good" : "doubtful";
    measure.reason = "the test found " + percent_text(*test.recall) +
                     " of this class; the share is not corrected for mistakes";
    measure.is_only_unproven = grade.is("doubtful") && verdict.warnings.empty();
  } else if (verdict.maps && verdict.maps->complete > 0 && test.iou) {
    measure.verdict = test.share_error > kMostShareDeviation * test.labelled_share ? "off" : "good";
    measure.deviation = format_fixed(100 * test.share_error, 1);
    measure.reason = "against held-out masks: off by " + measure.deviation +
                     " percentage points per image, at a mean of " +
                     format_fixed(100 * test.labelled_share, 1) + " %, in " +
                     count_of(verdict.maps->complete, "image");
  } else {
    measure.reason = "no held-out images have complete labels of this class";
  }
}

// As `predict` judges a batch, but each image has the weight that it has in the figures. That may
// show in one result, in one condition, or only in all.
bool has_foreign_images(const Study& study, bool by_area) {
  struct Batch {
    double unfamiliar = 0, all = 0;
    std::uint64_t images = 0;
  };
  std::vector<Batch> batches(1 + study.results.size());
  for (const Condition& condition : study.conditions) {
    batches.emplace_back();
    for (const Specimen& specimen : condition.specimens) {
      for (const StudyImage& image : specimen.members) {
        if (!image.left_out.empty()) continue;
        const double weight = by_area
                                  ? std::reduce(image.pixels.begin(), image.pixels.end()) *
                                        specimen.area_of_pixel(image) /
                                        std::reduce(specimen.areas.begin(), specimen.areas.end())
                                  : 1 / static_cast<double>(specimen.images);
        for (Batch* one : {&batches.front(), &batches[1 + image.result], &batches.back()})
          *one = {one->unfamiliar + (image.unfamiliar > 1 ? weight : 0), one->all + weight,
                  one->images + 1};
      }
    }
  }
  return std::ranges::any_of(batches, [](const Batch& one) {
    const double count = static_cast<double>(one.images) * one.unfamiliar / one.all;
    return one.images > 0 &&
           is_foreign_batch(static_cast<std::uint64_t>(std::llround(count)), one.images);
  });
}

// What the count says if it shows the maps of a class to be far off in a condition; otherwise
// empty.
std::string recount_of(const Study& study, std::size_t number) {
  const auto m = static_cast<std::size_t>(
      std::ranges::find(study.measures, number, &StudyMeasure::number) - study.measures.begin());
  for (const Condition& condition : study.conditions) {
    SpecimenValues of_maps;
    for (const Specimen& one : condition.specimens) of_maps.values.push_back(one.mapped[m]);
    const double mapped = mean_of_specimens(of_maps).value,
                 counted = mean_of_specimens(condition.values[m]).value;
    const Interval& reach = condition.values[m].sampling;
    if (std::abs(mapped - counted) >
        std::max(kMostShareDeviation * counted, mapped < counted ? reach.low : reach.high))
      return "the point count has moved this class from " + format_fixed(100 * mapped, 1) + " to " +
             format_fixed(100 * counted, 1) + " % in " + in_quotes(condition.name);
  }
  return "";
}

// What the study itself knows against a measure, whatever the model's test has shown.
void add_doubts(StudyMeasure& measure, const Study& study) {
  if (measure.verdict == "corrected") return;
  const auto doubt = [&](bool holds, const std::string& reason) {
    if (!holds) return;
    measure.has_doubt = true;
    if (measure.verdict == "good") measure.verdict = "doubtful";
    measure.reason += "; " + reason;
  };
  const bool by_area = measure.key != kShareOfImages;
  doubt(has_foreign_images(study, by_area),
        "many images are unlike the training images, so label some, and train again");
  doubt(by_area && study.mixes_scales(), "a specimen mixes magnifications");
  doubt(measure.is_of_regions() && study.has_oblong_pixels,
        "some files state pixels that are not square");
  doubt(measure.is_of_regions() && measure.lacking > 0,
        "it has no value in " + count_of(measure.lacking, "specimen"));
  if (measure.saturated > kNoticeableObjects && measure.clipped.empty())
    measure.reason += "; up to " + percent_text(measure.saturated) +
                      " of the objects of a condition are saturated, too few to change it much";
  doubt(!measure.clipped.empty(), "it is withheld where saturation decides it");
  if (!measure.is_compared) measure.reason += "; it is not compared, because the scale is unknown";
  doubt(measure.without_value > kNoticeableObjects,
        "up to " + percent_text(measure.without_value) +
            " of the objects of a condition have no value");
  doubt(measure.key == ObjectQuestion().key() && study.mixes_fields,
        "the images differ in their area");
  doubt(measure.has_heavy_weights,
        "it depends much on a few large regions, which also stand for those that the edge cuts");
  const std::string recount = study.count.corrects ? recount_of(study, measure.number) : "";
  doubt(!recount.empty(), recount);
}

using IsMeant = std::function<bool(const StudyMeasure&)>;

std::string list_of_measures(const Study& study, const IsMeant& is_meant) {
  std::map<std::string, std::vector<std::string>> by_class;
  for (const StudyMeasure& one : study.measures) {
    if (is_meant(one)) by_class[study.class_name_if_needed(one)].push_back(one.words);
  }
  std::vector<std::string> parts;
  parts.reserve(by_class.size());
  for (const auto& [name, words] : by_class)
    parts.push_back(name.empty() ? join(words, ", ")
                                 : short_name(name) + " (" + join(words, ", ") + ")");
  return one_line(join(parts, "; "), 600);
}

// Tells what is wrong with the measures, and of each only the first such thing. It is a warning if
// it concerns a main measure.
class MeasureWarnings {
 public:
  explicit MeasureWarnings(const Study& study) : study_(study) {}

  void tell(const IsMeant& is_meant, Notice notice, void (*of_main)(const Notice&) = tell_warning) {
    std::set<const StudyMeasure*> meant;
    for (const StudyMeasure& one : study_.measures) {
      if (one.is_reported && is_meant(one) && told_.insert(&one).second) meant.insert(&one);
    }
    const bool has_main = std::ranges::any_of(meant, &StudyMeasure::is_main);
    if (meant.empty()) return;
    notice.statement += ": " + list_of_measures(study_, [&](const StudyMeasure& one) {
                          return meant.contains(&one) && one.is_main == has_main;
                        });
    (has_main ? of_main : tell_fact)(notice);
  }

 private:
  const Study& study_;
  std::set<const StudyMeasure*> told_;
};

void warn_of_measures(const Study& study) {
  MeasureWarnings warnings(study);
  const auto graded = [](const char* verdict) {
    return [verdict](const StudyMeasure& one) { return one.verdict == verdict; };
  };
  warnings.tell(
      [](const StudyMeasure& one) { return !one.clipped.empty(); },
      {"saturated",
       "these figures are withheld where saturated objects decide them",
       {"take the images with a shorter exposure, or compare the share above a threshold"}});
  warnings.tell([](const StudyMeasure& one) { return one.is_of_regions() && one.lacking > 0; },
                {"missing_specimens",
                 "in some specimens, the class forms no separate region within the image, so these "
                 "means leave out those specimens"});
  warnings.tell(
      [&](const StudyMeasure& one) {
        return study.mixes_fields && one.key == ObjectQuestion().key();
      },
      {"mixed_fields",
       "the images differ in their measured area, so this differs for that reason too",
       {"compare the number per area instead"}});
  warnings.tell([](const StudyMeasure& one) { return one.without_value > kNoticeableObjects; },
                {"missing_levels",
                 "these measurements leave out the objects that have no free surroundings, or "
                 "whose image lacks the channel"});
  warnings.tell(&StudyMeasure::has_heavy_weights,
                {"heavy_weights",
                 "a large region has a weight for others that the edge would cut, and these "
                 "measurements depend much on such weights",
                 {"if the fields were centred on their objects, use <unweighted>"_spelled}});
  const bool can_count = study.has_maps() && !study.model().separated;
  // A column of the objects only has the verdict of their D50.
  const auto was_off = [](const StudyMeasure& one) {
    return one.verdict == "off" && !(one.question && one.question->has_column());
  };
  warnings.tell(was_off,
                {"weak_measures",
                 "these measurements were off by more than 10 % in the model's test",
                 {can_count ? "label more images and train again, or correct area fractions by a "
                              "point count"
                            : "label more images, and train again"}});
  warnings.tell(
      [](const StudyMeasure& one) {
        return one.has_doubt || one.verdict == "off" ||
               (one.verdict == "doubtful" && !one.is_only_unproven);
      },
      {"weak_measures",
       "these measurements are doubtful",
       {"see the reason beside each in the report"}});
  warnings.tell(graded("doubtful"),
                {"weak_measures", "the classifier's test was too small to confirm these shares"},
                tell_fact);
  // That follows from labelling with strokes, or from using the masks of another program.
  warnings.tell(graded("untested"), {"weak_measures", "these measurements are untested"},
                tell_fact);
}

}  // namespace

void judge_measures(Study& study) {
  const MeasuredResult& model = study.model();
  Verdict verdict = model.verdict.is_null()
                        ? Verdict()
                        : verdict_of_figures(model.verdict, study.classes_of_model, model.folder);
  study.is_tested = score_of(verdict).has_value();
  if (study.has_maps() && !study.is_tested) verdict = Verdict();
  verdict.classes.resize(model.classes.size());
  if (verdict.no_better_than_chance)
    tell_warning("in its test, the model was no better than chance");
  if (verdict.warns_of("small_test"))
    tell_warning("the test of the model was too small to tell it from guessing");
  for (StudyMeasure& one : study.measures) {
    const ClassVerdict& test = verdict.classes[one.number];
    one.is_of_regions() ? judge_objects(one, verdict, test.sizes, study)
                        : judge_share(one, verdict, test, study);
    add_doubts(one, study);
  }
  warn_of_measures(study);
}

}  // namespace frag::trainer::studies
