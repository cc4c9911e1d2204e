// SPDX-License-Identifier: Apache-2.0
//
// The part of prepare_data() that cuts a folder of images.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "trainer/auto/prepare/preparing_types.h"

namespace frag::trainer {

// Whether `path` is `folder` or lies below it. Neither has to exist.
bool lies_within(const std::filesystem::path& path, const std::filesystem::path& folder);

// Throws Errc::bad_input, with a remedy and the `hints`, if there are fewer than two `classes`.
void require_two_classes(const std::vector<std::string>& classes, const LabelRule& rule,
                         const std::vector<std::string>& hints = {});

// Cuts asked.places.front() into the model's dataset. Returns the groups; fills the rest of `data`.
SourceGroups cut_for_model(const DataRequest& asked, const std::filesystem::path& model,
                           PreparedData& data);

}  // namespace frag::trainer
