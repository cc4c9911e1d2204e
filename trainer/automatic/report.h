// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` found and chose, on one page: a self-contained HTML file.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/image/image.h"
#include "trainer/automatic/choices.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {

inline constexpr std::size_t kMostReportImages = 96;

// The HTML; all texts are plain text and are escaped. `warnings` follow those of the verdict.
// `image_of` gives a small image of an item, with any channels and bits. It is called at most once
// per item and kMostReportImages times in all, and its errors pass through.
std::string auto_report(const std::string& title, const Choices& choices, const Trial& trial,
                        const Verdict& verdict, const std::vector<std::string>& warnings,
                        const std::function<Image(std::size_t item)>& image_of);

}  // namespace frag::trainer
