// SPDX-License-Identifier: Apache-2.0
//
// Shows the table of images in a dry run. Thread-safe.
#pragma once

#include <filesystem>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// Logs the specimens and five rows of the table of images, and writes it into `folder` if that is
// given. Errors as write_table(); Errc::usage for a `folder` if the input was already a dataset.
void tell_table(const PreparedData& data, const std::filesystem::path& folder);

}  // namespace frag::trainer
