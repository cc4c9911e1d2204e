// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/evaluation.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/export/pack.h"
#include "tests/support/support.h"
#include "trainer/evaluation/warnings.h"
#include "trainer/model/predict/measuring.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// A small dataset and a network with its initial weights.
struct UntrainedNetwork {
  test::TempDir folder;
  std::unique_ptr<Access> access = open_access({test::small_dataset(folder).string()});
  FragmentSet sample =
      read_fragments(*access, {.split = "train", .count = 12, .seed = 1},
                     {.edge = 16, .channels = natural_channels(access->catalog())}, "test");
  Classifier network{{card(), 1}};

  ModelCard card() const {
    ModelCard made = make_card("small", access->catalog(), sample);
    record_training(made, access->catalog(), {}, SampleSpec{.split = "val"});
    return made;
  }
};

}  // namespace

TEST_CASE("an evaluation counts fragments and sources and names its baseline") {
  UntrainedNetwork on;
  const Measurement evaluation =
      measure(on.network, *on.access, {.split = "test", .count = 9, .seed = 1});
  CHECK(evaluation.trial.ids.size() == 9);
  CHECK(evaluation.network.fragments.measures.count == 9);
  CHECK(evaluation.network.sources.measures.count >= 3);
  CHECK(evaluation.baseline.has_value());
  const Json json = to_json(evaluation, on.network.card());
  for (const char* key :
       {"accuracy", "baseline", "classes", "confusion", "fragments", "sources", "groups"}) {
    CHECK(json.contains(key));
  }
  CHECK(format_evaluation(evaluation, on.network.card()).find("9 fragments of") !=
        std::string::npos);
  const std::uint64_t all = largest_count(on.access->catalog(), {.split = "test", .count = {}});
  CHECK(measure(on.network, *on.access, {}).trial.ids.size() == std::min<std::uint64_t>(3000, all));
  CHECK(test::error_of([&] {
          measure(on.network, *on.access, {.split = "none", .count = {}});
        }).code() == Errc::not_found);
}

TEST_CASE("an unbalanced evaluation draws every fragment of the split") {
  UntrainedNetwork on;
  const SampleSpec all{.split = "test", .count = {}, .balance = Balance::none};
  const Measurement evaluation = measure(on.network, *on.access, {.balance = Balance::none});
  CHECK(evaluation.trial.ids.size() == largest_count(on.access->catalog(), all));
}

TEST_CASE("an evaluation warns of classes with few fragments or groups") {
  UntrainedNetwork on;
  const Measurement evaluation = measure(on.network, *on.access, {.count = 9});
  REQUIRE(evaluation.warnings.size() == 1);
  CHECK(evaluation.warnings[0].find("class0 (3 fragments of 1 specimen)") != std::string::npos);
  MeasuredSet set{.classes = 3, .truth = {}, .sources = {}, .groups = {}};
  for (std::uint32_t i = 0; i < 90; ++i) {
    set.truth.push_back(i % 3);
    set.sources.push_back(0);
    set.groups.push_back(i % 9);
  }
  CHECK(evaluation_warnings(set, on.network.card().classes, {}).empty());
}

TEST_CASE("an evaluation says which of its sources the network has seen") {
  UntrainedNetwork on;
  const auto first_warning = [&](Classifier& network, const std::string& split) {
    return measure(network, *on.access, {.split = split, .count = 30}).warnings.front();
  };
  CHECK_THAT(first_warning(on.network, "train"), Catch::Contains("was trained on 6 of 6"));
  CHECK_THAT(first_warning(on.network, "val"),
             Catch::Contains("3 of 3 measured sources validated"));
  CHECK_THAT(first_warning(on.network, "test"), Catch::StartsWith("too few"));
  Classifier unrecorded{{make_card("small", on.access->catalog(), on.sample), 1}};
  CHECK_THAT(first_warning(unrecorded, "test"),
             Catch::StartsWith("cannot tell") && Catch::Contains("do not list"));
}

TEST_CASE("a dataset may lack a class of the network, but not have another") {
  UntrainedNetwork on;
  ModelCard card = on.card();
  card.classes = {"rare", "class2", "class1", "class0"};
  Classifier network{{card, 1}};
  const Measurement evaluation = measure(network, *on.access, {.count = 9});
  for (std::size_t i = 0; i < 9; ++i)
    CHECK(card.classes[evaluation.trial.truth[i]] ==
          on.access->catalog().class_name(evaluation.trial.ids[i]));
  CHECK(evaluation.baseline->fragments.measures.classes.size() == 4);
  CHECK_THAT(evaluation.warnings.front(), Catch::Contains("no fragment of rare"));
  CHECK(evaluation.network.fragments.measures.chance() == Approx(1.0 / 3));
  card.classes = {"class0", "class1"};
  Classifier smaller{{card, 1}};
  CHECK(test::error_of([&] { measure(smaller, *on.access, {}); }).code() == Errc::bad_input);
}

TEST_CASE("an evaluation cuts as in training, or names the tile that differs") {
  UntrainedNetwork on;
  ModelCard card = on.card();
  card.fragment = card.recipe->tile = 64;
  Classifier network{{card, 1}};
  const Measurement again = measure(network, *on.access, {.count = 9});
  CHECK(again.trial.ids.empty());
  CHECK(again.baseline.has_value());
  CHECK_THAT(join(again.notes, "\n"), Catch::Contains("cut as in training (tile 64"));
  CHECK_THAT(join(measure(network, *on.access, {.count = 9, .as_cut = true}).warnings, "\n"),
             Catch::Contains("tiles of 32 px, but tiles of 64 px in training; add "
                             "--tile 64"));
}

TEST_CASE("packed tars give the card and the sources of their dataset") {
  UntrainedNetwork on;
  PackOptions options;
  options.dataset = test::small_dataset(on.folder);
  options.folder = on.folder / "tars";
  pack(options);
  const auto tars = open_access({options.folder});
  const ModelCard card = make_card("small", tars->catalog(), FragmentSet(on.sample.shape()));
  CHECK(fragment_recipe_json(card.recipe.value()) == fragment_recipe_json(*on.card().recipe));
  CHECK(card.fragment == 32);
  CHECK(card.decoder == on.card().decoder);
  const Measurement evaluation = measure(on.network, *tars, {.count = 30});
  CHECK(evaluation.network.sources.measures.count == 3);
  CHECK(evaluation.seen.not_trained == 3);
}

TEST_CASE("predictions are a table of every fragment in draw order") {
  UntrainedNetwork on;
  const Measurement evaluation =
      measure(on.network, *on.access, {.split = "test", .count = 9, .seed = 1});
  const auto lines = split_text(trial_csv(evaluation.trial, evaluation.verdict), '\n');
  REQUIRE(lines.size() == 11);  // the header, and nothing after the last line
  CHECK(lines[0] ==
        "name,group,fold,class,predicted,doubtful,p_class0,p_class1,p_class2,id,source");
  for (std::size_t i = 0; i < 9; ++i) {
    const auto cells =
        split_text(lines[i + 1].substr(lines[i + 1].rfind('"')), ',');  // after the name
    const Source source = on.access->catalog().sources()[evaluation.trial.sources[i]];
    CHECK(cells[9] == std::to_string(evaluation.trial.ids[i]));
    CHECK(cells[10] == source.name);
    CHECK(cells[1] == source.group);
    CHECK(cells[3] == on.access->catalog().class_name(evaluation.trial.ids[i]));
    CHECK(std::stof(cells[6]) == evaluation.trial.probabilities[3 * i]);
  }
}
