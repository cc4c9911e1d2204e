// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/job/open_keys.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/events.h"
#include "libfrag/base/formats/toml.h"
#include "libfrag/base/scattered.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/images/scratch/scratch_plan.h"
#include "trainer/auto/images/tuning/training_plan.h"
#include "trainer/auto/objects/labelled_objects.h"
#include "trainer/auto/pixels/network/map_plan.h"

namespace frag::trainer {
namespace {

using Sources = std::vector<std::uint32_t>;

Json keys_in(const std::string& job_file) {
  return to_json(parse_toml(job_file, "the plan"));
}

Sources sources_in_pool(const Catalog& catalog, const SampleSpec& pool) {
  if (!pool.fold && !has_split(catalog, pool.split) && has_split(catalog, "fold0"))
    throw Error(Errc::not_found, "the dataset has folds, but no " + describe_pool(pool) +
                                     "; name the one to set aside, as in sample.fold = 0");
  largest_count(catalog, pool);  // it names the splits if the pool does not exist
  const std::vector<bool> is_in = Sampler(catalog).sources_in_pool(catalog, pool);
  Sources sources;
  for (std::uint32_t i = 0; i < is_in.size(); ++i) {
    if (is_in[i] && catalog.sources().fragments(i) > 0) sources.push_back(i);
  }
  if (sources.empty()) throw Error(Errc::bad_input, describe_pool(pool) + " has no fragments");
  return sources;
}

// Tars have no surroundings to rotate a fragment in. Tiles that were cut at one angle stay upright.
TunedFragments fragments_of(const Catalog& catalog, const Sources& sources) {
  const Recipe& recipe = catalog.recipe();
  const bool are_tiles = recipe.fit != Fit::whole && catalog.packing() == nullptr;
  TunedFragments fragments{
      .kind = are_tiles ? TunedFragments::Kind::tiles : TunedFragments::Kind::images,
      .per_image = 0,
      .upright = are_tiles && catalog.angles().size() == 1};
  for (const std::uint32_t source : sources) {
    const Tiling& tiling = catalog.tiling(source);
    const TileFrame frame = tiling.frame(tiling.locate(0));
    fragments.edge = std::max({fragments.edge, frame.width, frame.height});
    fragments.per_image += static_cast<double>(tiling.width() * tiling.height()) /
                           static_cast<double>(frame.width * frame.height * std::ssize(sources));
  }
  fragments.per_image = std::max(1.0, fragments.per_image);
  return fragments;
}

double fragments_in(const Json& plan) {
  return plan["rounds"].get<double>() * plan["nodes"].get<double>() *
         plan["sample"]["count"].get<double>();
}

bool states_what_learns(const Json& keys) {
  const Json& local = keys["local"];
  const bool has_depths = keys.value("pooling", "") == kPoolingOfDepths;
  if (local.contains("freeze") && !(has_depths && local["freeze"] == "backbone")) return true;
  return (keys.contains("pooling") && !has_depths) || local.contains("adapters") ||
         local.contains("optimizer") || local.contains("head_rate") ||
         local.contains("layer_decay");
}

// As `auto` does if tuning would not pay: only a last layer learns, which reads several depths.
void keep_encoder(Json& plan) {
  plan["pooling"] = kPoolingOfDepths;
  Json& local = plan["local"];
  local.erase("adapters");
  local.erase("head_rate");
  local.update({{"freeze", "backbone"}, {"learning_rate", kRateOnDepths}, {"weight_decay", 0}});
}

// Whether the job states how its nodes take their steps, or how their results are joined.
bool alters_rounds(const Json& keys) {
  const auto states = [](const Json& table, std::initializer_list<const char*> names) {
    return std::ranges::any_of(names, [&](const char* name) { return table.contains(name); });
  };
  return states(keys, {"rounds", "rule", "compression"}) || keys["sample"].contains("count") ||
         states(keys["local"],
                {"steps", "epochs", "batch", "optimizer", "momentum", "weight_decay"});
}

// Takes from the plan what would contradict the stated keys, or has a default that follows them.
void give_way(Json& plan, const Json& keys) {
  const Json& stated = keys["local"];
  Json& local = plan["local"];
  if (stated.contains("optimizer") && stated["optimizer"] != local.value("optimizer", "adamw")) {
    for (const char* key : {"learning_rate", "head_rate", "weight_decay"}) local.erase(key);
  }
  if (stated.value("freeze", Json()) == "backbone") local.erase("adapters");
  if (stated.value("adapters", Json()) == 0) {
    for (const char* key : {"learning_rate", "head_rate"}) local.erase(key);
  }
  local.erase("logit_adjustment");
  if (keys.contains("compression") || keys.contains("rule") || stated.contains("ema") ||
      stated.contains("state"))
    plan.erase("compression");
  if (keys.contains("rule")) plan.erase("rule");
  for (const char* key : {"name", "quorum", "rounds"}) plan.erase(key);
  for (const char* key : {"count", "balance", "seed"}) plan["sample"].erase(key);
}

}  // namespace

OpenKeys::OpenKeys(Json& keys) : keys_(keys) {
  if (keys.contains("minutes")) minutes_ = keys["minutes"];
  keys.erase("minutes");
  keys.emplace("sample", Json::object());
  const Json& local = keys["local"];
  const std::string model = keys.value("model", "");
  const bool has_rate = local.contains("learning_rate");
  const bool has_rounds = keys.contains("rounds"),
             has_count = keys["sample"].contains("count") || local.contains("steps");
  plans_length_ = minutes_ || (!has_rounds && !has_count && !names_module_file(model));
  if (minutes_ && names_module_file(model))
    throw Error(Errc::usage,
                "the time of a TorchScript module cannot be planned; state its rounds or epochs "
                "instead of minutes");
  if (minutes_ && has_rounds && has_count)
    tell_warning(
        "minutes has no effect, because the job already fixes the amount of training with count "
        "and with rounds or epochs");
  if (!keys.contains("from")) {
    plans_network_ = model.empty() && !keys.contains("input") && !has_rate;
  } else if (plans_length_ || !has_rate) {
    // A local copy of the usual weights must give the usual plan.
    const Transcript told_by_the_training(Transcript::Mode::holds_back);
    weights_ =
        read_pretrained(keys["from"].get<std::string>(), keys.value("pooling", ""), !model.empty());
    plans_network_ = !weights_->card && !has_rate && !local.contains("optimizer") &&
                     (weights_->transformer || model.starts_with(models::kUnet));
  }
}

Json OpenKeys::plan_classifier(const JobGround& ground, double seconds) {
  const Catalog& catalog = ground.access.catalog();
  std::string from;
  if (!weights_) weights_ = require_usual_weights(false, from);
  if (!from.empty()) keys_["from"] = from;
  const Sources sources = sources_in_pool(catalog, ground.pool);
  const InputShape shape =
      natural_shape(catalog, keys_.value("input", input_of(*weights_, kTransformer)));
  const TrainingBudget budget{.fragments = fragments_of(catalog, sources),
                              .encoder = {.model = kTransformer,
                                          .classes = catalog.classes(),
                                          .channels = shape.channels,
                                          .input = shape.edge,
                                          .bits = shape.bits,
                                          .mean = {},
                                          .deviation = {},
                                          .transformer = weights_->transformer.value()},
                              .weights = {{"pooling", "class-mean"}},
                              .images = sources.size(),
                              .has_input = keys_.contains("input"),
                              .allows_mixed_precision = true,
                              .workforce = ground.workforce,
                              .least_fragments = kLeastFragmentsOfJob};
  Json plan = keys_in(plan_training(budget, seconds, ""));
  // The job's own keys may make it longer or shorter than the plan.
  Json job = keys_;
  const bool tuning_pays = has_enough_to_tune(budget.fragments, budget.images) &&
                           complete(job, plan, ground) >= kLeastTunedFragments;
  const bool has_depths = keys_.value("pooling", "") == kPoolingOfDepths;
  if ((has_depths || !tuning_pays) && !states_what_learns(keys_)) {
    keep_encoder(plan);
  } else if (has_depths) {
    plan["local"]["head_rate"] = kRateOnDepths / plan["local"]["learning_rate"].get<double>();
  }
  return plan;
}

Json OpenKeys::plan_maps(const JobGround& ground, double seconds) {
  const SourceStore& store = ground.access.store();
  const Catalog& catalog = store.catalog();
  catalog.require_masks();
  const std::string model = keys_.value(
      "model", catalog.recipe().labels.objects ? models::kUnetOfObjects : models::kUnet);
  MapJob job{.from = keys_.value("from", ""),
             .workforce = ground.workforce,
             .keeps_levels = true,
             .is_altered = alters_rounds(keys_),
             .model = model.c_str()};
  if (job.from.empty() && natural_channels(catalog) <= 3) require_usual_weights(true, job.from);

  const Sources all = sources_in_pool(catalog, ground.pool);
  Sources some;
  std::vector<Window> windows;
  for (const std::uint64_t i : scattered(all.size(), kMasksToMeasure)) {
    const std::uint32_t source = some.emplace_back(all[i]);
    const Box size{0, 0, catalog.sources().width(source), catalog.sources().height(source)};
    std::ranges::move(
        windows_of_mask({store.read_mask(source), size}, source, catalog.mask_classes().size()),
        std::back_inserter(windows));
  }
  LabelledArea area = area_of(windows, catalog.sources());
  area.pixels *= static_cast<double>(all.size()) / static_cast<double>(some.size());
  area.is_reduced = catalog.sources()[some.front()].level > 0;
  job.scale = scale_for(area);
  job.pastes = area.lacks_borders;
  if (task_of(model_info(model).target).has_depths) {
    const LabelledObjects objects = measure_labelled_objects(store, some);
    area.is_sparse = job.pastes = false;
    job.scale = scale_within(objects.shrink(), area.edge);
    job.augment = objects.augmentation();
  }
  job.scale = {keys_["local"].value("shrink", job.scale.shrink),
               keys_.value("input", job.scale.input)};
  const std::int64_t workers = ground.workforce.workers;
  job.steps = steps_for(area, job.scale,
                        seconds * workers_in_quorum(workers) / static_cast<double>(workers));
  return keys_in(plan_map_job(job, ""));
}

// Of a model that the job names, with that model's own settings.
Json OpenKeys::plan_length(const JobGround& ground, double seconds) {
  constexpr std::int64_t kStepsOfRound = 32;
  const Catalog& catalog = ground.access.catalog();
  const std::optional<std::string> named =
      keys_.contains("model") ? std::optional(keys_["model"].get<std::string>()) : std::nullopt;
  const ModelInfo& model =
      model_info(weights_ ? model_of(*weights_, named) : named.value_or("small"));
  const std::int64_t input =
      keys_.value("input", weights_ ? input_of(*weights_, model.name) : model.input);
  const std::int64_t batch = keys_["local"].value("batch", model.batch);
  const ModelCard card{.model = model.name,
                       .classes = {"a", "b"},
                       .channels = natural_channels(catalog),
                       .input = input,
                       .mean = {},
                       .deviation = {},
                       .transformer = weights_ ? weights_->transformer.value_or(TransformerShape())
                                               : TransformerShape()};
  const double fitting =
      seconds / seconds_of_step(operations_of(card, input), batch) * static_cast<double>(batch);
  const Sources sources = sources_in_pool(catalog, ground.pool);
  const double pass =
      static_cast<double>(sources.size()) * fragments_of(catalog, sources).per_image;
  const double fragments =
      std::max(double{kLeastFragmentsOfJob},
               std::min(fitting, (weights_ ? kMostPasses : kPassesFromScratch) * pass));
  const auto nodes = static_cast<double>(ground.workforce.workers);
  const double count =
      std::min(static_cast<double>(kStepsOfRound * batch), fragments / nodes / kLeastRounds);
  return {{"nodes", ground.workforce.workers},
          {"rounds", fragments / nodes / count},
          {"local", {{"batch", batch}}},
          {"sample", {{"count", count}}}};
}

// The job learns from as many fragments as the plan does, however its stated keys divide them.
// Returns their number.
double OpenKeys::complete(Json& keys, const Json& plan, const JobGround& ground) const {
  Json rest = plan;
  give_way(rest, keys);
  for (const auto& [key, value] : rest.items()) {
    if (keys.emplace(key, Json(value)).second || !value.is_object()) continue;
    for (const auto& [name, item] : value.items()) keys[key].emplace(name, Json(item));
  }
  const double usual = plan["sample"]["count"];
  const double fragments = fragments_in(plan);
  const Json& local = keys["local"];
  Json& sample = keys["sample"];
  const double batch = local["batch"], steps = local.value("steps", 0.0),
               passes = local.value("epochs", 1.0);
  const auto results =
      static_cast<double>(ground.results_of_step.value_or(keys["nodes"].get<std::int64_t>()));
  if (!sample.contains("count")) {
    double count = ground.has_epochs ? fragments / std::ceil(fragments / kUsualFragments) : usual;
    if (minutes_ && keys.contains("rounds"))
      count = fragments / (keys["rounds"].get<double>() * results * passes);
    sample["count"] =
        std::llround(batch * (steps > 0 ? steps : std::max(1.0, std::round(count / batch))));
    sample.emplace("repeats", true);
  }
  const double of_task = steps > 0 ? steps * batch : passes * sample["count"].get<double>();
  keys.emplace("rounds", std::max(1LL, std::llround(fragments / (results * of_task))));
  return keys["rounds"].get<double>() * results * of_task;
}

void OpenKeys::fill(const JobGround& ground) {
  const Catalog& catalog = ground.access.catalog();
  const double seconds = 60 * minutes_.value_or(kDefaultMinutesOfJob) * ground.cores / 2;
  const bool has_maps = weights_ ? !weights_->transformer : catalog.has_masks();
  if (plans_network_ && !has_maps && !weights_ && natural_channels(catalog) > 3) {
    tell_note("DINOv2-S takes at most three channels, so the network begins with random weights");
    keys_["model"] = kScratchModel;
    plans_network_ = false;
  }
  const Json plan = !plans_network_ ? plan_length(ground, seconds)
                    : has_maps      ? plan_maps(ground, seconds)
                                    : plan_classifier(ground, seconds);
  complete(keys_, plan, ground);
}

}  // namespace frag::trainer
