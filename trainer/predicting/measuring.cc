// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/measuring.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/trials.h"
#include "trainer/predicting/dataset_pictures.h"
#include "trainer/predicting/predictor.h"
#include "trainer/predicting/read_ahead.h"
#include "trainer/predicting/remark_list.h"

namespace frag::trainer {
namespace {

class ViewTrial {
 public:
  ViewTrial(Classifier& classifier, const Catalog& catalog, std::optional<EncoderFolder> folder)
      : card_(classifier.card()), catalog_(catalog), predictor_(classifier, std::move(folder)) {
    trial_.unit = card_.views.per_group ? "group" : "image";
    trial_.classes = card_.classes;
  }

  void add(const Picture& picture) {
    const Viewed viewed = predictor_.view(picture, [](std::uint64_t) {});
    for (const PictureRemark& remark : viewed.remarks) remarks_.add(picture.name, remark);
    sources_.push_back(*picture.source);
    if (!card_.views.per_group) return add_item(*picture.source, viewed);
    Group& group = groups_.try_emplace(picture.group, Group{*picture.source, {}}).first->second;
    if (truth_of(group.source) != truth_of(*picture.source)) {
      throw Error(Errc::bad_input, "the group " + in_quotes(picture.group) +
                                       " has several classes, but the classifier gives it one");
    }
    group.viewed.append(viewed);
  }

  ViewEvaluation finish(const EvaluationRequest& request) {
    for (const auto& [name, group] : groups_) add_item(group.source, group.viewed);
    const std::vector<std::string> group_names = describe_sources(trial_, catalog_);
    for (std::size_t i = 0; i < groups_.size(); ++i)
      trial_.names[i] = group_names[trial_.groups[i]];
    Evaluation evaluation;
    evaluation.split = request.split;
    evaluation.dataset = catalog_.id();
    evaluation.set = {card_.classes.size(), trial_.truth, trial_.sources, trial_.groups};
    evaluation.probabilities = trial_.probabilities;
    for (const std::uint32_t source : trial_.sources)
      evaluation.ids.push_back(catalog_.sources().first_fragment(source));
    evaluation.network = assess(
        evaluation.set, Probabilities(trial_.probabilities, card_.classes.size()), request.seed);
    evaluation.seen = count_seen({0, {}, sources_, {}}, card_, catalog_);
    if (unfamiliar_ > 0) {
      remarks_.add({format_count(unfamiliar_) + " of " +
                        count_of(trial_.truth.size(), trial_.unit) +
                        " do not look like those in training",
                    2 * unfamiliar_ > trial_.truth.size()});
    }
    evaluation.warnings = seen_warnings(evaluation.seen);
    std::ranges::copy(remarks_.lines(true), std::back_inserter(evaluation.warnings));
    evaluation.notes = remarks_.lines(false);
    evaluation.verdict = judge(trial_);
    warn_if_seen(evaluation.verdict, evaluation.seen);
    std::string table = held_out_csv(trial_, evaluation.verdict, group_names);
    return {std::move(evaluation), std::move(table)};
  }

 private:
  struct Group {
    std::uint32_t source;  // its first
    Viewed viewed;
  };

  std::uint32_t truth_of(std::uint32_t source) const {
    const std::string& name = catalog_.classes()[catalog_.sources().class_number(source)];
    return static_cast<std::uint32_t>(std::ranges::find(card_.classes, name) -
                                      card_.classes.begin());
  }

  void add_item(std::uint32_t source, const Viewed& viewed) {
    const PicturePrediction prediction = predictor_.predict("", viewed);
    trial_.sources.push_back(source);
    trial_.truth.push_back(truth_of(source));
    for (const double share : prediction.mean)
      trial_.probabilities.push_back(static_cast<float>(share));
    std::ranges::copy(viewed.moments, std::back_inserter(trial_.moments));
    if (prediction.unfamiliarity().value_or(0) > 1) ++unfamiliar_;
  }

  const ModelCard& card_;
  const Catalog& catalog_;
  ViewPredictor predictor_;
  Trial trial_;
  std::map<std::string, Group> groups_;
  std::vector<std::uint32_t> sources_;  // all that were seen
  std::uint64_t unfamiliar_ = 0;
  RemarkList remarks_;
};

void check_measurable(const ModelCard& card, const Catalog& catalog,
                      const EvaluationRequest& request) {
  if (request.views != 1 || request.count) {
    throw Error(Errc::usage,
                "this classifier chooses its own views, and is measured on all images of the "
                "split; leave out --views and --count");
  }
  if (catalog.recipe().labels.within_sources() || catalog.packing() != nullptr) {
    throw Error(Errc::bad_input,
                "this classifier gives one class to a whole image; give a dataset of such images, "
                "not tars or classes from masks or outlines");
  }
  for (const std::string& name : catalog.classes()) {
    if (std::ranges::count(card.classes, name) == 0)
      check_classes(card, catalog.classes(), "dataset " + catalog.id().substr(0, 12));
  }
}

}  // namespace

ViewEvaluation evaluate_views(Classifier& classifier, std::shared_ptr<const SourceStore> store,
                              const EvaluationRequest& request,
                              std::optional<EncoderFolder> folder) {
  const ModelCard& card = classifier.card();
  const Catalog& catalog = store->catalog();
  check_measurable(card, catalog, request);
  const PictureRules rules{.recipe = card.recipe.value_or(Recipe()),
                           .split = request.split,
                           .decoder = card.decoder,
                           .trained = facts_of(card),
                           .for_views = true};
  std::vector<std::unique_ptr<PictureSource>> sources;
  sources.push_back(open_dataset_pictures(std::move(store), "the dataset", rules));
  ViewTrial trial(classifier, catalog, std::move(folder));
  Progress progress(request.split, sources.front()->size(), "images");
  read_ahead(
      sources, [&](const Picture& picture) { trial.add(picture); },
      [](const std::string& name, const std::string& reason) {
        throw Error(Errc::bad_input, name + ": " + reason);
      },
      [&] { progress.add(1); });
  return trial.finish(request);
}

}  // namespace frag::trainer
