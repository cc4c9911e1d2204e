// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/judging.h"

#include <algorithm>
#include <map>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/model/predict/prediction.h"

namespace frag::trainer::studies {

namespace {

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
  if (size == kInterceptMeasure) return;
  if (is_tested && study.options.min_diameter > 0)
    measure.reason += ", for regions from 10 pixels on";
  if (measure.indented <= kMostIndented && !test.clustered) return;
  measure.reason += "; many regions are indented, and may be objects that touch";
  if (measure.verdict == "good" && measure.indented > test.indented + kMostIndented)
    measure.verdict = "doubtful";
}

void judge_share(StudyMeasure& measure, const Verdict& verdict, const ClassVerdict& test,
                 const Study& study) {
  if (study.count.corrects) {
    measure.verdict = "corrected";
    measure.reason = "by a count of " + count_of(study.count.named, "point");
  } else if (measure.key == kShareOfImages && test.recall) {
    measure.verdict = grade_of(verdict).is("good") ? "good" : "doubtful";
    measure.reason = "the test found " + percent_text(*test.recall) +
                     " of this class; the share is not corrected for mistakes";
  } else if (verdict.maps && verdict.maps->complete > 0 && test.iou) {
    constexpr double kMostShareDeviation = 0.1;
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

// As `predict` judges a batch. That may show in one result, in one condition, or only in all.
bool has_foreign_images(const Study& study) {
  std::vector<ImageTally> batches = study.tallies_of_results();
  ImageTally all;
  for (const ImageTally& one : study.conditions) {
    batches.push_back(one);
    all.images += one.images;
    all.unfamiliar += one.unfamiliar;
  }
  batches.push_back(all);
  return std::ranges::any_of(
      batches, [](const ImageTally& one) { return is_foreign_batch(one.unfamiliar, one.images); });
}

}  // namespace

void judge_measures(Study& study) {
  const MeasuredResult& model = study.model();
  Verdict verdict = model.verdict.is_null()
                        ? Verdict()
                        : verdict_of_figures(model.verdict, model.classes, model.folder);
  verdict.classes.resize(model.classes.size());
  if (verdict.no_better_than_chance)
    tell_warning("in its test, the model was no better than chance");
  std::map<std::string, std::map<std::size_t, std::vector<std::string>>> by_verdict;
  const bool is_foreign = has_foreign_images(study);
  for (StudyMeasure& one : study.measures) {
    const ClassVerdict& test = verdict.classes[one.number];
    one.size ? judge_size(one, *one.size, test.sizes, study)
             : judge_share(one, verdict, test, study);
    if (is_foreign && one.verdict == "good") {
      one.verdict = "doubtful";
      one.reason +=
          "; but many images are unlike the training images, so label some, and train again";
    }
    by_verdict[one.verdict][one.number].push_back(one.words);
  }
  for (const auto& [grade, words] :
       {std::pair{"off", "were off by more than 10 % in the model's test"},
        {"doubtful", "are doubtful, for reasons that the report gives"},
        {"untested", "are untested"}}) {
    std::vector<std::string> parts;
    for (const auto& [number, measures] : by_verdict[grade])
      parts.push_back(short_name(model.classes[number]) + " (" + join(measures, ", ") + ")");
    if (!parts.empty())
      tell_warning({"weak_measures", std::string("these measurements ") + words + ": " +
                                         one_line(join(parts, "; "), 600)});
  }
}

}  // namespace frag::trainer::studies
