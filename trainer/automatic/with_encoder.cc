// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/with_encoder.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <numeric>
#include <set>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "trainer/automatic/budget.h"
#include "trainer/automatic/eight_bits.h"
#include "trainer/automatic/explaining.h"
#include "trainer/automatic/heads/neighbour_map.h"
#include "trainer/automatic/heads/selection.h"
#include "trainer/automatic/item_features.h"
#include "trainer/data/input_match.h"
#include "trainer/data/texture.h"
#include "trainer/transfer/embedding/embed.h"

namespace frag::trainer {
namespace {

// More folds learn from more of the items, which matters only if these are few.
constexpr std::size_t kFewItems = 300, kFoldsOfFew = 10, kFoldsOfMany = 5;
constexpr std::size_t kViewsForAttention = 12;    // per item, on average
constexpr std::size_t kClassesForAttention = 20;  // its time grows with their number
// The limit of textures is for the median of several fragments. One view exceeds it by chance.
constexpr double kLimitOfOneView = 1.5;
constexpr double kHardlyFewerGroups = 0.95;
constexpr std::uint64_t kMostBytesOfDepths = std::uint64_t{1} << 30;  // of all views

std::size_t count_groups(const LearningSet& set) {
  return std::set(set.groups.begin(), set.groups.end()).size();
}

Network network_for(const Encoder& encoder, const EncoderTask& task) {
  const Catalog& catalog = task.from.catalog;
  const auto access = open_access({task.dataset.path().string()}, "", kEmbeddingCacheBytes);
  ModelCard card = card_for(encoder, *access);
  std::vector<bool> trained(catalog.sources().size());
  for (const std::uint32_t source : task.from.sources) trained[source] = true;
  record_training(card, catalog, trained);
  return encoder.network(std::move(card));
}

// The scale with the most views, if they are many.
std::optional<std::size_t> scale_to_attend(const std::vector<Bags>& scales, std::size_t items) {
  const auto most = std::ranges::max_element(scales, {}, &Bags::all_views);
  if (most->all_views() < kViewsForAttention * items) return std::nullopt;
  return most - scales.begin();
}

// The expression that finds a group in a name; empty if groups have another origin.
std::string group_expression(const Recipe& recipe) {
  const bool in_labels = recipe.labels.expression.find("<group>") != std::string::npos;
  return recipe.group.empty() && in_labels ? recipe.labels.expression : recipe.group;
}

// On the chosen scales and depths, because predictions compute no others.
std::optional<Familiarity> familiarity_of(const LearningSet& set, const Candidate& chosen,
                                          Unit unit) {
  // The images of a group may be copies, and a direction for each group would reveal them.
  const std::size_t most_directions =
      unit == Unit::fragment ? set.groups.size() : count_groups(set) / 2;
  const FeatureRange range = set.features_of(chosen.depths());
  std::vector<std::vector<float>> joined(set.folds.size());
  for (std::size_t i = 0; i < joined.size(); ++i) {
    for (const Member& member : chosen.members)
      std::ranges::copy(range.of(set.scales[member.scale].mean(i)), std::back_inserter(joined[i]));
  }
  return fit_familiarity({.classes = set.labels.classes,
                          .width = joined.front().size(),
                          .features = {joined.begin(), joined.end()},
                          .targets = set.labels.of_items},
                         set.folds, most_directions);
}

class EncoderLearner {
 public:
  EncoderLearner(std::unique_ptr<Encoder> encoder, const EncoderTask& task, Choices& choices)
      : network_(network_for(*encoder, task)), task_(task), choices_(choices) {
    plan();
    if (task.encoder.depths.empty() && task.encoder.pooling.empty()) read_usual_depths();
    if (task.encoder.precision == Precision::automatic && int8_is_faster(network_.card()))
      choices.add(try_eight_bits(network_, task.dataset, items_, budget_.scales.front()));
    // Under its layers, where `eval` of the classifier looks too.
    home_ = encoder->home(network_);
    std::swap(home_.facts, home_.twin);
    encoder.reset();  // frees a copy of the weights
  }

  Learned run() && {
    items_.folds = folds_for(items_);
    FeatureKeeper keeper(network_, home_);
    ItemFeatures features = embed_items(task_.dataset, items_, budget_.scales, network_, keeper);
    LearningSet set = learning_set(std::move(features.scales));

    ItemRows all(items_.all.size());
    std::iota(all.begin(), all.end(), 0);
    HeadChoice choice = choose_heads(set, all);
    if (!network_.card().depths.empty()) keep_depths(choice, set);
    const std::optional<double> seconds = seconds_per_image(choice.chosen);
    if (task_.unit != Unit::fragment) choices_.add(explain_scales(choice, budget_.scales));
    choices_.add(explain_heads(choice, budget_.scales));
    OuterFolds measured = can_be_measured(items_) ? measure(set) : OuterFolds();
    std::vector<float> map = neighbour_map(set.scales, all.size());
    Classifier classifier = finish(set, std::move(choice), features.samples);
    std::vector<float> by_image = measure_by_image(std::move(set));
    return {std::move(classifier),
            std::move(items_),
            std::move(measured.probabilities),
            std::move(measured.with_half),
            std::move(features.moments),
            std::move(map),
            std::move(by_image),
            seconds};
  }

 private:
  EncoderCosts encoder_costs() const {
    return {.input = network_.card().input,
            .input_near = [this](std::int64_t wanted) { return network_.input_near(wanted); },
            .operations = [this](std::int64_t edge) { return network_.operations(edge); }};
  }

  void plan() {
    const EncoderCosts costs = encoder_costs();
    const std::vector<ImageSize> sizes = sizes_of(task_.from);
    if (task_.unit != Unit::fragment) {
      items_ = task_.unit == Unit::group ? group_items(task_.from) : image_items(task_.from);
      budget_ = plan_views(sizes, costs, task_.seconds, task_.asked);
      return choices_.add(explain_budget(budget_, task_.seconds));
    }
    items_ = fragment_items(task_.from,
                            plan_fragments(costs, task_.seconds - seconds_to_prepare(sizes)));
    budget_.scales = {{.tile = 0, .input = costs.input}};
    const double expected = seconds_to_prepare(sizes) + static_cast<double>(items_.all.size()) *
                                                            seconds_of(budget_.scales[0], costs);
    choices_.add({"embed", count_of(items_.all.size(), "fragment"),
                  "spread over classes and images; about " + format_seconds(std::round(expected)) +
                      " on two cores"});
  }

  void read_usual_depths() {
    network_.set_depths(network_.usual_depths());
    std::uint64_t bytes = 0;
    for (const Item& item : items_.all) {
      for (const ViewScale& scale : budget_.scales)
        bytes += item.sources.size() * sizeof(float) *
                 static_cast<std::uint64_t>(scale.most * network_.feature_count());
    }
    if (bytes <= kMostBytesOfDepths) return;
    network_.set_depths({});
    choices_.add({"depths", "none",
                  "their features would need " + format_bytes(bytes) +
                      " of memory; --depths usual takes them"});
  }

  void keep_depths(const HeadChoice& choice, const LearningSet& set) {
    const DepthRange range = choice.chosen.depths();
    const std::int64_t* all = network_.card().depths.data();
    network_.set_depths({all + range.first, all + range.end});
    choices_.add(explain_depths(choice, set, network_.card()));
  }

  std::optional<double> seconds_per_image(const Candidate& chosen) const {
    if (task_.unit == Unit::fragment) return std::nullopt;
    double seconds = 0;
    for (const Member& member : chosen.members)
      seconds += seconds_of(budget_.scales[member.scale], encoder_costs());
    return seconds;
  }

  std::vector<std::uint32_t> folds_for(const Items& items) const {
    return folds_of(items, items.all.size() <= kFewItems ? kFoldsOfFew : kFoldsOfMany, task_.seed);
  }

  LearningSet learning_set(std::vector<Bags> scales) const {
    LearningSet set{.scales = std::move(scales),
                    .labels = {network_.card().classes.size(), {}, task_.natural_frequencies},
                    .groups = {},
                    .folds = items_.folds,
                    .usual_scales = budget_.usual_scales,
                    .chooses_depths = task_.encoder.depths.empty()};
    for (const std::int64_t width : network_.depth_widths())
      set.depth_widths.push_back(static_cast<std::size_t>(width));
    if (set.labels.classes <= kClassesForAttention)
      set.attended = scale_to_attend(set.scales, items_.all.size());
    for (const Item& item : items_.all) {
      set.labels.of_items.push_back(item.label);
      set.groups.push_back(item.group);
    }
    return set;
  }

  OuterFolds measure(const LearningSet& set) {
    const std::size_t folds = std::set(set.folds.begin(), set.folds.end()).size();
    choices_.add({"measure", count_of(folds, "fold"),
                  std::string("each ") + name_of(task_.unit) +
                      " is tested once, by views and heads that were chosen without its group"});
    Progress progress("measure", folds, "folds");
    return measure_choice(set, [&] { progress.add(1); });
  }

  // Empty if the groups that were found join too few images to matter.
  std::vector<float> measure_by_image(LearningSet set) const {
    if (task_.image_groups.empty()) return {};
    const auto found = static_cast<double>(count_groups(set));
    Items items = items_;
    for (std::size_t i = 0; i < items.all.size(); ++i)
      set.groups[i] = items.all[i].group = task_.image_groups[items.all[i].sources.front()];
    if (found > kHardlyFewerGroups * static_cast<double>(count_groups(set)) ||
        !can_be_measured(items))
      return {};
    set.folds = folds_for(items);
    Progress progress("by image", std::ranges::max(set.folds) + 1, "folds");
    return measure_choice(set, [&] { progress.add(1); }).probabilities;
  }

  ViewPlan view_plan(const HeadChoice& choice) const {
    ViewPlan plan{.scales = {}, .least_edge = kMaxEdge, .per_group = task_.unit == Unit::group};
    if (plan.per_group) plan.group = group_expression(task_.from.catalog.recipe());
    for (const ImageSize& size : sizes_of(task_.from)) {
      plan.least_edge = std::min({plan.least_edge, size.width, size.height});
      plan.most_edge = std::max(plan.most_edge, std::min(size.width, size.height));
    }
    for (std::size_t i = 0; i < choice.heads.size(); ++i) {
      plan.scales.push_back(budget_.scales[choice.chosen.members[i].scale]);
      plan.scales.back().attention = std::ssize(choice.heads[i].attention.score);
      plan.scales.back().logistic = choice.chosen.members[i].kind == HeadKind::logistic;
    }
    return plan;
  }

  // Predictions compare their first scale with the card's levels, and without a familiarity with
  // its textures.
  Classifier finish(const LearningSet& set, HeadChoice choice,
                    const std::vector<FragmentSet>& samples) {
    const FragmentSet& sample = samples[choice.chosen.members.front().scale];
    LevelCounter levels;
    levels.add(sample);
    const bool has_views = task_.unit != Unit::fragment;
    network_.set_views(has_views ? view_plan(choice) : ViewPlan(), levels.levels());
    std::optional<TextureDistribution> textures = texture_distribution(sample);
    if (textures && has_views && choice.chosen.members.front().scale == 0)
      textures->limit *= kLimitOfOneView;
    network_.set_textures(std::move(textures));
    network_.set_head(choice.heads.front().classes.weight, choice.heads.front().classes.bias);
    if (!has_views) choice.heads.clear();
    return {std::move(network_), std::move(choice.heads),
            familiarity_of(set, choice.chosen, task_.unit)};
  }

  Network network_;
  FeatureHome home_;
  const EncoderTask& task_;
  Choices& choices_;
  Items items_;
  ViewBudget budget_;
};

}  // namespace

Learned learn_with_encoder(std::unique_ptr<Encoder> encoder, const EncoderTask& task,
                           Choices& choices) {
  return EncoderLearner(std::move(encoder), task, choices).run();
}

}  // namespace frag::trainer
