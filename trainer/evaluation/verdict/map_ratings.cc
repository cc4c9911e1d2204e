// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/map_ratings.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "libfrag/base/text.h"
#include "trainer/evaluation/metrics/shares.h"
#include "trainer/evaluation/metrics/spread.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kPixelSeed = 1;

// How far one group's measures lie from those of all.
struct GroupSpread {
  GroupSpread(const Trial& trial, const MapFilter& counts, const MapStatistics& statistics) {
    std::vector<std::uint32_t> places, of_places;
    for (std::uint32_t i = 0; i < trial.size(); ++i) {
      if (!counts(trial.maps[i])) continue;
      places.push_back(i);
      of_places.push_back(trial.groups.empty() ? i : trial.groups[i]);
    }
    groups = std::set(of_places.begin(), of_places.end()).size();
    values = statistics(trial, places);
    reach = bootstrap_intervals(of_places, kPixelSeed, [&](std::span<const std::uint32_t> drawn) {
      return statistics(trial, rows_at(places, 1, {drawn.begin(), drawn.end()}));
    });
    reach.resize(groups < 2 ? 0 : values.size());
    // The bootstrap's variance is too small by (n - 1) / n, and that of one group is n times as
    // large.
    const double root =
        static_cast<double>(groups) / std::sqrt(std::max(1.0, static_cast<double>(groups) - 1));
    for (std::size_t i = 0; i < reach.size(); ++i) {
      reach[i] = {std::max(0.0, values[i] - reach[i].low) * root / kNormalQuantile,
                  std::max(0.0, reach[i].high - values[i]) * root / kNormalQuantile};
    }
    reach.resize(values.size());
  }

  std::size_t groups = 0;
  std::vector<double> values;
  std::vector<Interval> reach;  // a standard deviation downwards, and one upwards
};

}  // namespace

std::vector<Rating> rate_maps(const Trial& trial, const MapFilter& counts,
                              const MapStatistics& statistics) {
  const GroupSpread own(trial, counts, statistics);
  const bool has_more = trial.more_groups && std::ranges::any_of(trial.more_groups->maps, counts);
  const GroupSpread more = has_more ? GroupSpread(*trial.more_groups, counts, statistics) : own;
  const std::size_t known = std::max(own.groups, more.groups);
  std::vector<Rating> all(own.values.size());
  for (std::size_t i = 0; i < all.size(); ++i) all[i].value = own.values[i];
  if (known < kGroupsForEstimate) return all;
  const double factor =
      student_quantile(static_cast<double>(known - 1)) / std::sqrt(static_cast<double>(own.groups));
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].interval = {
        std::max(0.0, all[i].value - factor * std::max(own.reach[i].low, more.reach[i].low)),
        std::min(1.0, all[i].value + factor * std::max(own.reach[i].high, more.reach[i].high))};
  }
  return all;
}

std::string overlap_range(const Interval& interval) {
  return format_fixed(interval.low, 3) + " to " + format_fixed(interval.high, 3);
}

void put_rating(Json& json, const std::string& key, const std::optional<Rating>& rating) {
  json[key] = rating ? Json(rating->value) : Json();
  json[key + "_interval"] =
      rating && rating->interval ? Json{rating->interval->low, rating->interval->high} : Json();
}

std::optional<double> number_at(const Json& json, const std::string& key, const std::string& what) {
  if (json_get<Json>(json, key.c_str(), what).is_null()) return std::nullopt;
  return json_get<double>(json, key.c_str(), what);
}

std::optional<Rating> rating_at(const Json& json, const std::string& key, const std::string& what) {
  const std::optional<double> value = number_at(json, key, what);
  if (!value) return std::nullopt;
  const std::string of_interval = key + "_interval";
  if (json.value(of_interval, Json()).is_null()) return Rating{*value};
  const auto [low, high] = json_get<std::pair<double, double>>(json, of_interval.c_str(), what);
  return Rating{*value, Interval{low, high}};
}

}  // namespace frag::trainer
