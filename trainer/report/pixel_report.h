// SPDX-License-Identifier: Apache-2.0
//
// A classifier of pixels on one page, like that of report.h.
#pragma once

#include <span>
#include <string>

#include "libfrag/image/image.h"
#include "trainer/evaluation/verdict/pixel_verdict.h"
#include "trainer/report/report.h"

namespace frag::trainer {

// A part of a tested image. The others have its size, and class numbers.
struct PixelExample {
  std::string name;
  Image pixels, labels, predicted;
};

// Of `report`, it shows the title, the card, the record and the warnings. `trial` is null if the
// verdict is a stored one.
std::string write_pixel_report(const Report& report, const PixelVerdict& verdict,
                               const PixelTrial* trial, std::span<const PixelExample> examples);

std::string methods_section(const Report& report, const PixelVerdict& verdict);

}  // namespace frag::trainer
