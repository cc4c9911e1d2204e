// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/cross_validation.h"

#include <catch2/catch.hpp>

#include "frag/split.h"
#include "libfrag/base/file.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("training on a dataset with folds needs --folds, and the error says so") {
  const test::TempDir folder;
  const std::string dataset = test::small_dataset(folder).string();
  resplit(dataset, {.folds = 3});
  const auto access = open_access({dataset});
  const Error error = test::error_of([&] { plans_of({}, access->catalog()); });
  CHECK(error.code() == Errc::usage);
  CHECK(std::string(error.what()).ends_with("use --folds 3"));
  CHECK(plans_of({.folds = 3}, access->catalog()).size() == 3);
}

TEST_CASE("a split that trains does not validate") {
  const test::TempDir dir;
  const auto access = open_access({test::small_dataset(dir)});
  CHECK(plans_of({.split = "train"}, access->catalog()).front().validation);
  CHECK_FALSE(plans_of({.split = "val"}, access->catalog()).front().validation);
}

TEST_CASE("a tested fold chooses nothing, and --force leaves nothing of the run before") {
  const test::TempDir dir;
  test::write_image_set(dir / "images", 2, 6, 64, 48);
  const auto fit_folds = [&dir](std::optional<std::int64_t> folds, std::int64_t patience = 0) {
    const std::string split = folds ? std::to_string(*folds) + " folds" : "train";
    CutOptions options = test::small_cut(dir, split);
    options.recipe.split = split;
    cut(options);
    fit_all({.run = dir / "run",
             .model = "mlp",
             .folds = folds,
             .count = 8,
             .input = 8,
             .training = {{"epochs", 3}},
             .patience = patience,
             .existing = Existing::overwrite,
             .quiet = true},
            *open_access({options.dataset}));
  };
  fit_folds(std::nullopt);
  fit_folds(3);
  CHECK_FALSE(std::filesystem::exists(dir / "run/weights.safetensors"));
  for (const std::string fold : {"run/fold0", "run/fold1", "run/fold2"}) {
    CHECK_FALSE(load_weights(dir / fold).layout.card.contains("temperature"));
    CHECK(read_file(dir / fold / "best.safetensors") == load_weights(dir / fold).file);
  }
  CHECK(test::error_of([&] { fit_folds(2, 1); }).code() == Errc::usage);
  fit_folds(2);
  CHECK_FALSE(std::filesystem::exists(dir / "run/fold2"));
  fit_folds(std::nullopt);
  CHECK_FALSE(std::filesystem::exists(dir / "run/fold0"));
  CHECK_FALSE(std::filesystem::exists(dir / "run/folds.json"));
}
