// SPDX-License-Identifier: Apache-2.0
//
// MODEL: the output of `fragtrain auto`. preparing_types.h names its dataset and recipe.
#pragma once

#include <filesystem>

namespace frag::trainer {

inline constexpr const char* kModelWeights = "weights.safetensors";  // written last
inline constexpr const char* kModelRecord = "auto.json";
inline constexpr const char* kModelHeldOut = "held-out.csv";
inline constexpr const char* kModelReport = "report.html";

// Throws Errc::usage if `model` is a file, holds a training run or files of the same names from
// elsewhere, or holds a finished classifier that `force` does not allow to replace.
void check_model_folder(const std::filesystem::path& model, bool force);

}  // namespace frag::trainer
