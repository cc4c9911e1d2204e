// SPDX-License-Identifier: Apache-2.0
//
// Models by name, from the Hugging Face hub or from the cache that its own tools use.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace frag::trainer {

// Whether it is OWNER/NAME or OWNER/NAME@REVISION, and does not end like a file of weights.
bool is_hub_name(const std::string& text);

// The folder in the cache with that model's configuration and weights; nothing else is downloaded.
// Asks the hub only if the cache lacks a file, or if the name has a branch or tag. Says on standard
// error what it downloads, and when it waits for a busy hub. Throws Errc::not_found, Errc::refused
// (gated or blocked), Errc::unavailable, Errc::bad_input (wrong digest, no weights) and Errc::io,
// each with the way out. If the configuration shows that the model cannot run, the errors of timm.h
// come before its weights do. With `has_model`, the user has named one, so it need not be known.
std::filesystem::path fetch_from_hub(const std::string& name, bool has_model = false);
// That folder if the cache has all of it; it never asks the hub. Errc::io.
std::optional<std::filesystem::path> cached_from_hub(const std::string& name);

}  // namespace frag::trainer
