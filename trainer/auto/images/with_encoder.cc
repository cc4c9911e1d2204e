// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/with_encoder.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <set>
#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "trainer/auto/encoder/eight_bits.h"
#include "trainer/auto/encoder/item_features.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/heads/selection.h"
#include "trainer/auto/heads/similar_folds.h"
#include "trainer/auto/images/explaining.h"
#include "trainer/auto/plan/budget.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/plan/expected_time.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/data/input_match.h"
#include "trainer/data/texture.h"
#include "trainer/encoders/embedding/embed.h"
#include "trainer/model/heads/neighbour_map.h"

namespace frag::trainer {
namespace {

// The limit of textures is for the median of several fragments. One view exceeds it by chance.
constexpr double kLimitOfOneView = 1.5;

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

// The items in the groups that they had before any were found. Absent if that changes little.
std::optional<Items> items_by_image(Items items, std::span<const std::uint32_t> image_groups) {
  if (image_groups.empty()) return std::nullopt;
  std::set<std::uint32_t> found, plain;
  for (Item& item : items.all) {
    found.insert(std::exchange(item.group, image_groups[item.sources.front()]));
    plain.insert(item.group);
  }
  if (static_cast<double>(found.size()) > kHardlyFewerGroups * static_cast<double>(plain.size()) ||
      !can_be_measured(items))
    return std::nullopt;
  return items;
}

// The expression that finds a group in a name; empty if groups have another origin.
std::string group_expression(const Recipe& recipe) {
  const bool in_labels = recipe.labels.expression.contains("<group>");
  return recipe.group.empty() && in_labels ? recipe.labels.expression : recipe.group;
}

// On the chosen scales and depths, because predictions compute no others; with a shortcut,
// on the first scale.
std::optional<Familiarity> familiarity_of(const LearningSet& set, const Candidate& chosen,
                                          Unit unit) {
  // The images of a group may be copies, and a direction for each group would reveal them.
  const std::size_t most_directions =
      unit == Unit::fragment ? set.groups.size() : count_groups(set) / 2;
  const FeatureRange range = set.features_of(chosen.depths());
  std::vector<std::vector<float>> joined(set.folds.size());
  for (std::size_t i = 0; i < joined.size(); ++i) {
    for (const Member& member :
         std::span(chosen.members).first(chosen.shortcut ? 1 : chosen.members.size()))
      std::ranges::copy(range.of(set.scales[member.scale].mean(i)), std::back_inserter(joined[i]));
  }
  return fit_familiarity({.classes = set.labels.classes,
                          .width = joined.front().size(),
                          .features = {joined.begin(), joined.end()},
                          .targets = set.labels.of_items},
                         set.folds, most_directions);
}

std::vector<float> map_of(LearningSet set, const Candidate& chosen) {
  std::vector<Bags> scales;
  for (const Member& member : chosen.members) scales.push_back(std::move(set.scales[member.scale]));
  set.scales.clear();  // the map needs their memory
  return neighbour_map(scales, set.folds.size());
}

class EncoderLearner {
 public:
  EncoderLearner(const Encoder& encoder, const EncoderTask& task)
      : network_(network_for(encoder, task)), task_(task) {
    if (chooses_depths()) network_.set_depths(network_.usual_depths());
    task.unit == Unit::fragment ? plan_for_fragments() : plan_for_images();
  }

  void tell_branches() const {
    if (task_.unit == Unit::fragment) return;
    for (const Choice& choice : explain_branches(plan_, work_)) tell_choice(choice);
  }

  // It takes the encoder to free that copy of the weights.
  Learned run(std::unique_ptr<Encoder> encoder) && {
    expect_phases(budget_);
    if (task_.encoder.precision == Precision::automatic && int8_is_faster(network_.card())) {
      tell_choice(try_eight_bits(network_, task_.dataset, items_, budget_.whole()));
      expect_phases(budget_);  // the trial was no part of them
    }
    // A grid's jobs of features have no plan, so the first would otherwise seem to be all the work.
    if (task_.grid != nullptr && task_.tuning) expect_tuning(*task_.tuning);
    const FeatureHome home = home_under_layers(*encoder, network_);
    encoder.reset();
    items_.folds = folds_of_heads(items_, task_.seed);
    FeatureKeeper keeper(network_, home);
    std::optional<GridFeatures> grid;
    if (task_.grid != nullptr) grid.emplace(*task_.grid, *task_.on_grid, network_, keeper);
    ItemEmbedder embedder(task_.dataset, items_, budget_.scales, network_, keeper,
                          grid ? &*grid : nullptr);
    LearningSet set = learning_set();
    set.embed = std::bind_front(&ItemEmbedder::embed, &embedder);

    const bool wants_tuning = consider_tuning(set);
    HeadChoice choice = choose_heads(set, all_rows(items_.all.size()));
    const Candidate& chosen = choice.compared.chosen;
    explain(choice, set);
    OuterFolds measured = can_be_measured(items_) ? measure(set) : OuterFolds();
    std::optional<Familiarity> familiarity = familiarity_of(set, chosen, task_.unit);
    std::vector<float> without_similar = measure_without_similar(set, chosen);
    std::vector<float> by_image = measure_by_image(set);
    keeper.finish();
    const double planned = planned_seconds(set);
    const auto spared = set.spares_views ? std::optional(budget_.seconds - planned) : std::nullopt;

    // Until here, a fold could ask for more features of all depths.
    if (!network_.card().depths.empty()) network_.set_depths(depths_of(chosen));
    const std::optional<double> seconds = seconds_per_image(chosen);
    std::vector<float> map = map_of(std::move(set), chosen);
    finish_network(choice, embedder.sample(chosen.members.front().scale));
    if (task_.unit == Unit::fragment) choice.heads.clear();
    return {{std::move(network_), std::move(choice.heads), std::move(familiarity)},
            std::move(items_),
            std::move(measured.probabilities),
            std::move(measured.with_half),
            embedder.moments(choice.first_scale),
            std::move(map),
            std::move(by_image),
            seconds,
            planned,
            std::move(without_similar),
            wants_tuning,
            spared};
  }

 private:
  bool consider_tuning(LearningSet& set) const {
    if (!task_.tuning) return false;
    const std::optional<double> error = error_of_first_view(set, task_.trial_rows);
    const Branch& branch = plan_.after_trial(error.value_or(0));
    if (branch.minutes_to_tune) {
      tell_choice(
          {"training", "none",
           "the time is too short to tune the encoder; for that, give at least <minutes> "_spelled +
               format_fixed(*branch.minutes_to_tune, 0)});
      return false;
    }
    tell_choice(explain_tuning(branch.tunes, error));
    if (!branch.tunes) return false;
    set.spares_views = branch.spares_views;
    // A tuned network sees every image, and is joined with the answers of all scales.
    set.may_cut_short = false;
    if (set.spares_views)
      expect_phases({.scales = {budget_.scales.front()}, .roles = {ScaleRole::given}});
    expect_tuning(*task_.tuning);
    return true;
  }

  bool chooses_depths() const {
    return task_.encoder.depths.empty() && task_.encoder.pooling.empty();
  }

  EncoderCosts encoder_costs() const { return costs_of(network_); }

  void expect_phases(const ViewBudget& budget) const {
    const std::size_t viewed =
        task_.unit == Unit::fragment ? items_.all.size() : task_.work.images.size();
    expect_views(task_.work, encoder_costs(), budget, task_.grid != nullptr ? 0 : viewed);
  }

  void plan_for_images() {
    items_ = task_.unit == Unit::group ? group_items(task_.from) : image_items(task_.from);
    if (task_.unit == Unit::group) work_.groups = items_.all.size();
    work_.measures_twice = items_by_image(items_, task_.image_groups).has_value();
    plan_ = make_plan(work_, encoder_costs(), task_.seconds, task_.asked, task_.tuning);
    if (plan_.bytes > kMostBytesOfDepths && chooses_depths() && !network_.card().depths.empty()) {
      network_.set_depths({});
      tell_choice({"depths", "none",
                   "their features would need " + format_bytes(plan_.bytes) +
                       " of memory; <depths usual> takes them"_spelled});
      plan_ = make_plan(work_, encoder_costs(), task_.seconds, task_.asked, task_.tuning);
    }
    tell_choice(explain_budget(budget_, plan_.seconds_for_views));
    if (budget_.shrinks_input) tell_choice(explain_shrinking(budget_, network_.card().input));
  }

  void plan_for_fragments() {
    const EncoderCosts costs = encoder_costs();
    const double to_prepare = seconds_to_prepare(task_.work);
    items_ = fragment_items(task_.from, plan_fragments(costs, task_.seconds - to_prepare));
    plan_.views = {.scales = {{.tile = 0, .input = costs.input}}, .roles = {ScaleRole::given}};
    const double expected =
        to_prepare + static_cast<double>(items_.all.size()) * seconds_of(budget_.whole(), costs);
    tell_choice({"embed", count_of(items_.all.size(), "fragment"),
                 "spread over classes and images; about " + format_seconds(std::round(expected)) +
                     " on two cores"});
  }

  double planned_seconds(const LearningSet& set) const {
    double seconds = budget_.seconds;
    for (std::size_t scale = 0; scale < budget_.scales.size(); ++scale) {
      const ItemRows spared = rows_where(all_rows(items_.all.size()), [&](std::uint32_t row) {
        return !set.scales[scale].has(row);
      });
      seconds -=
          static_cast<double>(spared.size()) * seconds_of(budget_.scales[scale], encoder_costs());
    }
    return seconds;
  }

  LearningSet learning_set() const {
    LearningSet set{.scales = {},
                    .roles = budget_.roles,
                    .labels = {network_.card().classes.size(), {}, task_.natural_frequencies},
                    .groups = {},
                    .folds = items_.folds,
                    .attended = plan_.attended,
                    .chooses_depths = task_.encoder.depths.empty(),
                    .may_cut_short = task_.unit == Unit::image};
    for (std::size_t scale = 0; scale < budget_.scales.size(); ++scale) {
      set.scales.emplace_back(
          static_cast<std::size_t>(network_.feature_count()),
          scale == plan_.attended ? Bags::Keeping::views : Bags::Keeping::means);
    }
    for (const std::int64_t width : network_.depth_widths())
      set.depth_widths.push_back(static_cast<std::size_t>(width));
    for (const Item& item : items_.all) {
      set.labels.of_items.push_back(item.label);
      set.groups.push_back(item.group);
    }
    return set;
  }

  std::vector<std::int64_t> depths_of(const Candidate& chosen) const {
    const std::int64_t* all = network_.card().depths.data();
    return {all + chosen.depths().first, all + chosen.depths().end};
  }

  void explain(const HeadChoice& choice, const LearningSet& set) {
    for (const Choice& saving : explain_savings(choice, budget_)) tell_choice(saving);
    if (ModelCard card = network_.card(); !card.depths.empty()) {
      card.depths = depths_of(choice.compared.chosen);
      tell_choice(explain_depths(choice.compared, set, card));
    }
    if (task_.unit != Unit::fragment) tell_choice(explain_scales(choice.compared, budget_.scales));
    tell_choice(explain_heads(choice.compared, budget_.scales));
  }

  OuterFolds measure(LearningSet& set) {
    const std::size_t folds = std::set(set.folds.begin(), set.folds.end()).size();
    tell_choice({"measure", count_of(folds, "fold"),
                 std::string("each ") + name_of(task_.unit) +
                     " is tested once, by views and heads that were chosen without its specimen"});
    Progress progress("validate", folds, "folds");
    return measure_choice(set, [&] { progress.add(1); });
  }

  std::vector<float> measure_without_similar(const LearningSet& set,
                                             const Candidate& chosen) const {
    if (!task_.work.measures_similar || !can_be_measured(items_)) return {};
    const std::vector<std::uint32_t> folds = folds_of_similar(set, chosen);
    Progress progress("similar", std::ranges::max(folds) + 1, "folds");
    return measure_heads(set, chosen, folds, [&] { progress.add(1); });
  }

  // Changes the groups and folds of `set`.
  std::vector<float> measure_by_image(LearningSet& set) const {
    const std::optional<Items> items = items_by_image(items_, task_.image_groups);
    if (!items) return {};
    std::ranges::transform(items->all, set.groups.begin(), &Item::group);
    set.folds = folds_of_heads(*items, task_.seed);
    Progress progress("by image", std::ranges::max(set.folds) + 1, "folds");
    return measure_choice(set, [&] { progress.add(1); }).probabilities;
  }

  std::optional<double> seconds_per_image(const Candidate& chosen) const {
    if (task_.unit == Unit::fragment) return std::nullopt;
    double seconds = 0;
    for (const Member& member : chosen.members)
      seconds += seconds_of(budget_.scales[member.scale], encoder_costs());
    return seconds;
  }

  ViewPlan view_plan(const HeadChoice& choice) const {
    ViewPlan plan{.scales = {}, .least_edge = kMaxEdge, .per_group = task_.unit == Unit::group};
    if (plan.per_group) plan.group = group_expression(task_.from.catalog.recipe());
    for (const ImageSize& size : task_.work.images) {
      plan.least_edge = std::min({plan.least_edge, size.width, size.height});
      plan.most_edge = std::max(plan.most_edge, std::min(size.width, size.height));
    }
    plan.of_tiles = !plan.per_group && plan.most_edge <= kLargestReadyTile &&
                    std::ranges::all_of(task_.work.images, [&](const ImageSize& size) {
                      return size.width == plan.most_edge && size.height == plan.most_edge;
                    });
    for (std::size_t i = 0; i < choice.heads.size(); ++i) {
      const Member& member = choice.compared.chosen.members[i];
      plan.scales.push_back(budget_.scales[member.scale]);
      plan.scales.back().attention = std::ssize(choice.heads[i].attention.score);
      plan.scales.back().logistic = member.kind == HeadKind::logistic;
    }
    plan.shortcut = choice.compared.chosen.shortcut;
    if (const Comparison& compared = choice.compared;
        !compared.accuracies.empty() && can_be_measured(items_))
      plan.shown_accuracy = compared.accuracies.at(compared.chosen.members[plan.shown()].scale);
    return plan;
  }

  // Predictions compare their first scale with the card's levels, and without a familiarity with
  // its textures. `sample` is of that scale.
  void finish_network(const HeadChoice& choice, const FragmentSet& sample) {
    LevelCounter levels;
    levels.add(sample);
    const ViewPlan plan = task_.unit == Unit::fragment ? ViewPlan() : view_plan(choice);
    network_.set_views(plan, levels.levels());
    std::optional<TextureDistribution> textures = texture_distribution(sample);
    if (textures && !plan.empty() && plan.scales.front().tile == 0)
      textures->limit *= kLimitOfOneView;
    network_.set_textures(std::move(textures));
    network_.set_head(choice.heads.front().classes.weight, choice.heads.front().classes.bias);
  }

  Network network_;
  const EncoderTask& task_;
  Workload work_ = task_.work;  // with what the plan of views adds
  Items items_;
  Plan plan_;
  const ViewBudget& budget_ = plan_.views;
};

}  // namespace

std::vector<std::uint32_t> folds_of_heads(const Items& items, std::uint64_t seed) {
  return folds_of(items, folds_for(items.all.size()), seed);
}

void tell_plan(const Encoder& encoder, const EncoderTask& task) {
  EncoderLearner(encoder, task).tell_branches();
}

Learned learn_with_encoder(std::unique_ptr<Encoder> encoder, const EncoderTask& task) {
  EncoderLearner learner(*encoder, task);
  return std::move(learner).run(std::move(encoder));
}

}  // namespace frag::trainer
