// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/tuned_fragments.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/image/encode.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"
#include "trainer/data/augmentation.h"
#include "trainer/data/views.h"

namespace frag::trainer {

TEST_CASE(
    "the fragments of a tuning follow from the images, and new images are seen in the same way") {
  using Kind = TunedFragments::Kind;
  const auto [width, height, recipe, upright, kind, edge] =
      GENERATE(table<std::int64_t, std::int64_t, const char*, bool, Kind, std::int64_t>(
          {{128, 128, "tile = 64", false, Kind::central, 90},
           {273, 135, "tile = 64", false, Kind::central, 95},
           {128, 128, "tile = 64", true, Kind::images, 128},
           {128, 128, "fit = 'whole'", false, Kind::images, 128},
           {32, 32, "tile = 22", false, Kind::images, 32},
           {600, 400, "tile = 200", false, Kind::tiles, 200},
           {600, 400, "tile = 200", true, Kind::tiles, 200}}));
  const test::TempDir dir;
  CutOptions options;
  options.images = dir / "images";
  options.dataset = dir / "dataset";
  options.recipe = parse_recipe(std::string(recipe) + "\nsplit = 'train'", "recipe");
  Items items;
  for (std::uint32_t i = 0; i < 2; ++i) {
    make_folders(options.images / std::to_string(i));
    write_file_atomic(options.images / std::to_string(i) / "a.png",
                      encode_png(test::noise_image(width, height, 1, i)));
    items.all.push_back({.sources = {i}, .label = i, .group = i});
  }
  cut(options);
  const DatasetFolder dataset(options.dataset);
  const TunedFragments fragments = fragments_to_tune(dataset, items, {.upright = upright});
  CHECK(fragments.kind == kind);
  CHECK(fragments.edge == edge);
  const Augmentation augmentation = parse_augmentation(fragments.augmentation());
  CHECK((augmentation.rotate || augmentation.turns) != upright);
  CHECK(fragments.scale(98).turned != upright);
  if (kind == Kind::tiles) return;

  write_anonymous_copy(dataset, {{0}, {1}}, fragments.of_copy(), dir / "copy");
  const DatasetFolder copy(dir / "copy");
  ViewScale scale = fragments.scale(98);
  scale.network = Json::object();
  const Tiling grid = view_grid(width, height, scale);
  CHECK(grid.tiles() == copy.catalog().sources().fragments(0));
  CHECK(render_view(*read_source(dataset, 0), grid, 0, scale).packed() ==
        FragmentRenderer(copy).render(0).packed());
}

TEST_CASE("colours tell the classes apart only if they differ between them") {
  const float difference = GENERATE(0.0F, 1.0F);
  Items items;
  std::vector<float> moments;
  SplitMix64 random(1);
  for (std::uint32_t i = 0; i < 600; ++i) {
    items.all.push_back({.sources = {i}, .label = i % 2, .group = i});
    items.folds.push_back(i % 5);
    for (int k = 0; k < 6; ++k)
      moments.push_back(static_cast<float>(random.uniform()) +
                        (k == 0 && i % 2 == 0 ? difference : 0));
  }
  CHECK(colours_tell_classes(items, moments, all_rows(600)) == (difference > 0));
}

}  // namespace frag::trainer
