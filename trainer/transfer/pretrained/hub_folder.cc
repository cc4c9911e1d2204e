// SPDX-License-Identifier: Apache-2.0
#include "trainer/transfer/pretrained/hub_folder.h"

#include <set>

#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/base/unicode.h"
#include "trainer/transfer/pretrained/refuse.h"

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

void read_timm(const Json& config, const Json& pixels, HubSettings& settings) {
  settings.architecture = json_get_or<std::string>(config, "architecture", "", kConfiguration);
  settings.mean = levels_in(pixels, "mean", 0);
  settings.deviation = levels_in(pixels, "std", 1 / kWhite);
}

// Scripts for training also leave files of this name, which mean nothing here.
void read_model(const Json& config, HubSettings& settings) {
  if (const Json name = config.value("architecture", Json()); name.is_string()) {
    settings.architecture = name.get<std::string>();
    if (config.contains("mean") || config.contains("std")) read_timm(config, config, settings);
  } else if (config.value("model_type", Json()) == "resnet" && config.contains("depths")) {
    settings.architecture = resnet_of_transformers(config);
  } else if (config.contains("architectures")) {
    settings.architecture = json_get_or<std::string>(config, "model_type", "", kConfiguration);
  }
}

void read_preprocessor(const Json& config, HubSettings& settings) {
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

HubSettings read_hub_settings(const fs::path& folder) {
  HubSettings settings;
  fs::path file = folder / "config.json";
  bool is_timms = true;
  try {
    const Json config = object_in(file);
    is_timms = config.contains("pretrained_cfg");
    is_timms ? read_timm(config, config["pretrained_cfg"], settings) : read_model(config, settings);
    file = folder / "preprocessor_config.json";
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
    throw Error(Errc::not_found, place.string() + ": this run or weights file does not exist");
  if (!fs::is_directory(place)) return place;
  for (const char* name : {"weights.safetensors", "model.safetensors", "pytorch_model.bin",
                           "model.safetensors.index.json", "pytorch_model.bin.index.json"}) {
    if (fs::exists(place / name)) return place / name;
  }
  refuse(place.string() +
         ": the folder has no weights.safetensors, model.safetensors or pytorch_model.bin");
}

std::vector<fs::path> shards_of(const fs::path& file) {
  if (!file.string().ends_with(".index.json")) return {file};
  const Json index = parse_json(read_file(file), file.string());
  std::set<fs::path> shards;
  for (const Json& name : json_get<Json>(index, "weight_map", file.string())) {
    if (!name.is_string() || fs::path(name.get<std::string>()).has_parent_path())
      refuse(file.string() + ": \"weight_map\" must name files in its folder");
    const fs::path shard = file.parent_path() / name.get<std::string>();
    if (shards.insert(shard).second && !fs::is_regular_file(shard)) {
      throw Error(Errc::not_found, printable(shard.string()) +
                                       ": this part of the weights is missing; copy all parts");
    }
  }
  if (shards.empty()) refuse(file.string() + ": \"weight_map\" names no file");
  return {shards.begin(), shards.end()};
}

}  // namespace frag::trainer
