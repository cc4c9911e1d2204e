// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/size_verdict.h"

#include <cmath>

namespace frag::trainer {

std::string SizeVerdict::grade(std::size_t measure) const {
  constexpr std::size_t kLeastRegions = 20;
  constexpr double kMostDeviation = 0.1;
  const bool of_regions = measure != kInterceptMeasure;
  const double truth = labelled.at(measure).value_or(0);
  if (truth <= 0 || (of_regions && regions < kLeastRegions)) return "untested";
  if (std::abs(mapped.at(measure).value_or(0) / truth - 1) > kMostDeviation) return "off";
  return of_regions && clustered ? "doubtful" : "good";
}

std::string SizeVerdict::deviation(std::size_t measure) const {
  const std::optional<double>& found = mapped.at(measure);
  if (!found) return "not found";
  const std::int64_t percent = std::llround(100 * (*found / labelled.at(measure).value() - 1));
  return (percent > 0 ? "+" : "") + std::to_string(percent) + " %";
}

SizeVerdict judge_sizes(const RegionSizes& labelled, const RegionSizes& mapped, bool of_objects) {
  SizeVerdict made{labelled.regions(), labelled.indented(),
                   of_objects && labelled.indented() > kMostIndented};
  const auto truth = labelled.measures(), found = mapped.measures();
  for (std::size_t m = 0; m < kSizeMeasures.size(); ++m) {
    if (!std::isnan(truth[m])) made.labelled[m] = truth[m];
    if (!std::isnan(found[m])) made.mapped[m] = found[m];
  }
  return made;
}

Json to_json(const SizeVerdict& verdict) {
  const auto or_null = [](const std::optional<double>& one) { return one ? Json(*one) : Json(); };
  Json json{{"regions", verdict.regions},
            {"indented", verdict.indented},
            {"clustered", verdict.clustered}};
  for (std::size_t m = 0; m < kSizeMeasures.size(); ++m) {
    json["measures"].push_back({{"measure", kSizeMeasures[m].key},
                                {"labelled", or_null(verdict.labelled[m])},
                                {"mapped", or_null(verdict.mapped[m])},
                                {"verdict", verdict.grade(m)}});
  }
  return json;
}

SizeVerdict size_verdict_from_json(const Json& json, const std::string& what) {
  if (json.is_null()) return {};
  SizeVerdict made{json_get<std::size_t>(json, "regions", what),
                   json_get<double>(json, "indented", what),
                   json_get<bool>(json, "clustered", what)};
  for (Json row : json_get<Json>(json, "measures", what)) {
    for (std::size_t m = 0; m < kSizeMeasures.size(); ++m) {
      if (json_get<std::string>(row, "measure", what) != kSizeMeasures[m].key) continue;
      if (!row["labelled"].is_null()) made.labelled[m] = json_get<double>(row, "labelled", what);
      if (!row["mapped"].is_null()) made.mapped[m] = json_get<double>(row, "mapped", what);
    }
  }
  return made;
}

}  // namespace frag::trainer
