// SPDX-License-Identifier: Apache-2.0
//
// What a dry run shows of the table of images. Any thread.
#pragma once

#include <filesystem>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// Tells the specimens and five rows. If `folder` is not empty, it writes the table there. Errors as
// write_table(); Errc::usage if `data` is a dataset then.
void tell_table(const PreparedData& data, const std::filesystem::path& folder);

}  // namespace frag::trainer
