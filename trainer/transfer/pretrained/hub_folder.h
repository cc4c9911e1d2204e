// SPDX-License-Identifier: Apache-2.0
//
// What a folder of a model hub says about its weights, in timm's layout or that of transformers.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag::trainer {

struct HubSettings {
  std::string architecture{};  // timm's name of the model; empty if unknown
  // Per colour, in levels of 0 to 255; empty if they are not stated.
  std::vector<double> mean{}, deviation{};
  // Why no network may begin with the weights. A run that has begun can still resume.
  std::string fault{};
};

// Reads config.json and preprocessor_config.json, if they are there. Throws Errc::bad_input if the
// first is no JSON or has a wrong "pretrained_cfg".
HubSettings read_hub_settings(const std::filesystem::path& folder);

// The file with the weights of a run or hub folder, or the index of its shards. A file is its own.
// Throws Errc::not_found or Errc::bad_input.
std::filesystem::path weights_in(const std::filesystem::path& place);

// The files that an index names; any other file alone.
std::vector<std::filesystem::path> shards_of(const std::filesystem::path& file);

}  // namespace frag::trainer
