// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/labelling/sorter.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/dataset/renderer.h"
#include "trainer/auto/encoder/eight_bits.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/labelling/offers.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/encoders/embedding/embed.h"
#include "trainer/evaluation/verdict/findings.h"
#include "trainer/model/heads/neighbour_map.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

Network encoder_for_sorting(const Unlabelled& images, const EncoderRequest& request) {
  if (!images.encoder)
    throw Error(Errc::unavailable, "sorting needs an encoder; " + images.problem);
  const auto access = open_access({images.data.folder->path().string()}, "", kEmbeddingCacheBytes);
  ModelCard card = card_for(*images.encoder, *access);
  card.classes.emplace_back();  // a network has at least two
  Network network = images.encoder->network(std::move(card));
  if (request.depths.empty() && request.pooling.empty()) network.set_depths(network.usual_depths());
  return network;
}

// Without labels, nothing can be chosen, so these are the views that `auto` takes by default.
std::vector<ViewScale> default_scales(const Catalog& catalog, const Network& network,
                                      double seconds, bool stated_input) {
  const Workload work{sizes_of({catalog, {}, sources_in(catalog, "")}), 2};
  const EncoderCosts costs = costs_of(network);
  const ViewBudget budget = plan_views(work, costs, seconds, {.input = stated_input});
  std::vector<ViewScale> scales;
  std::int64_t views = 0;
  double needed = 0;
  for (std::size_t i = 0; i < budget.scales.size(); ++i) {
    if (budget.roles[i] != ScaleRole::given && budget.roles[i] != ScaleRole::usual) continue;
    views += scales.emplace_back(budget.scales[i]).most;
    needed += static_cast<double>(work.images.size()) * seconds_of(scales.back(), costs);
  }
  tell_choice(
      {"embed", "up to " + count_of(static_cast<std::uint64_t>(views), "view") + " of each image",
       "about " + format_seconds(std::ceil(needed)) + " on two cores, unless they are kept"});
  return scales;
}

}  // namespace

Sorter::Sorter(const LabellingRequest& request, double seconds)
    : seed_(request.seed), images_(request, Target::item), space_(lay_out(request, seconds)) {}

FeatureSpace Sorter::lay_out(const LabellingRequest& request, double seconds) {
  const DatasetFolder& dataset = *images_.data.folder;
  Items items;
  for (const auto& [name, sources] : images_.sources_of_files) {
    layout_.names.push_back(name);
    layout_.digests.push_back(dataset.catalog().sources()[sources.front()].file.sha256);
    items.all.push_back({.sources = sources});
  }
  Network network = encoder_for_sorting(images_, request.encoder);
  const std::vector<ViewScale> scales =
      default_scales(dataset.catalog(), network, seconds, request.encoder.input.has_value());
  if (request.encoder.precision == Precision::automatic && int8_is_faster(network.card()))
    tell_choice(try_eight_bits(network, dataset, items, scales.front()));
  FeatureKeeper keeper(network, home_under_layers(*images_.encoder, network));
  images_.encoder.reset();
  const std::vector<Bags> bags = embed_items(dataset, items, scales, network, keeper);
  const std::size_t count = items.all.size();
  layout_.map = neighbour_map(bags, count);
  FeatureSpace space(bags, count);
  layout_.clusters = space.clusters(usual_clusters(count), seed_);
  return space;
}

void Sorter::propose(const ItemRows& learned, const ItemRows& tested, Sorting& sorting) const {
  const std::vector<std::string>& classes = sorting.classes;
  Labels labels{classes.size(), std::vector<std::uint32_t>(sorting.labels.size())};
  for (const std::uint32_t row : learned) {
    labels.of_items[row] = static_cast<std::uint32_t>(
        std::ranges::lower_bound(classes, sorting.labels[row]->class_name) - classes.begin());
  }
  std::vector<float> scores = space_.scores(labels, learned);
  const auto answer = [&](std::uint32_t row) {
    const auto own = std::span(scores).subspan(row * classes.size(), classes.size());
    const auto best = static_cast<std::uint32_t>(std::ranges::max_element(own) - own.begin());
    std::ranges::partial_sort(own, own.begin() + 2, std::greater());
    sorting.margins[row] = own[0] - own[1];
    return best;
  };
  for (const std::uint32_t row : sorting.next) sorting.proposed[row] = answer(row);
  if (tested.empty()) return;
  const auto hits = std::ranges::count_if(tested, [&](std::uint32_t row) {
    const PastLabel& label = *sorting.labels[row];  // a later class may have followed a model
    return classes[answer(row)] == (label.first.empty() ? label.class_name : label.first);
  });
  const auto count = static_cast<double>(tested.size()), share = static_cast<double>(hits) / count;
  sorting.right = Estimate{share, wilson_interval(share, count), count};
}

Sorting Sorter::sort(const LabelHistory& history) const {
  const std::vector<std::string>& names = layout_.names;
  Sorting sorting;
  sorting.labels.resize(names.size());
  sorting.proposed.resize(names.size());
  sorting.margins.resize(names.size());
  ItemRows learned, tested;
  std::set<std::string> classes;
  std::vector<bool> is_taken(names.size());
  for (const auto& [path, label] : history) {
    const auto found = std::ranges::lower_bound(names, path);
    if (found == names.end() || *found != path) {
      sorting.strangers.push_back(path);
      continue;
    }
    const auto row = static_cast<std::uint32_t>(found - names.begin());
    sorting.labels[row] = &label;
    is_taken[row] = label.how != kRandomSample;
    if (label.class_name.empty() && !is_taken[row]) ++sorting.untested;
    if (label.class_name.empty()) continue;
    (is_taken[row] ? learned : tested).push_back(row);
    if (is_taken[row]) classes.insert(label.class_name);
  }
  sorting.classes.assign(classes.begin(), classes.end());
  sorting.tested = tested.size();

  const auto is_unlabelled = [&](std::uint32_t row) { return sorting.labels[row] == nullptr; };
  sorting.sample = rows_where(random_sample(layout_.digests, is_taken, seed_), is_unlabelled);
  // It grows by a few at a time, until each class has a figure.
  const auto lacks = [&](const std::string& name) {
    const auto is_its = [&](std::uint32_t row) { return sorting.labels[row]->class_name == name; };
    return std::cmp_less(std::ranges::count_if(tested, is_its), kGroupsForEstimate);
  };
  if (sorting.sample.empty() && !tested.empty() && std::ranges::any_of(classes, lacks)) {
    constexpr std::size_t kStep = 10;
    const std::size_t least = (tested.size() + sorting.untested) / kStep * kStep + kStep;
    sorting.sample =
        rows_where(random_sample(layout_.digests, is_taken, seed_, least), is_unlabelled);
  }
  for (const std::uint32_t row : sorting.sample) is_taken[row] = true;
  sorting.next = rows_where(all_rows(names.size()), [&](std::uint32_t row) {
    return is_unlabelled(row) && !is_taken[row];
  });
  const bool proposes = classes.size() >= 2;
  if (proposes) propose(learned, tested, sorting);

  const Clusters& clusters = layout_.clusters;
  ItemRows order = varied_rows(clusters, sorting.next, learned);
  sorting.varied = order.size();
  std::erase_if(sorting.next, [&](std::uint32_t row) { return std::ranges::contains(order, row); });
  std::ranges::copy(
      in_turns(clusters, sorting.next, proposes ? sorting.margins : clusters.distances),
      std::back_inserter(order));
  sorting.next = std::move(order);
  return sorting;
}

}  // namespace frag::trainer
