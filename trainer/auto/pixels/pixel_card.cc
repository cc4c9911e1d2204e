// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/pixel_card.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "libfrag/base/option_names.h"
#include "libfrag/base/scattered.h"
#include "libfrag/base/stop.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/image/part.h"
#include "trainer/auto/encoder/eight_bits.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/preparing.h"
#include "trainer/data/data_card.h"
#include "trainer/data/training_files.h"
#include "trainer/encoders/embedding/embed.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kFragmentsForCard = 2000, kFragmentsForComponents = 24;

ModelCard card_of_pixels(const PixelTask& task, const std::string& model, const FragmentSet& sample,
                         const Access& access) {
  const Catalog& catalog = task.images.catalog();
  ModelCard card = card_of_data(model, catalog, sample);
  record_files(card, access, sample);
  std::vector<bool> trained(catalog.sources().size());
  for (const std::uint32_t source : task.images.sources()) trained[source] = true;
  record_training(card, catalog, trained);
  card.textures.reset();
  card.target = Target::pixel;
  reset_tiling(card);
  return card;
}

void choose_precision(Network& encoder, const PixelTask& task) {
  if (!task.may_round || !int8_is_faster(encoder.card())) return;
  Items items;
  for (const std::uint32_t source : task.images.sources())
    items.all.push_back({.sources = {source}});
  encoder.set_depths(encoder.usual_depths());
  tell_choice(try_eight_bits(encoder, *task.images.data().folder, items,
                             {.tile = kPatchTile, .input = encoder.input_near(kPatchTile)}));
  encoder.set_depths({});
}

}  // namespace

void refuse_one_class(const LabelRule& labels) {
  throw Error(
      Errc::bad_input,
      std::string(
          "a classifier needs labelled pixels of two classes; see any notes above, label another") +
          (labels.from == LabelsFrom::geojson
               ? ", or name all that is not outlined with <rest background>"_spelled
               : ", or name it in <values>"_spelled));
}

PixelClassifier unfitted_classifier(const PixelTask& task, std::vector<std::string> classes) {
  const Catalog& catalog = task.images.catalog();
  if (classes.size() < 2) refuse_one_class(catalog.recipe().labels);
  const auto access =
      open_access({task.images.data().folder->path().string()}, "", kEmbeddingCacheBytes);
  // Larger fragments are cropped, because shrinking would smooth their levels.
  FragmentSet sample(natural_shape(catalog, kLattice));
  FragmentRenderer renderer(*task.images.data().folder, 0);  // they come source by source
  for (const Item& item :
       fragment_items({catalog, task.images.data().groups, task.images.sources()},
                      kFragmentsForCard)
           .all) {
    throw_if_stopped();
    const Image whole = renderer.render(item.fragment);
    const std::int64_t edge = std::min({std::int64_t{kLattice}, whole.width(), whole.height()});
    sample.add(part_of(whole, {0, 0, edge, edge}), item.label, item.sources.front(), item.fragment);
  }
  PixelClassifier made{.card = card_of_pixels(task, kFiltersAlone, sample, *access), .filters = {}};
  made.card.classes = std::move(classes);
  const std::vector<double>& deviations = made.card.deviation;
  made.filters = {made.card.channels, std::reduce(deviations.begin(), deviations.end()) /
                                          static_cast<double>(deviations.size())};
  made.labels = catalog.recipe().labels;
  if (task.encoder == nullptr) return made;
  ModelCard card = made.card;
  card.model = task.encoder->model();
  card.input = task.encoder->shape().edge;
  Network encoder = task.encoder->network(std::move(card));
  if (encoder.usual_depths().empty()) {
    tell_choice(
        {"patches", "none", "the model " + encoder.card().model + " gives no maps of features"});
    return made;
  }
  choose_precision(encoder, task);
  made.encoder = std::move(encoder);
  return made;
}

PatchScale patch_scale(const Network& encoder, std::int64_t factor) {
  std::vector<std::int64_t> depths = encoder.usual_depths();
  if (factor == 1 && depths.size() > 2) depths.pop_back();  // it adds time, and no fine detail
  return {factor, std::move(depths)};
}

void fit_patch_components(std::vector<PatchScale>& scales, Network& encoder,
                          const LabelledImages& images,
                          const std::map<std::uint32_t, std::vector<Box>>& boxes) {
  std::map<std::uint32_t, std::vector<std::vector<float>>> patches;  // by source and scale
  std::vector<std::uint32_t> some;
  for (const std::uint64_t i : scattered(boxes.size(), kFragmentsForComponents)) {
    some.push_back(std::next(boxes.begin(), static_cast<std::ptrdiff_t>(i))->first);
    patches[some.back()].resize(scales.size());
  }
  images.for_each(some, nullptr, "components", [&](const Picture& picture) {
    const std::uint32_t source = picture.source.value();
    for (std::size_t s = 0; s < scales.size(); ++s) {
      const PatchMap map(scales[s], extent_of(*picture.pixels));
      std::set<std::size_t> needed;
      for (const Box& box : boxes.at(source))
        std::ranges::copy(map.fragments_of(box), std::inserter(needed, needed.end()));
      const std::vector<std::size_t> fragments(needed.begin(), needed.end());
      for (const std::uint64_t i :
           scattered(fragments.size(), (kFragmentsForComponents - 1) / some.size() + 1)) {
        std::ranges::copy(
            map.patches(encoder, *picture.pixels, fragments[(i + source) % fragments.size()]),
            std::back_inserter(patches.at(source)[s]));
      }
    }
  });
  for (std::size_t s = 0; s < scales.size(); ++s) {
    std::vector<float> all;
    for (const auto& [source, of_scales] : patches)
      all.insert(all.end(), of_scales[s].begin(), of_scales[s].end());
    const std::int64_t width = encoder.patch_width(scales[s].depths);
    scales[s].components =
        fit_components(all, static_cast<std::size_t>(width), std::min(width, kPatchComponents));
  }
}

}  // namespace frag::trainer
