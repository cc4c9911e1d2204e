// SPDX-License-Identifier: Apache-2.0
//
// Reads the class names that nnU-Net's dataset.json gives to the numbers in masks. Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

namespace frag {

// nnU-Net's name for the mask value of unlabelled pixels.
inline constexpr const char* kIgnoredLabel = "ignore";

// Returns the class name of each mask value, from a dataset.json in the folder of `mask` or one of
// the two above it; empty if there is none. Names that stand for several values are skipped.
std::map<std::uint32_t, std::string> stated_classes(const std::filesystem::path& mask);

}  // namespace frag
