// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/pixels/pixel_card.h"

#include <numeric>

#include "trainer/automatic/eight_bits.h"
#include "trainer/data/data_card.h"
#include "trainer/data/dyes.h"
#include "trainer/transfer/embedding/embed.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kFragmentsForCard = 2000;

ModelCard card_of_pixels(const PixelTask& task, const std::string& model, const FragmentSet& sample,
                         const Access& access) {
  const Catalog& catalog = task.images.catalog();
  ModelCard card = card_of_data(model, catalog, sample);
  record_dyes(card, access, sample);
  std::vector<bool> trained(catalog.sources().size());
  for (const std::uint32_t source : task.images.sources()) trained[source] = true;
  record_training(card, catalog, trained);
  card.classes = task.images.classes();
  if (card.classes.size() < 2) refuse_one_class(catalog.recipe().labels);
  card.textures.reset();
  // Fragments are not classified, but the dataset's small ones would cost a slide time and memory.
  card.fragment = card.recipe.value().tile = kPatchTile;
  return card;
}

void choose_precision(Network& encoder, const PixelTask& task, Choices& choices) {
  if (!task.may_round || !int8_is_faster(encoder.card())) return;
  Items items;
  for (const std::uint32_t source : task.images.sources())
    items.all.push_back({.sources = {source}});
  encoder.set_depths(encoder.usual_depths());
  choices.add(try_eight_bits(encoder, *task.images.data().folder, items,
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
               ? ", or name all that is not outlined with --rest background"
               : ", or name it in --values"));
}

PixelClassifier unfitted_classifier(const PixelTask& task, Choices& choices) {
  const Catalog& catalog = task.images.catalog();
  const auto access =
      open_access({task.images.data().folder->path().string()}, "", kEmbeddingCacheBytes);
  std::vector<FragmentId> ids;
  for (const Item& item :
       fragment_items({catalog, task.images.data().groups, task.images.sources()},
                      kFragmentsForCard)
           .all)
    ids.push_back(item.fragment);
  const SampleList some(std::move(ids));
  const FragmentSet sample =
      read_fragments(*access, {}, natural_shape(catalog, kLattice), "levels", {}, &some);
  PixelClassifier made{.card = card_of_pixels(task, kFiltersAlone, sample, *access), .filters = {}};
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
    choices.add(
        {"patches", "none", "the model " + encoder.card().model + " gives no maps of features"});
    return made;
  }
  choose_precision(encoder, task, choices);
  made.encoder = std::move(encoder);
  return made;
}

}  // namespace frag::trainer
