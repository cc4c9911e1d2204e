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

// Computes some measures over the trial's maps with the given indices, which may repeat.
using MapStatistics =
    std::function<std::vector<double>(const Trial&, std::span<const std::uint32_t>)>;
using MapFilter = std::function<bool(const TestedMap&)>;

// Rates each of the `statistics` over the maps that pass the filter `counts`. The intervals come
// from a bootstrap over groups, widened for their small number by Student's t (Hesterberg 2015).
std::vector<Rating> rate_maps(const Trial& trial, const MapFilter& counts,
                              const MapStatistics& statistics);

// Formats as "0.712 to 0.804". With fewer decimals, a score could seem to lie outside its interval.
std::string overlap_range(const Interval& interval);

// Writes `rating` as the keys KEY and KEY_interval, with null for what is absent.
void put_rating(Json& json, const std::string& key, const std::optional<Rating>& rating);
// These two read `key`, and return nothing for null. Their Errc::bad_input begins with `what`.
std::optional<Rating> rating_at(const Json& json, const std::string& key, const std::string& what);
std::optional<double> number_at(const Json& json, const std::string& key, const std::string& what);

}  // namespace frag::trainer
