// SPDX-License-Identifier: Apache-2.0
//
// Finds the figures, logos and results that lie among the images of published data. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag {

// Returns the sorted `names` without folders that are named like figures or that alone hold plots,
// and without the files next to a single folder that contains all classes.
std::vector<std::string> without_strays(const std::filesystem::path& folder,
                                        const std::vector<std::string>& names);

}  // namespace frag
