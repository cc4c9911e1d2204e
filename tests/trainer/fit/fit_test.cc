// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/fit.h"

#include <catch2/catch.hpp>

#include "libfrag/base/random.h"
#include "libfrag/export/pack.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"
#include "trainer/fit/cross_validation.h"
#include "trainer/fit/run_folder.h"
#include "trainer/model/predict/measuring.h"
#include "trainer/model/predict/predictor.h"
#include "trainer/prediction/input/open_pictures.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Squares of `edge` pixels with levels from 2560 to 2759: the high byte is the same everywhere.
Image squares(std::int64_t edge, std::uint64_t seed) {
  Image image(96, 96, 1, 16);
  SplitMix64 stream(seed);
  std::vector<std::uint16_t> levels;
  for (std::int64_t i = 0; i < 96 * 96; ++i)
    levels.push_back(static_cast<std::uint16_t>(2560 + stream.below(200)));
  for (std::int64_t y = 0; y < 96; ++y) {
    for (std::int64_t x = 0; x < 96; ++x)
      image.row16(y)[x] = levels[static_cast<std::size_t>(y / edge * 96 + x / edge)];
  }
  return image;
}

// Two classes of 16-bit images that differ in the low byte only.
struct DeepImages {
  test::TempDir dir;
  std::string dataset = (dir / "dataset").string();

  DeepImages() {
    for (std::uint64_t i = 0; i < 8; ++i) {
      test::write_png(dir / ("images/fine/" + std::to_string(i) + ".png"), squares(2, 2 * i));
      test::write_png(dir / ("images/coarse/" + std::to_string(i) + ".png"), squares(8, 2 * i + 1));
    }
    CutOptions options = test::small_cut(dir);
    options.recipe.angles = "0";
    options.recipe.bits = 16;
    cut(options);
  }

  FitConfig config() const {
    return {.places = {dataset},
            .run = (dir / "run").string(),
            .count = 96,
            .input = 32,
            .training = {{"epochs", 8}},
            .quiet = true};
  }
};

void train(const FitConfig& config) {
  const auto access = open_access(config.places);
  const FitPlan plan{.training = {.count = {}}, .run = config.run};
  fit(FitTask(config, *access, plan));
}

double accuracy_on(Classifier& network, const std::string& place) {
  const auto access = open_access({place});
  return measure(network, *access, {}).network.fragments.measures.accuracy;
}

}  // namespace

TEST_CASE("a network learns what only the low byte of 16-bit images tells") {
  const DeepImages images;
  FitConfig config = images.config();
  config.training["augment"] = GENERATE("turns", "turns,light,blur:0.3,noise");
  train(config);
  Classifier network = open_classifier(config.run);
  CHECK(network.card().bits == 16);
  CHECK(accuracy_on(network, images.dataset) > 0.95);

  PackOptions tars;
  tars.dataset = images.dataset;
  tars.folder = images.dir / "tars";
  pack(tars);
  CHECK(accuracy_on(network, (images.dir / "tars").string()) > 0.95);

  const auto files =
      open_pictures((images.dir / "images").string(), {.recipe = network.card().recipe.value()});
  for (std::size_t i = 0; i < files->size(); ++i) {
    files->read(
        i,
        [&](const Picture& picture) {
          Predictor predictor(network);
          const auto prediction =
              predictor.predict("", predictor.view(picture, [](std::uint64_t) {}));
          CHECK(picture.name.starts_with(class_name(prediction, network.card())));
        },
        [](const std::string& name, const Notice& why) { FAIL(name << ": " << why.text()); });
  }
}

TEST_CASE("a run that began with 8 bits of a 16-bit dataset resumes with 8 bits") {
  const DeepImages images;
  FitConfig config = images.config();
  config.training["epochs"] = 2;
  const auto access = open_access(config.places);
  const FitPlan plan{.training = {.count = {}}, .run = config.run};
  {
    const FitTask task(config, *access, plan);
    Network network({.model = "small",
                     .classes = access->catalog().classes(),
                     .input = 32,
                     .mean = {10},
                     .deviation = {1}},
                    1);
    const RunFolder folder(config.run, Existing::overwrite);
    folder.begin({});
    folder.save(
        {.network = rounds::parse_weights(network.weights()),
         .optimiser = rounds::parse_weights(Training(network, task.settings()).optimiser_state()),
         .settings = task.identity(),
         .threads = compute_threads(),
         .position = {.epoch = 1},
         .history = {{.epoch = 1}}});
  }
  config.existing = Existing::resume;
  fit(FitTask(config, *access, plan));
  const Network network(load_weights(config.run), "run");
  CHECK(network.card().bits == 8);
}

TEST_CASE("a run does not overwrite the weights that it begins with") {
  const DeepImages images;
  FitConfig config = images.config();
  config.training["epochs"] = 1;
  train(config);
  config.existing = Existing::overwrite;
  config.from = config.run + GENERATE(as<std::string>(), "", "/weights.safetensors");
  CHECK_THROWS_WITH(fit_all(config, *open_access(config.places)),
                    Catch::Contains("would overwrite"));
}

TEST_CASE("random weights cannot be frozen") {
  const DeepImages images;
  FitConfig config = images.config();
  config.training["freeze"] = "backbone";
  CHECK_THROWS_WITH(train(config), Catch::Contains("--from"));
}

TEST_CASE("a rare class limits an epoch only if classes are balanced without repeats") {
  const test::TempDir dir;
  test::write_image_set(dir / "images", 2, 20, 40, 24);
  for (int i = 2; i < 20; ++i)
    std::filesystem::remove(dir / ("images/class1/" + std::to_string(i) + ".png"));
  CutOptions options = test::small_cut(dir);
  options.recipe = parse_recipe("fit = 'whole'\nangles = '0'\nsplit = 'train'", "recipe");
  cut(options);
  FitConfig config{.places = {(dir / "dataset").string()},
                   .run = (dir / "run").string(),
                   .input = 16,
                   .training = {{"epochs", 1}, {"augment", "rotate"}, {"pad", true}},
                   .quiet = true};
  const auto access = open_access(config.places);
  const FitPlan plan{.training = {.count = {}}, .run = config.run};
  CHECK(FitTask(config, *access, plan).count() == 4);
  config.repeats = true;
  CHECK(FitTask(config, *access, plan).count() == 22);
  config.repeats = false;
  config.balance = "none";
  config.training["logit_adjustment"] = 1;
  CHECK(FitTask(config, *access, plan).count() == 22);

  train(config);
  CHECK(open_classifier(dir / "run/weights.safetensors").card().pads);
  config.training["pad"] = false;
  CHECK_THAT(test::error_of([&] { train(config); }).what(), Catch::Matchers::Contains("--pad"));
}
