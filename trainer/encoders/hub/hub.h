// SPDX-License-Identifier: Apache-2.0
//
// Fetches models by name from the Hugging Face hub, or from the cache that its own tools use.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace frag::trainer {

// Whether `text` is OWNER/NAME or OWNER/NAME@REVISION, and does not end like a file of weights.
bool is_hub_name(const std::string& text);

// Returns the cached folder of the model `name`, and downloads only its configuration and weights.
// Asks the hub only if the cache lacks a file, or if the name has a branch or tag. Logs downloads
// and waits for a busy hub. Throws Errc::not_found, Errc::refused (gated or blocked),
// Errc::unavailable, Errc::bad_input (wrong digest, no weights) and Errc::io, each with a remedy. A
// model that cannot run gives the errors of timm.h before its weights are downloaded. With
// `has_model`, the user has named the architecture, so the configuration's may be unknown.
std::filesystem::path fetch_from_hub(const std::string& name, bool has_model = false);
// The folder of the model `name` if the cache has all of it, else nullopt. Never online. Errc::io.
std::optional<std::filesystem::path> cached_from_hub(const std::string& name);

}  // namespace frag::trainer
