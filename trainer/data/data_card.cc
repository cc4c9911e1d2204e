// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/data_card.h"

#include <utility>

#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/dataset/recipe/cell_grid.h"
#include "trainer/data/input_match.h"
#include "trainer/data/texture.h"

namespace frag::trainer {

ModelCard card_of_data(const std::string& model, const Catalog& catalog,
                       const FragmentSet& sample) {
  PixelStatistics statistics = pixel_statistics(sample);
  const InputFacts facts = facts_of(catalog, sample);
  const std::optional<Cutting> cutting = cutting_of(catalog);
  ModelCard card{.model = model,
                 .classes = classes_for(catalog, sample.shape()),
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
  if (sample.shape().window == 0) return card;
  card.target = sample.shape().depths ? Target::object : Target::pixel;
  card.shrink = sample.shape().window / card.input;
  card.labels = catalog.recipe().labels;
  card.textures.reset();
  return card;
}

Recipe with_tiles_for_pixels(const Recipe& recipe) {
  return with_keys(recipe, std::vector<KeyText>{{"tile", std::to_string(kLattice)},
                                                {"overlap", "0"},
                                                {"angles", "0"},
                                                {"fit", "largest"},
                                                {"anchor", "spread"},
                                                {"min_detail", "0"},
                                                {"min_foreground", "0"}});
}

}  // namespace frag::trainer
