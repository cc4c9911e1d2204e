// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/fit_config.h"

#include <algorithm>

#include "libfrag/base/text.h"
#include "libfrag/settings/train_keys.h"

namespace frag::trainer {
namespace {

constexpr char kUsualRise[] = "5%";  // for the cosine schedule
constexpr double kDecoupledDecay = 0.01;
constexpr double kLearnedShare = 0.1;  // of the learning rate, for learned weights

// Never changes, because a run resumes only if it stored the same keys.
constexpr std::string_view kAlwaysInRuns[] = {
    "epochs", "batch",           "optimizer",     "learning_rate", "weight_decay", "schedule",
    "warmup", "label_smoothing", "class_weights", "augment",       "precision",    "clip"};

struct UsualRates {
  double learning_rate, momentum, weight_decay;
};

// A model's own rates are either for muon or for the others.
UsualRates usual_rates(OptimiserKind kind, const ModelInfo& model) {
  constexpr UsualRates kForAnyModel{0.02, 0.9, 0};
  const bool for_muon = model.settings.value("optimizer", "") == "muon";
  UsualRates rates = for_muon == (kind == OptimiserKind::muon)
                         ? UsualRates{model.learning_rate, model.momentum, model.weight_decay}
                         : kForAnyModel;
  if (kind == OptimiserKind::adam || kind == OptimiserKind::adamw)
    rates.learning_rate = std::min(0.001, rates.learning_rate / 10);
  if (kind == OptimiserKind::adagrad) rates.learning_rate = std::min(0.01, rates.learning_rate);
  if (kind == OptimiserKind::adamw) rates.weight_decay = kDecoupledDecay;
  return rates;
}

// An unknown name is reported when the settings are read.
OptimiserKind optimiser_in(const Json& given) {
  const Json name = given.value("optimizer", Json());
  for (std::size_t i = 0; i < std::size(kOptimiserNames); ++i) {
    if (name == kOptimiserNames[i]) return static_cast<OptimiserKind>(i);
  }
  return TrainSpec().optimizer;
}

void fill(Json& given, const char* key, const Json& value) {
  if (!given.contains(key)) given[key] = value;
}

// In a run, a warm-up without a percent sign is a number of epochs.
Json warmup_as_share(const std::string& text, std::int64_t epochs) {
  if (text.ends_with('%')) return text;
  const double share = parse_number(text).value_or(-1) / static_cast<double>(epochs);
  if (share >= 0 && share < 1) return share;
  throw Error(Errc::usage, "--warmup " + text +
                               ": use a share of all steps below 100%, such as 5%, or " +
                               "a number of epochs below " + std::to_string(epochs));
}

// Errors name the option instead of the key.
void read_option(const TrainKey& key, const Json& chosen, TrainSpec& spec) {
  try {
    key.value.read(Fields(chosen, ""), key.name, spec);
  } catch (const Error& error) {
    const Json& value = chosen[key.name];
    throw Error(Errc::usage, option_of(key) + " " +
                                 (value.is_string() ? value.get<std::string>() : value.dump()) +
                                 ": " + error.what());
  }
}

}  // namespace

std::string option_of(const TrainKey& key) {
  std::string option = std::string("--") + key.name;
  std::ranges::replace(option, '_', '-');
  return option;
}

TrainSpec usual_in_runs() {
  return {.epochs = 10, .schedule = Schedule::cosine};
}

Json with_defaults_of_model(Json given, const ModelInfo& model, bool learned) {
  for (const auto& [key, value] : model.settings.items()) fill(given, key.c_str(), value);
  const TrainSpec chosen{.optimizer = optimiser_in(given)};
  const UsualRates usual = usual_rates(chosen.optimizer, model);
  // Adapters begin at zero, and must move further than the weights of a transformer may.
  const bool is_delicate = model.name == kTransformer && given.value("adapters", Json(0)) == 0;
  const double share =
      model.expects_encoder ? 1 : kLearnedShare * (is_delicate ? kLearnedShare : 1);
  fill(given, "batch", model.batch);
  fill(given, "learning_rate", usual.learning_rate * (learned ? share : 1));
  fill(given, "momentum", chosen.has_momentum() ? usual.momentum : 0.0);
  fill(given, "weight_decay", usual.weight_decay);
  if (learned) fill(given, "keep_statistics", true);
  return given;
}

Json chosen_settings(const FitConfig& config, const ModelInfo& model) {
  Json chosen = with_defaults_of_model(config.training, model, !config.from.empty());
  fill(chosen, "epochs", usual_in_runs().epochs);
  fill(chosen, "step_every", usual_step_every(chosen["epochs"].get<std::int64_t>()));
  fill(chosen, "schedule", find_train_key("schedule")->value.write(usual_in_runs()));
  fill(chosen, "warmup", chosen["schedule"] == "cosine" ? kUsualRise : "0");
  for (const TrainKey& key : train_keys()) fill(chosen, key.name, key.value.write(usual_in_runs()));
  return chosen;
}

TrainSettings train_settings(const FitConfig& config, const ModelInfo& model,
                             const std::vector<std::string>& classes) {
  Json chosen = chosen_settings(config, model);
  chosen["warmup"] = warmup_as_share(chosen["warmup"], chosen["epochs"]);
  TrainSettings settings;
  settings.seed = config.seed;
  for (const TrainKey& key : train_keys()) read_option(key, chosen, settings);
  if (config.training.contains("momentum") && !settings.has_momentum()) {
    throw Error(Errc::usage, "--momentum applies only to sgd, nesterov and muon, not to " +
                                 chosen["optimizer"].get<std::string>());
  }
  if (settings.optimizer == OptimiserKind::nesterov && settings.momentum <= 0) {
    throw Error(Errc::usage, "--optimizer nesterov needs a --momentum above 0");
  }
  try {
    check_class_weights(settings, classes);
  } catch (const Error& error) {
    throw Error(Errc::usage, error.what());
  }
  return settings;
}

Json to_json(const TrainSettings& settings) {
  Json json{{"epochs", settings.epochs}, {"seed", settings.seed}};
  json.update(write_train_keys(settings, kAlwaysInRuns));
  json["augment"] = to_text(parse_augmentation(settings.augment));
  return json;
}

Watch watch_of(const FitConfig& config) {
  const auto found = std::ranges::find(kWatchNames, config.watch);
  if (found == std::end(kWatchNames))
    throw Error(Errc::internal, "unknown setting \"" + config.watch + "\"");
  return static_cast<Watch>(found - std::begin(kWatchNames));
}

}  // namespace frag::trainer
