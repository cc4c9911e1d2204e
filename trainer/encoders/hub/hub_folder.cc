// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/hub/hub_folder.h"

#include <algorithm>

#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/base/unicode.h"
#include "trainer/encoders/refuse.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr double kWhite = 255;
constexpr const char* kConfiguration = "the configuration";

// Three numbers above `lowest`, in 0..1, as levels.
std::vector<double> levels_in(const Json& config, const char* key, double lowest) {
  std::vector<double> levels = json_get<std::vector<double>>(config, key, kConfiguration);
  if (levels.size() != 3) refuse(std::string("\"") + key + "\" must hold three numbers");
  for (double& level : levels) {
    if (level < lowest || level > 1)
      refuse(std::string("\"") + key + "\" must hold shares of the brightest level");
    level *= kWhite;
  }
  return levels;
}

// Some variants have the tensors of the usual network, but compute something else.
std::string resnet_of_transformers(const Json& config) {
  for (const char* key : {"downsample_in_first_stage", "downsample_in_bottleneck"}) {
    if (json_get_or(config, key, false, kConfiguration))
      refuse(std::string("ResNets with \"") + key + "\" are not supported");
  }
  if (json_get_or<std::string>(config, "hidden_act", "relu", kConfiguration) != "relu")
    refuse("only ResNets with the activation relu are supported");
  const bool basic = json_get_or<std::string>(config, "layer_type", "", kConfiguration) == "basic";
  std::uint64_t layers = 2;
  for (const std::uint64_t blocks :
       json_get<std::vector<std::uint64_t>>(config, "depths", kConfiguration))
    layers += blocks * (basic ? 2 : 3);
  return "resnet" + std::to_string(layers);
}

// Of a number, [3, 224, 224], [224, 224], or an object with "height" or "shortest_edge". 0 for
// anything else.
std::int64_t edge_in(const Json& size) {
  constexpr std::int64_t kLargestEdge = 4096;
  if (size.is_array() && !size.empty()) return edge_in(size.back());
  if (size.is_object()) return edge_in(size.value("height", size.value("shortest_edge", Json())));
  return size.is_number_integer() && size >= 1 && size <= kLargestEdge ? size.get<std::int64_t>()
                                                                       : 0;
}

template <class Value>
std::optional<Value> stated(const Json& config, const char* key) {
  if (config.value(key, Json()).is_null()) return std::nullopt;
  return json_get<Value>(config, key, kConfiguration);
}

// The arguments of the model overrule its configuration.
void read_timm_transformer(const Json& config, HubSettings& settings) {
  Json all = config;
  if (const Json more = config.value("model_args", Json()); more.is_object()) all.update(more);
  if (const std::int64_t edge = edge_in(all.value("img_size", Json()))) settings.input = edge;
  settings.transformer = {.heads = stated<std::int64_t>(all, "num_heads"),
                          .activation = stated<std::string>(all, "act_layer").value_or("")};
  if (config.contains("pretrained_cfg"))
    settings.transformer.resizing = PositionResizing::antialiased;
  const std::string pool = stated<std::string>(all, "global_pool").value_or("token");
  if (pool.empty()) settings.transformer.pooling = TokenPooling::class_and_mean;
  if (!pool.empty() && pool != "token")
    refuse("transformers with the pooling \"" + printable(pool) + "\" are not supported");
  if (all.contains("norm_layer") || all.contains("block_fn"))
    refuse("transformers with their own \"norm_layer\" or \"block_fn\" are not supported");
}

// The defaults are those of the library's classes.
void read_transformer(const Json& config, HubSettings& settings) {
  const bool dino = settings.architecture.starts_with("dinov2");
  const bool registers =
      json_get_or<std::int64_t>(config, "num_register_tokens", 0, kConfiguration) > 0;
  settings.transformer = {
      .heads = stated<std::int64_t>(config, "num_attention_heads").value_or(12),
      .epsilon = stated<double>(config, "layer_norm_eps").value_or(dino ? 1e-6 : 1e-12),
      .pooling = dino ? TokenPooling::class_and_mean : TokenPooling::class_token,
      .resizing = registers ? PositionResizing::antialiased : PositionResizing::plain};
  if (!json_get_or(config, "use_swiglu_ffn", false, kConfiguration))
    settings.transformer.activation = stated<std::string>(config, "hidden_act").value_or("");
}

void read_timm(const Json& config, const Json& pixels, HubSettings& settings) {
  settings.architecture = json_get_or<std::string>(config, "architecture", "", kConfiguration);
  settings.mean = levels_in(pixels, "mean", 0);
  settings.deviation = levels_in(pixels, "std", 1 / kWhite);
  settings.input = edge_in(pixels.value("input_size", Json()));
  if (is_transformer(settings.architecture)) read_timm_transformer(config, settings);
}

// Scripts for training also leave files of this name, which mean nothing here.
void read_model(const Json& config, HubSettings& settings) {
  if (const Json name = config.value("architecture", Json()); name.is_string()) {
    settings.architecture = name.get<std::string>();
    if (config.contains("mean") || config.contains("std")) {
      read_timm(config, config, settings);
    } else if (is_transformer(settings.architecture)) {
      read_timm_transformer(config, settings);
    }
  } else if (config.value("model_type", Json()) == "resnet" && config.contains("depths")) {
    settings.architecture = resnet_of_transformers(config);
  } else if (config.contains("architectures") || config.contains("num_attention_heads")) {
    settings.architecture = json_get_or<std::string>(config, "model_type", "", kConfiguration);
    if (is_transformer(settings.architecture)) read_transformer(config, settings);
  }
}

void read_preprocessor(const Json& config, HubSettings& settings) {
  const bool crops =
      config.contains("crop_size") && config.value("do_center_crop", Json()) != false;
  if (const std::int64_t edge = edge_in(config.value(crops ? "crop_size" : "size", Json())))
    settings.input = edge;
  const bool normalises = json_get_or(config, "do_normalize", true, kConfiguration);
  if (normalises && !config.contains("image_mean")) return;
  settings.mean = normalises ? levels_in(config, "image_mean", 0) : std::vector(3, 0.0);
  settings.deviation =
      normalises ? levels_in(config, "image_std", 1 / kWhite) : std::vector(3, kWhite);
  const double factor = json_get_or(config, "do_rescale", true, kConfiguration)
                            ? json_get_or(config, "rescale_factor", 1 / kWhite, kConfiguration)
                            : 1;
  if (factor <= 0) refuse("\"rescale_factor\" must be above 0");
  for (double& level : settings.mean) level /= factor * kWhite;
  for (double& level : settings.deviation) level /= factor * kWhite;
}

Json object_in(const fs::path& file) {
  const Json json = fs::exists(file) ? parse_json(read_file(file), kConfiguration) : Json();
  return json.is_object() ? json : Json::object();
}

}  // namespace

bool is_transformer(const std::string& architecture) {
  constexpr const char* kFamilies[] = {"vit_", "deit_", "deit3_", "flexivit_", "dinov2_"};
  return std::ranges::any_of(
      kFamilies, [&](const char* family) { return (architecture + "_").starts_with(family); });
}

HubSettings read_hub_settings(const fs::path& folder) {
  HubSettings settings;
  fs::path file = folder / kModelSettings;
  bool is_timms = true;
  try {
    const Json config = object_in(file);
    is_timms = config.contains("pretrained_cfg");
    is_timms ? read_timm(config, config["pretrained_cfg"], settings) : read_model(config, settings);
    file = folder / kPixelSettings;
    if (settings.mean.empty()) read_preprocessor(object_in(file), settings);
  } catch (const Error& error) {
    const std::string fault = file.string() + ": " + error.what();
    if (is_timms) refuse(fault);
    return {.fault = fault + "; if this file is not about these weights, move them elsewhere"};
  }
  return settings;
}

fs::path weights_in(const fs::path& place) {
  if (!fs::exists(place))
    throw Error(Errc::not_found, place.string() +
                                     ": this run or weights file does not exist; a model on the "
                                     "hub is named like facebook/dinov2-small");
  if (!fs::is_directory(place)) return place;
  for (const char* name : kWeightsFiles) {
    if (fs::exists(place / name)) return place / name;
  }
  for (const char* name : kWeightsFiles) {
    if (!fs::is_symlink(place / name)) continue;
    refuse((place / name).string() +
           " is a link to a missing file; copy the folder again with cp -rL, which follows links");
  }
  if (fs::is_directory(place / "snapshots"))
    refuse(place.string() +
           " is a model in the hub's cache; name one of the folders in its snapshots/");
  refuse(place.string() +
         ": the folder has no weights.safetensors, model.safetensors or pytorch_model.bin");
}

bool is_index_of_shards(const fs::path& file) {
  return file.string().ends_with(".index.json");
}

std::set<std::string> names_of_shards(const fs::path& index) {
  const Json json = parse_json(read_file(index), index.string());
  std::set<std::string> names;
  for (const Json& name : json_get<Json>(json, "weight_map", index.string())) {
    if (!name.is_string() || fs::path(name.get<std::string>()).has_parent_path())
      refuse(index.string() + ": \"weight_map\" must name files in its folder");
    names.insert(name.get<std::string>());
  }
  if (names.empty()) refuse(index.string() + ": \"weight_map\" names no file");
  return names;
}

std::vector<fs::path> shards_of(const fs::path& file) {
  if (!is_index_of_shards(file)) return {file};
  std::vector<fs::path> shards;
  for (const std::string& name : names_of_shards(file)) {
    if (fs::is_regular_file(shards.emplace_back(file.parent_path() / name))) continue;
    throw Error(Errc::not_found, printable(shards.back().string()) +
                                     ": this part of the weights is missing; copy all parts");
  }
  return shards;
}

}  // namespace frag::trainer
