// SPDX-License-Identifier: Apache-2.0
//
// The resolution at which `fragtrain auto` reads slides for a classifier of pixels.
#pragma once

#include <optional>

#include "libfrag/ingest/read/survey.h"

namespace frag::trainer {

// Chooses and logs the coarsest micrometres per pixel that the annotations allow, without reading
// pixels. Absent if the slides keep their full resolution, at which they were surveyed.
std::optional<double> resolution_for_slides(const Survey& survey, const LabelRule& labels);

}  // namespace frag::trainer
