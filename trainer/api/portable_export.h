// SPDX-License-Identifier: Apache-2.0
//
// The forms of Model::export_to() that take raw images: portable ONNX, bioimage.io and QuPath.
#pragma once

#include <filesystem>
#include <string>

#include "trainer/api/method.h"

namespace frag::trainer {

inline constexpr char kPortable[] = "portable", kBioimageio[] = "bioimageio", kQupath[] = "qupath";

// Exports the model to `file` in `options.form`, and returns a summary for the user. `report` must
// have the title, the card and the record. Throws Errc::usage, or as make_portable().
std::string export_portable(const Method& method, const Report& report,
                            const std::filesystem::path& file, const ExportOptions& options);

}  // namespace frag::trainer
