// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/model_card.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/text.h"
#include "libfrag/dataset/provenance/model_record.h"
#include "libfrag/image/image.h"
#include "trainer/data/settings/module_file.h"

namespace frag::trainer {
namespace {

void require(bool condition, const std::string& what, const std::string& problem) {
  if (!condition) throw Error(Errc::bad_input, what + ": " + problem);
}

bool is_sha256(const std::string& text) {
  return text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

Levels levels_from_json(const Json& json, const std::string& what) {
  const Levels levels{.low = json_get<double>(json, "low", what),
                      .high = json_get<double>(json, "high", what),
                      .dimmest = json_get<double>(json, "dimmest", what),
                      .coloured = json_get<bool>(json, "coloured", what)};
  require(levels.low >= 0 && levels.high > 0 && levels.dimmest > 0, what,
          "a level is out of range");
  return levels;
}

ObjectThresholds thresholds_from_json(const Json& json, const std::string& what) {
  const ObjectThresholds read{json_get<double>(json, "least_depth", what),
                              json_get<double>(json, "prominence", what),
                              json_get<double>(json, "least_area", what)};
  require(std::min({read.least_depth, read.prominence, read.least_area}) >= 0 &&
              std::max(read.least_depth, read.prominence) <= 1,
          what, "a threshold is out of range");
  return read;
}

}  // namespace

std::string describe_depths(const ModelCard& card) {
  std::vector<std::string> numbers;
  numbers.reserve(card.depths.size());
  for (const std::int64_t depth : card.depths) numbers.push_back(std::to_string(depth));
  return std::string(card.model == kTransformer ? "block" : "stage") +
         (numbers.size() > 1 ? "s " : " ") + join(numbers, ", ");
}

Json to_json_for_others(const ModelCard& card) {
  Json json{{"model", card.model},     {"classes", card.classes},  {"channels", card.channels},
            {"input", card.input},     {"mean", card.mean},        {"std", card.deviation},
            {"dataset", card.dataset}, {"fragment", card.fragment}};
  if (card.bits != 8) json["bits"] = card.bits;
  if (card.decoder != Decoder::v1) json["decoder"] = static_cast<int>(card.decoder);
  if (card.recipe) json["recipe"] = fragment_recipe_json(*card.recipe);
  if (!card.module_sha256.empty()) json["module_sha256"] = card.module_sha256;
  if (card.textures) json["textures"] = to_json(*card.textures);
  if (card.temperature != 1) json["temperature"] = card.temperature;
  if (card.norm_epsilon) json["norm_epsilon"] = *card.norm_epsilon;
  if (card.model == kTransformer) json["transformer"] = to_json(card.transformer);
  if (card.precision != Precision::full) json["precision"] = name_of(card.precision);
  if (!card.depths.empty()) json["depths"] = card.depths;
  if (!card.views.empty()) json["views"] = to_json(card.views);
  if (card.pixel_sizes) json["pixel_sizes"] = to_json(*card.pixel_sizes);
  if (card.pads) json["pad"] = true;
  if (card.shrink > 0) json["shrink"] = card.shrink;
  if (card.half_turn) json["half_turn"] = true;
  if (task_of(card.target).has_depths) {
    json["objects"] = {{"least_depth", card.objects.least_depth},
                       {"prominence", card.objects.prominence},
                       {"least_area", card.objects.least_area}};
  }
  if (card.scales_to_nearest) json["scaling"] = "nearest";
  if (!card.dyes.empty()) json["dyes"] = card.dyes;
  if (card.files != TrainingFiles())
    json["files"] = {{"bits", card.files.bits}, {"data_bar", card.files.data_bar}};
  if (!card.colours.empty()) json["colours"] = card.colours;
  if (!card.verdict.is_null()) json["verdict"] = card.verdict;
  if (const auto& levels = card.levels) {
    json["levels"] = {{"low", levels->low},
                      {"high", levels->high},
                      {"dimmest", levels->dimmest},
                      {"coloured", levels->coloured}};
    json["resizing"] = resizing_of(card);
  }
  return json;
}

Json to_json(const ModelCard& card) {
  Json json = to_json_for_others(card);
  if (card.shrink > 0) json["labels"] = to_json(card.labels);
  if (!card.seen.trainings.empty()) json["seen"] = to_json(card.seen);
  return json;
}

// For weights that do not list their images.
static SeenSources seen_by_some(const ModelCard& card, const std::vector<std::string>& digests,
                                bool are_all) {
  return seen_by_digests(card.dataset,
                         card.recipe ? preparation_of(*card.recipe, card.decoder) : "", digests,
                         are_all);
}

// Up to 0.2.0, a card had only the key "sources": the number of the training's sources, and the
// first digits of up to 1,000 of their digests, in ascending order.
static SeenSources seen_by_earlier(const ModelCard& card, const Json& sources,
                                   const std::string& what) {
  constexpr std::size_t kDigits = 12;
  const auto count = json_get<std::uint64_t>(sources, "count", what);
  const auto text = json_get<std::string>(sources, "digests", what);
  std::vector<std::string> digests;
  for (std::size_t at = 0; at < text.size(); at += kDigits)
    digests.push_back(text.substr(at, kDigits));
  require(text.size() % kDigits == 0 && digests.size() <= count && std::ranges::is_sorted(digests),
          what, "key \"digests\" does not fit key \"count\"");
  return seen_by_some(card, digests, count > 0 && digests.size() == count);
}

// 0.2.0 wrote the same recipe for every training on tars, whatever they held.
static bool has_recipe_of_any_tars(const ModelCard& card) {
  return card.recipe && !card.levels && card.decoder == Decoder::v1 &&
         card.recipe->fit == Fit::whole && card.recipe->bits == 16 && !card.recipe->resize &&
         card.recipe->contrast == Contrast::none && card.recipe->crop == Crop();
}

SeenSources seen_by(const ModelCard& card) {
  return card.seen.trainings.empty() ? seen_by_some(card, {}, false) : card.seen;
}

ModelCard model_card_from_json(const Json& json, const std::string& what) {
  require(json.is_object(), what, "it has no model card; it may come from another program");
  require(!json.contains("pixels") || json.contains("shrink"), what,
          "it is a classifier of pixels, whose filters are no part of a network, so no other "
          "network can begin with it");
  ModelCard card;
  card.model = json_get<std::string>(json, "model", what);
  card.classes = json_get<std::vector<std::string>>(json, "classes", what);
  card.channels = json_get<std::int64_t>(json, "channels", what);
  card.input = json_get<std::int64_t>(json, "input", what);
  card.bits = json_get_or<int>(json, "bits", 8, what);
  const int decoder = json_get_or<int>(json, "decoder", 1, what);
  require(decoder >= 1 && decoder <= static_cast<int>(kNewestDecoder), what,
          "key \"decoder\" is " + std::to_string(decoder) +
              ", which this program does not know; use a newer one");
  card.decoder = Decoder{decoder};
  card.mean = json_get<std::vector<double>>(json, "mean", what);
  card.deviation = json_get<std::vector<double>>(json, "std", what);
  card.dataset = json_get_or<std::string>(json, "dataset", "", what);
  card.fragment = json_get_or<std::int64_t>(json, "fragment", 0, what);
  if (json.contains("recipe"))
    card.recipe = fragment_recipe_from_json(json["recipe"], what + ": key \"recipe\"");
  card.module_sha256 = json_get_or<std::string>(json, "module_sha256", "", what);
  if (json.contains("textures"))
    card.textures = texture_distribution_from_json(json["textures"], what + ": key \"textures\"");
  if (json.contains("seen"))
    card.seen = seen_sources_from_json(json["seen"], what + ": key \"seen\"");
  if (json.contains("pixel_sizes"))
    card.pixel_sizes = pixel_sizes_from_json(json["pixel_sizes"], what + ": key \"pixel_sizes\"");
  if (json.contains("levels"))
    card.levels = levels_from_json(json["levels"], what + ": key \"levels\"");
  if (card.model == kTransformer) {
    card.transformer = transformer_shape_from_json(json_get<Json>(json, "transformer", what),
                                                   what + ": key \"transformer\"");
  }
  if (json.contains("views"))
    card.views = view_plan_from_json(json["views"], what + ": key \"views\"");
  const auto scaling = json_get_or<std::string>(json, "scaling", "median", what);
  require(scaling == "median" || scaling == "nearest", what,
          "key \"scaling\" names a rule that this program does not know; use a newer one");
  card.scales_to_nearest = scaling == "nearest";
  card.pads = json_get_or(json, "pad", false, what);
  if (json.contains("shrink")) {
    card.target = Target::pixel;
    card.shrink = json_get<std::int64_t>(json, "shrink", what);
    require(card.shrink >= 1 && card.shrink <= kMostShrink && card.recipe && card.views.empty() &&
                card.classes.size() <= kMaxMapClasses,
            what,
            "key \"shrink\" must be from 1 to " + std::to_string(kMostShrink) +
                ", with a recipe and at most 255 classes");
    card.half_turn = json_get_or(json, "half_turn", false, what);
    if (json.contains("labels"))
      card.labels = label_rule_from_json(json["labels"], what + ": key \"labels\"");
    if (json.contains("objects")) {
      card.target = Target::object;
      card.objects = thresholds_from_json(json["objects"], what + ": key \"objects\"");
    }
  }
  card.dyes = json_get_or<std::vector<std::string>>(json, "dyes", {}, what);
  require(card.dyes.empty() || (card.recipe && card.dyes.size() == card.recipe->picked.size()),
          what, "key \"dyes\" must name each picked channel");
  if (json.contains("files")) {
    card.files = {json_get<int>(json["files"], "bits", what),
                  json_get<std::int64_t>(json["files"], "data_bar", what)};
    require(card.files.bits == 0 || is_pixel_kind(1, card.files.bits), what,
            "the bits of key \"files\" must be 0, 8 or 16");
  }
  card.colours = json_get_or<ColourNumbers>(json, "colours", {}, what);
  card.verdict = json.value("verdict", Json());
  for (const Precision one : {Precision::mixed, Precision::int8}) {
    if (json_get_or<std::string>(json, "precision", "", what) == name_of(one)) card.precision = one;
  }
  for (const Json& depth : json.value("depths", Json::array())) {
    require(depth.is_number_integer() && depth > (card.depths.empty() ? 0 : card.depths.back()),
            what, "key \"depths\" must list ascending whole numbers from 1");
    card.depths.push_back(depth.get<std::int64_t>());
  }
  card.temperature = json_get_or<double>(json, "temperature", 1, what);
  if (json.contains("norm_epsilon")) {
    card.norm_epsilon = json_get<double>(json, "norm_epsilon", what);
    require(card.norm_epsilon > 0.0 && card.norm_epsilon < 1.0, what,
            "key \"norm_epsilon\" must be between 0 and 1");
  }

  require((card.model == kTorchScript) == is_sha256(card.module_sha256), what,
          "key \"module_sha256\" must be 64 hexadecimal digits if the model is \"torchscript\", "
          "and absent otherwise");
  require(card.classes.size() >= 2, what, "key \"classes\" must name at least 2 classes");
  require(is_pixel_kind(card.channels, 8), what, "key \"channels\" must be 1, or 3 to 16");
  require(is_pixel_kind(1, card.bits), what, "key \"bits\" must be 8 or 16");
  require(card.input >= 1 && card.input <= 4096, what,
          "key \"input\" must be between 1 and 4096 pixels");
  require(std::isfinite(card.temperature) && card.temperature > 0, what,
          "key \"temperature\" must be above 0");
  const auto channels = static_cast<std::size_t>(card.channels);
  require(card.mean.size() == channels, what, "key \"mean\" must hold one number per channel");
  require(card.deviation.size() == channels, what, "key \"std\" must hold one number per channel");
  for (std::size_t c = 0; c < channels; ++c) {
    require(std::isfinite(card.mean[c]), what, "key \"mean\" must hold finite numbers");
    require(std::isfinite(card.deviation[c]) && card.deviation[c] > 0, what,
            "key \"std\" must hold numbers above 0");
  }
  card.recipe_is_of_data = !has_recipe_of_any_tars(card);
  if (!json.contains("seen") && json.contains("sources"))
    card.seen = seen_by_earlier(card, json["sources"], what + ": key \"sources\"");
  return card;
}

void check_classes(const ModelCard& card, const std::vector<std::string>& classes,
                   const std::string& dataset) {
  if (card.classes == classes) return;
  throw Error(Errc::bad_input, dataset + ": its classes are " + join(classes, ", ") +
                                   ", but the weights are for the classes " +
                                   join(card.classes, ", "));
}

}  // namespace frag::trainer
