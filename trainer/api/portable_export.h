// SPDX-License-Identifier: Apache-2.0
//
// The forms of Model::export_to() that take raw images.
#pragma once

#include <filesystem>
#include <string>

#include "trainer/api/method.h"

namespace frag::trainer {

inline constexpr char kPortable[] = "portable", kBioimageio[] = "bioimageio", kQupath[] = "qupath";

// Writes the files, and returns lines for people. `report` has the title, the card and the record.
// Errors as make_portable().
std::string export_portable(const Method& method, const Report& report,
                            const std::filesystem::path& file, const ExportOptions& options);

}  // namespace frag::trainer
