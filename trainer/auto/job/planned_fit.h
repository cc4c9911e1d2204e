// SPDX-License-Identifier: Apache-2.0
//
// The settings of `fragtrain fit`, completed by the plan of a job with one node (open_keys.h).
#pragma once

#include <optional>

#include "libfrag/fetch/access.h"
#include "trainer/fit/fit_config.h"

namespace frag::trainer {

// Plans what `config` leaves open. A named model keeps its default epochs unless `minutes` is set.
FitConfig planned_fit(FitConfig config, std::optional<double> minutes, Access& access);

}  // namespace frag::trainer
