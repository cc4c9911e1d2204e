// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/tuning_stage.h"

#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/time_left.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/auto/encoder/item_features.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/images/tuning/joining.h"
#include "trainer/auto/plan/budget.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/auto/task/job_run.h"
#include "trainer/data/views.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

std::string describe_job(const JobFile& file, const TunedFragments& fragments) {
  const rounds::JobSpec& job = file.job;
  const std::string adapters = "adapters of rank " + std::to_string(job.local.adapters) + " in ";
  const std::string nodes = job.nodes > 1 ? " of " + std::to_string(job.nodes) + " nodes" : "";
  return (job.local.adapters > 0 ? adapters : "") + "the encoder at " +
         std::to_string(file.input.value_or(0)) + " px, " +
         count_of(static_cast<std::uint64_t>(job.rounds), "round") + nodes + ", " +
         format_count(fragments_of(job)) + " draws of " + fragments.describe();
}

// The keys of a job file.
Json weights_of(const Encoder& encoder) {
  const std::string& from = encoder.request().from;
  Json keys{{"model", encoder.model()},
            {"from", fs::exists(from) ? fs::absolute(from).string() : from}};
  if (const auto& shape = encoder.pretrained().transformer)
    keys["pooling"] = kPoolingNames[static_cast<std::size_t>(shape->pooling)];
  return keys;
}

ModelCard layers_of(const Encoder& encoder, const Catalog& catalog) {
  const Pretrained& pretrained = encoder.pretrained();
  return {.model = encoder.model(),
          .classes = catalog.classes(),
          .channels = encoder.shape().channels,
          .input = encoder.shape().edge,
          .bits = encoder.shape().bits,
          .mean = {},
          .deviation = {},
          .transformer = pretrained.transformer.value_or(TransformerShape())};
}

// Only what computing needs; the classifier's own card has the rest.
Network bare_network(const std::string& version) {
  const rounds::ModelWeights weights =
      rounds::trained_network(rounds::read_weights(rounds::parse_weights(version)));
  const std::string what = "the trained network";
  const ModelCard card = model_card_from_json(weights.layout.card, what);
  return {{.model = card.model,
           .classes = card.classes,
           .channels = card.channels,
           .input = card.input,
           .bits = card.bits,
           .mean = card.mean,
           .deviation = card.deviation,
           .norm_epsilon = card.norm_epsilon,
           .transformer = card.transformer,
           .pads = card.pads},
          weights,
          what};
}

LinearHead last_layer_of(const Network& network) {
  const rounds::ModelWeights weights = network.numbers();
  LinearHead head;
  for (const std::string& name : head_tensors(network.card())) {
    const rounds::TensorInfo& tensor = *weights.layout.find(name);
    (tensor.shape.size() == 1 ? head.bias : head.weight) = weights.of(tensor).floats;
  }
  return head;
}

void multiply(LinearHead& head, float factor) {
  for (float& number : head.weight) number *= factor;
  for (float& number : head.bias) number *= factor;
}

// An image's logits are the mean over its scales, so the factors become part of the heads.
void add_scale(Classifier& classifier, Network network, const ViewScale& scale,
               const Joining& joining, const std::vector<float>& rarities) {
  const auto before = static_cast<float>(classifier.heads.size()), after = before + 1;
  for (ViewHead& head : classifier.heads) multiply(head.classes, joining.heads * after / before);
  LinearHead own = last_layer_of(network);
  multiply(own, joining.network * after);
  for (std::size_t c = 0; c < rarities.size(); ++c)
    own.bias[c] += joining.rarity * rarities[c] * after;

  classifier.heads.push_back({std::move(own)});
  const LinearHead& first = classifier.heads.front().classes;
  classifier.network.set_head(first.weight, first.bias);
  ViewPlan plan = classifier.card().views;
  plan.scales.push_back(scale);
  if (scale.shown) plan.shown_accuracy = joining.accuracy_of_network;
  classifier.network.set_views(std::move(plan), classifier.card().levels);
  classifier.trained = std::move(network);
}

Choice explain_joining(const Joining& joining, std::size_t images, bool is_natural) {
  const auto percent = [](double share) { return format_fixed(100 * share, 1) + " %"; };
  const std::string figures = (is_natural ? "an accuracy of " : "a balanced accuracy of ") +
                              percent(joining.accuracy) + " with it and " +
                              percent(joining.accuracy_of_heads) + " without, on " +
                              count_of(images, "held-out image") +
                              " that it has not learned from; these also fitted its weight, so the "
                              "verdict can differ";
  if (joining.is_better) return {"network", "joined with the heads", figures};
  return {"network", "dropped", "it is not clearly better: " + figures};
}

}  // namespace

TuningStage::TuningStage(TuningTask task, const Encoder& encoder, std::string key)
    : task_(std::move(task)),
      key_(std::move(key)),
      budget_{.fragments = task_.fragments,
              .encoder = layers_of(encoder, task_.dataset.catalog()),
              .weights = weights_of(encoder),
              .images = task_.items.all.size() - task_.held.rows.size(),
              .held_back = task_.held.rows.size(),
              .has_input = task_.asked.input,
              .natural_frequencies = task_.natural_frequencies,
              .allows_mixed_precision = task_.allows_mixed_precision,
              .seed = task_.seed} {}

ItemRows TuningStage::training_rows() const {
  return rows_where(all_rows(task_.items.all.size()), [&](std::uint32_t row) {
    return !std::ranges::binary_search(task_.held.rows, row);
  });
}

TuningOffer TuningStage::offer(bool has_time, double minutes) const {
  const double worth = seconds_worth_views(budget_);
  return {.has_time = has_time,
          .minutes = minutes,
          .least = least_seconds(),
          .worth_views = budget_.fragments.replace_views() ? std::optional(worth) : std::nullopt};
}

void TuningStage::choose_colours(const Learned& learned) {
  if (budget_.encoder.channels != 3 || budget_.encoder.bits != 8) return;
  const bool tell = colours_tell_classes(task_.items, learned.moments, training_rows());
  budget_.fragments.varies_stain = !tell;
  tell_choice({"colours", tell ? "not varied in training" : "varied in training",
               tell ? "brightness and colour alone tell much about the classes"
                    : "they hardly tell the classes apart, and differ between laboratories"});
}

const GridData& TuningStage::data() {
  if (data_) return *data_;
  std::vector<CopiedSource> sources;
  sources.reserve(task_.items.all.size());
  for (const Item& item : task_.items.all)
    sources.push_back({item.sources.front(), "train", std::to_string(item.group)});
  for (const std::uint32_t row : task_.held.rows) sources[row].split = "test";
  return data_.emplace(
      task_.dataset, sources, budget_.fragments.of_copy(), task_.folder / kFolderOfCopy,
      CopyOptions{.storage = task_.grid != nullptr ? Storage::strip : Storage::copy});
}

// Only the rounds are shared among the workers, each of which counts as one core.
void TuningStage::tell_times(const rounds::JobSpec& job, std::int64_t input) const {
  const double here = training_seconds(budget_, input, fragments_of(job));
  const double unshared = training_seconds(budget_, input, 0);
  const auto about = [](double seconds) { return "about " + rough_seconds(seconds); };
  double of_rounds = here - unshared;
  std::string text = "tuning takes " + about(here) + " on two cores";
  if (uses_grid()) {
    const std::int64_t workers = task_.grid->workers();
    of_rounds *= 2 / static_cast<double>(std::min(workers, job.nodes));
    text += ", and " + about(unshared + of_rounds) + " with the " +
            count_of(static_cast<std::uint64_t>(workers), "worker") + " present, at one core each";
  }
  expect_phase("training", of_rounds);
  tell_status(text);
}

void TuningStage::follow(Learned& learned, double seconds) {
  learned_ = &learned;
  seconds_ = seconds;
}

void TuningStage::hold_out(const Train& train) {
  choose_colours(*learned_);
  train({.data = data(),
         .key = key_,
         .phase = "training",
         .plan =
             [this](const std::string& name, const Workforce& workforce) {
               budget_.workforce = workforce;
               if (uses_grid() && task_.grid->has_pip_workers())
                 budget_.allows_mixed_precision = false;
               return plan_training(budget_, seconds_, name);
             },
         .begin =
             [this](const JobFile& job) {
               tell_choice({"training", describe_job(job, budget_.fragments),
                            "as " + (task_.folder / kTrainingJob).string() + " says"});
               tell_times(job.job, job.input.value_or(budget_.encoder.input));
             },
         .take = [this](const std::string& weights) { tuned_ = bare_network(weights); }});
}

// Of the images that are held back.
std::vector<float> TuningStage::logits_of(Network& network, const ViewScale& scale) const {
  const Catalog& catalog = task_.dataset.catalog();
  const ItemRows& rows = task_.held.rows;
  const std::size_t classes = catalog.classes().size();
  const ViewHead head{last_layer_of(network)};
  std::vector<float> logits(rows.size() * classes);
  Progress progress("judge", rows.size(), "images");
  network.side_by_side(rows.size(), [&](std::size_t i) {
    throw_if_stopped();
    const std::uint32_t source = task_.items.all[rows[i]].sources.front();
    const auto pixels = read_source(task_.dataset, source);
    const Tiling grid =
        view_grid(catalog.sources().width(source), catalog.sources().height(source), scale);
    FragmentSet views(network.input());
    for (const std::uint64_t tile : tiles_to_view(catalog, source, grid, scale))
      views.add(render_view(*pixels, grid, tile, scale), 0, source);
    std::ranges::copy(pooled_logits(std::array{apply_head(head, network.view_features(views))}),
                      &logits[i * classes]);
    progress.add(1);
  });
  return logits;
}

void TuningStage::compare() {
  Learned& learned = *learned_;
  Network& network = tuned_.value();
  network.set_precision(learned.classifier.card().precision);
  network.pack();
  ViewScale scale = budget_.fragments.scale(network.card().input);
  scale.network = to_json(network.card());
  // Attention finds small regions better than the tuned network's evidence does.
  const ViewPlan& frozen = learned.classifier.card().views;
  scale.shown = frozen.scales[frozen.shown()].attention == 0;

  const auto& [rows, parts] = task_.held;
  const std::size_t classes = network.card().classes.size();
  Labels labels{classes, {}, task_.natural_frequencies};
  for (const Item& item : task_.items.all) labels.of_items.push_back(item.label);
  const TwoAnswers answers{rows_at(learned.probabilities, classes, rows), logits_of(network, scale),
                           rarities_in(labels, training_rows())};
  std::vector<std::uint32_t> groups;
  groups.reserve(rows.size());
  for (const std::uint32_t row : rows) groups.push_back(task_.items.all[row].group);
  const Joining joining = fit_joining(answers, labels, rows, groups);
  tell_choice(explain_joining(joining, rows.size(), labels.natural));
  learned.tested = joining.is_better ? rows : training_rows();
  if (!joining.is_better) return;

  tell_choice(
      {"test", count_of(rows.size(), "image") + ", instead of all folds",
       "the encoder was tuned on the others, so their labels are not checked either. The model has "
       "the tuned network that was tested; its heads and its weight were fitted again with these "
       "images"});
  const std::vector<float> joint = cross_fit_joining(answers, labels, rows, groups, parts);
  for (std::size_t i = 0; i < rows.size(); ++i)
    std::copy_n(&joint[i * classes], classes, &learned.probabilities[rows[i] * classes]);
  learned.with_half.clear();
  learned.by_image.clear();
  // A tuned network recognises specimens at least as well as the heads do, so their caution stays.
  if (!learned.without_similar.empty())
    tell_note(
        "the accuracy with similar images held out was measured before the encoder was fine-tuned");
  learned.seconds_per_image =
      learned.seconds_per_image.value_or(0) + seconds_of(scale, costs_of(network));
  add_scale(learned.classifier, std::move(network), scale, joining, answers.rarities);
}

}  // namespace frag::trainer
