// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/fit_toml.h"

#include <catch2/catch.hpp>

#include "libfrag/cli/settings.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

namespace {

std::string config_problem(const std::string& text) {
  const Error error = test::error_of([&] { cli::parse_settings(text, "fit.toml"); });
  CHECK(error.code() == Errc::bad_input);
  return error.what();
}

std::string settings_problem(const FitConfig& config) {
  const Error error = test::error_of([&] {
    train_settings(config, model_info("small"), {"a", "b", "c"});
  });
  CHECK(error.code() == Errc::usage);
  return error.what();
}

TrainSettings settings_with(const FitConfig& config, const char* model = "small") {
  return train_settings(config, model_info(model), {"a", "b", "c"});
}

}  // namespace

TEST_CASE("a settings file is read line by line, like a command line") {
  const auto entries = cli::parse_settings(
      "model = \"small\"\nlr = 1e-3\nepochs = 5\ndataset = [\"a b\", \"c\"]\n", "f");
  REQUIRE(entries.size() == 4);
  CHECK(entries[0].key == "model");
  CHECK(entries[1].values == std::vector<std::string>{"0.001"});
  CHECK(entries[2].values == std::vector<std::string>{"5"});
  CHECK(entries[3].values == std::vector<std::string>{"a b", "c"});
  CHECK(entries[3].where == "f:4");
}

TEST_CASE("an invalid settings file is refused with its line") {
  CHECK(config_problem("epochs = 1\nlr = = 2\n").find("fit.toml:2: ") == 0);
  CHECK(config_problem("\nlr = [[1]]\n").find("fit.toml:2: \"lr\" must be a string, a number") ==
        0);
  CHECK(config_problem("[local]\nlr = 1\n").find("fit.toml:1: \"local\" must be") == 0);
}

TEST_CASE("fit.toml has a line for every setting, with the model's defaults filled in") {
  FitConfig config;
  config.places = {"gels \"a\""};
  config.run = "run";
  config.seed = ~std::uint64_t{0};
  const auto entries = cli::parse_settings(
      fit_toml(config, model_info("small"), settings_with(config), 64, 90, 2), "f");
  const auto value = [&](const std::string& key) -> std::string {
    for (const cli::Setting& entry : entries) {
      if (entry.key == key) return entry.values.front();
    }
    return "none";
  };
  CHECK(value("dataset") == "gels \"a\"");
  CHECK(value("seed") == "18446744073709551615");
  CHECK(value("learning_rate") == "0.02");
  CHECK(value("batch") == "32");
  CHECK(value("count") == "90");
  CHECK(value("repeats") == "false");
  CHECK(value("warmup") == "5%");
  CHECK(value("step_every") == "none");
  CHECK(value("folds") == "none");
}

TEST_CASE("fit.toml keeps a momentum of 0, which is not the default") {
  const FitConfig config{.training = {{"momentum", 0.0}}};
  CHECK_THAT(fit_toml(config, model_info("small"), settings_with(config), 64, 90, 2),
             Catch::Contains("\nmomentum = 0.0\n"));
}

TEST_CASE("each optimizer has its own default learning rate and weight decay") {
  CHECK(settings_with({.training = {{"optimizer", "nesterov"}}}).learning_rate == 0.02);
  CHECK(settings_with({.training = {{"optimizer", "adam"}}}).learning_rate == 0.001);
  CHECK(settings_with({.training = {{"optimizer", "adam"}}}, "tcnn3").learning_rate == 0.0001);
  CHECK(settings_with({.training = {{"optimizer", "adagrad"}}}).learning_rate == 0.01);
  CHECK(settings_with({.training = {{"optimizer", "adamw"}}}).weight_decay == 0.01);
  CHECK(
      settings_with({.training = {{"optimizer", "adamw"}, {"learning_rate", 0.5}}}).learning_rate ==
      0.5);
}

TEST_CASE("the rates of the model fast are for muon, and those of other models are not") {
  const TrainSettings own = settings_with({}, "fast");
  CHECK(own.optimizer == OptimiserKind::muon);
  CHECK(own.schedule == Schedule::linear);
  CHECK(own.learning_rate == 0.24);
  CHECK(own.warmup == 0);
  const TrainSettings plain = settings_with({.training = {{"optimizer", "sgd"}}}, "fast");
  CHECK(plain.learning_rate == 0.02);
  CHECK(plain.weight_decay == 0);
  CHECK(settings_with({.training = {{"optimizer", "muon"}}}, "tcnn3").learning_rate == 0.02);
}

TEST_CASE("a warm-up is a share of all steps, or epochs") {
  CHECK(settings_with({.training = {{"epochs", 8}, {"warmup", "2"}}}).warmup == 0.25);
  CHECK(settings_with({.training = {{"warmup", "12.5%"}}}).warmup == 0.125);
  CHECK(settings_with({}).warmup == 0.05);
  CHECK(settings_with({.training = {{"schedule", "step"}}}).warmup == 0);
  CHECK(settings_problem({.training = {{"epochs", 3}, {"warmup", "3"}}})
            .find("a number of epochs below 3") != std::string::npos);
  CHECK(settings_problem({.training = {{"warmup", "soon"}}}).find("--warmup soon") == 0);
  CHECK(settings_problem({.training = {{"warmup", "-1%"}}}).find("--warmup -1%") == 0);
}

TEST_CASE("class weights need one number above 0 per class") {
  CHECK(settings_with({.training = {{"class_weights", "1, 2,0.5"}}}).class_weights ==
        std::vector<double>{1, 2, 0.5});
  CHECK(settings_problem({.training = {{"class_weights", "1,2"}}})
            .find("2 numbers for 3 classes: a, b, c") != std::string::npos);
  CHECK(settings_problem({.training = {{"class_weights", "1,0,2"}}})
            .find("\"0\" is not a number above 0") != std::string::npos);
  CHECK(settings_problem({.training = {{"class_weights", "equal"}}})
            .find("\"equal\" is not a number") != std::string::npos);
}

TEST_CASE("momentum is accepted only for optimizers that use it") {
  CHECK(settings_problem({.training = {{"optimizer", "adam"}, {"momentum", 0.9}}})
            .find("--momentum applies only to") == 0);
  CHECK(settings_problem({.training = {{"optimizer", "nesterov"}, {"momentum", 0.0}}})
            .find("above 0") != std::string::npos);
}
