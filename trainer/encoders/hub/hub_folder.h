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

// The settings of a vision transformer that its tensors do not show; absent if not stated.
struct TransformerSettings {
  std::optional<std::int64_t> heads{};
  std::optional<double> epsilon{};
  std::optional<TokenPooling> pooling{};
  std::optional<PositionResizing> resizing{};
  std::string activation{};
};

struct HubSettings {
  std::string architecture{};  // timm's name of the model; empty if unknown
  // The input's normalisation per colour, on a scale of 0 to 255; empty if it is not stated.
  std::vector<double> mean{}, deviation{};
  // Why the configuration is unusable; empty if it is fine. Only new runs are refused for this.
  std::string fault{};
  std::int64_t input = 0;  // edge in pixels; 0 if it is not stated
  TransformerSettings transformer{};
};

// Whether `architecture` is a name of timm or transformers for a plain vision transformer.
bool is_transformer(const std::string& architecture);

// Reads config.json and preprocessor_config.json, if they are there. Throws Errc::bad_input if the
// first is no JSON or has a wrong "pretrained_cfg".
HubSettings read_hub_settings(const std::filesystem::path& folder);

// The weights file, or index of shards, in the run or hub folder `place`; `place` itself if it is a
// file. Throws Errc::not_found or Errc::bad_input.
std::filesystem::path weights_in(const std::filesystem::path& place);

bool is_index_of_shards(const std::filesystem::path& file);
std::set<std::string> names_of_shards(const std::filesystem::path& index);

// The shards that the index `file` names, or only `file` if it is no index. Errc::not_found.
std::vector<std::filesystem::path> shards_of(const std::filesystem::path& file);

}  // namespace frag::trainer
