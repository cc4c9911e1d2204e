// SPDX-License-Identifier: Apache-2.0
//
// Measures of tested maps, with their intervals over groups. Pure functions.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer {

// Measures of the maps at these places of a trial, which may repeat.
using MapStatistics =
    std::function<std::vector<double>(const Trial&, std::span<const std::uint32_t>)>;
using MapFilter = std::function<bool(const TestedMap&)>;

// Of the maps that count. The intervals are those of the bootstrap over groups, widened for their
// small number by Student's t (Hesterberg 2015).
std::vector<Rating> rate_maps(const Trial& trial, const MapFilter& counts,
                              const MapStatistics& statistics);

// With the decimals of the measure itself, which would else seem to lie outside a narrow interval.
std::string overlap_range(const Interval& interval);

// A rating is the key and KEY_interval, and both may be null. Errc::bad_input begins with `what`.
void put_rating(Json& json, const std::string& key, const std::optional<Rating>& rating);
std::optional<Rating> rating_at(const Json& json, const std::string& key, const std::string& what);
std::optional<double> number_at(const Json& json, const std::string& key, const std::string& what);

}  // namespace frag::trainer
