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

// Errc::bad_input with the way out if there are fewer than two.
void require_two_classes(const std::vector<std::string>& classes, const LabelRule& rule,
                         const std::vector<std::string>& hints = {});

// Cuts asked.places.front() into the model's dataset, and fills all of `data` except its groups,
// which it returns.
SourceGroups cut_for_model(const DataRequest& asked, const std::filesystem::path& model,
                           PreparedData& data);

}  // namespace frag::trainer
