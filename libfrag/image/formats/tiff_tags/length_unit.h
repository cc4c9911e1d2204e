// SPDX-License-Identifier: Apache-2.0
//
// Units of length as image files name them. Pure functions; thread-safe.
#pragma once

#include <string_view>

namespace frag {

// Micrometres in one `unit`: "µm", "um", "micron", "nm", "Å", "inch", ... 0 for an unknown unit.
// Accepts the micro sign, the Greek letter, both in UTF-8, Latin-1 and ImageJ's escapes.
double micrometres_in(std::string_view unit);

}  // namespace frag
