// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/data_card.h"

#include <utility>

#include "trainer/data/input_match.h"
#include "trainer/data/texture.h"

namespace frag::trainer {

ModelCard card_of_data(const std::string& model, const Catalog& catalog,
                       const FragmentSet& sample) {
  PixelStatistics statistics = pixel_statistics(sample);
  const InputFacts facts = facts_of(catalog, sample);
  const std::optional<Cutting> cutting = cutting_of(catalog);
  return {.model = model,
          .classes = catalog.classes(),
          .channels = sample.shape().channels,
          .input = sample.shape().edge,
          .bits = sample.shape().bits,
          .mean = std::move(statistics.mean),
          .deviation = std::move(statistics.deviation),
          .dataset = origin_of(catalog),
          .fragment = facts.tile.value_or(0),
          .recipe = facts.recipe,
          .decoder = cutting ? cutting->decoder : catalog.decoder(),
          .textures = texture_distribution(sample),
          .pixel_sizes = facts.pixel_sizes,
          .levels = facts.levels,
          .scales_to_nearest = facts.pixel_sizes.has_value()};
}

}  // namespace frag::trainer
