// SPDX-License-Identifier: Apache-2.0
//
// What a folder of a model hub says about its weights, in timm's layout or that of transformers.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "trainer/data/settings/transformer_shape.h"

namespace frag::trainer {

// The files that may hold the weights, in order of preference.
inline constexpr const char* kWeightsFiles[] = {"weights.safetensors", "model.safetensors",
                                                "model.safetensors.index.json", "pytorch_model.bin",
                                                "pytorch_model.bin.index.json"};
inline constexpr char kModelSettings[] = "config.json";
inline constexpr char kPixelSettings[] = "preprocessor_config.json";  // only for transformers

// What the tensors of a vision transformer do not tell; absent if it is not stated.
struct TransformerSettings {
  std::optional<std::int64_t> heads{};
  std::optional<double> epsilon{};
  std::optional<TokenPooling> pooling{};
  std::optional<PositionResizing> resizing{};
  std::string activation{};
};

struct HubSettings {
  std::string architecture{};  // timm's name of the model; empty if unknown
  // Per colour, in levels of 0 to 255; empty if they are not stated.
  std::vector<double> mean{}, deviation{};
  // Why no network may begin with the weights. A run that has begun can still resume.
  std::string fault{};
  std::int64_t input = 0;  // edge in pixels; 0 if it is not stated
  TransformerSettings transformer{};
};

// Whether timm or transformers call a plain vision transformer so.
bool is_transformer(const std::string& architecture);

// Reads config.json and preprocessor_config.json, if they are there. Throws Errc::bad_input if the
// first is no JSON or has a wrong "pretrained_cfg".
HubSettings read_hub_settings(const std::filesystem::path& folder);

// The file with the weights of a run or hub folder, or the index of its shards. A file is its own.
// Throws Errc::not_found or Errc::bad_input.
std::filesystem::path weights_in(const std::filesystem::path& place);

bool is_index_of_shards(const std::filesystem::path& file);
std::set<std::string> names_of_shards(const std::filesystem::path& index);

// The files that an index names, which must exist; any other file alone.
std::vector<std::filesystem::path> shards_of(const std::filesystem::path& file);

}  // namespace frag::trainer
