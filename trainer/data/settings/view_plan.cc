// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/view_plan.h"

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/image/render.h"

#include <algorithm>

namespace frag::trainer {
namespace {

constexpr std::size_t kMostScales = 8;
constexpr std::int64_t kMostViewInput = 4096, kMostViews = 65536, kWidestAttention = 4096;

std::int64_t view_number(const Json& json, const char* key, std::int64_t least, std::int64_t most,
                         const std::string& what) {
  const auto number = json_get<std::int64_t>(json, key, what);
  if (number >= least && number <= most) return number;
  throw Error(Errc::bad_input, what + ": key " + in_quotes(key) + " must be between " +
                                   std::to_string(least) + " and " + std::to_string(most));
}

Shortcut shortcut_from_json(const Json& json, const ViewPlan& plan, const std::string& what) {
  constexpr double kLargestFactor = 1e6;
  const Shortcut shortcut{json_get<double>(json, "factor", what),
                          json_get<double>(json, "probability", what)};
  if (!(shortcut.factor > 0 && shortcut.factor < kLargestFactor && shortcut.probability > 0 &&
        shortcut.probability <= 1))
    throw Error(
        Errc::bad_input,
        what +
            ": key \"shortcut\" needs a factor above 0, and a probability above 0 and at most 1");
  const auto attends = [](const ViewScale& scale) { return scale.attention > 0; };
  if (plan.per_group || plan.encoded() < plan.scales.size() ||
      std::ranges::any_of(plan.scales, attends))
    throw Error(Errc::bad_input,
                what + ": key \"shortcut\" does not go with attention, groups or a \"network\"");
  return shortcut;
}

}  // namespace

std::size_t ViewPlan::shown() const {
  if (!empty() && scales.back().shown) return scales.size() - 1;
  std::size_t i = 0;
  while (i + 1 < encoded() && scales[i].attention == 0) ++i;
  return i;
}

Json to_json(const ViewScale& scale) {
  Json json{{"tile", scale.tile},
            {"input", scale.input},
            {"most", scale.most},
            {"attention", scale.attention},
            {"turned", scale.turned}};
  if (scale.logistic) json["logistic"] = true;
  if (!scale.network.is_null()) json["network"] = scale.network;
  if (scale.central) json["central"] = true;
  if (scale.shown) json["shown"] = true;
  return json;
}

Json to_json(const ViewPlan& plan) {
  Json scales = Json::array();
  for (const ViewScale& scale : plan.scales) scales.push_back(to_json(scale));
  Json json{{"scales", scales}, {"least_edge", plan.least_edge}, {"most_edge", plan.most_edge}};
  if (plan.per_group) json["group"] = plan.group;
  if (plan.of_tiles) json["of_tiles"] = true;
  if (plan.shown_accuracy) json["shown_accuracy"] = *plan.shown_accuracy;
  if (plan.shortcut)
    json["shortcut"] = {{"factor", plan.shortcut->factor},
                        {"probability", plan.shortcut->probability}};
  return json;
}

ViewPlan view_plan_from_json(const Json& json, const std::string& what) {
  const auto scales = json_get<Json>(json, "scales", what);
  if (!scales.is_array() || scales.empty() || scales.size() > kMostScales) {
    throw Error(Errc::bad_input,
                what + ": key \"scales\" must list 1 to " + count_of(kMostScales, "scale"));
  }
  ViewPlan plan{.scales = {},
                .least_edge = view_number(json, "least_edge", 1, kMaxEdge, what),
                .most_edge = view_number(json, "most_edge", 1, kMaxEdge, what),
                .per_group = json.contains("group"),
                .group = json_get_or<std::string>(json, "group", "", what),
                .of_tiles = json_get_or(json, "of_tiles", false, what)};
  for (const Json& scale : scales) {
    plan.scales.push_back({.tile = view_number(scale, "tile", 0, kMaxTile, what),
                           .input = view_number(scale, "input", 1, kMostViewInput, what),
                           .most = view_number(scale, "most", 1, kMostViews, what),
                           .attention = view_number(scale, "attention", 0, kWidestAttention, what),
                           .turned = json_get<bool>(scale, "turned", what),
                           .logistic = json_get_or(scale, "logistic", false, what),
                           .network = scale.value("network", Json()),
                           .central = json_get_or(scale, "central", false, what),
                           .shown = json_get_or(scale, "shown", false, what)});
    const ViewScale& read = plan.scales.back();
    if ((read.central || read.shown) && read.network.is_null())
      throw Error(Errc::bad_input,
                  what + ": only a scale with a \"network\" may be central or shown");
    if (plan.encoded() < plan.scales.size() &&
        (plan.encoded() == 0 || plan.scales.size() < scales.size()))
      throw Error(Errc::bad_input,
                  what + ": only the last of several scales may have a \"network\"");
  }
  if (json.contains("shown_accuracy"))
    plan.shown_accuracy = json_get<double>(json, "shown_accuracy", what);
  if (json.contains("shortcut")) plan.shortcut = shortcut_from_json(json["shortcut"], plan, what);
  return plan;
}

std::string describe(const ViewScale& scale) {
  if (scale.tile == 0 && scale.most > 1)
    return "the whole image in " + count_of(static_cast<std::uint64_t>(scale.most), "quarter turn");
  if (scale.tile == 0) return "the whole image";
  if (scale.central)
    return "central fragments of " + std::to_string(scale.tile) + " px in " +
           count_of(static_cast<std::uint64_t>(scale.most), "quarter turn");
  return count_of(static_cast<std::uint64_t>(scale.most),
                  scale.turned ? "rotated fragment" : "fragment") +
         " of " + std::to_string(scale.tile) + " px";
}

}  // namespace frag::trainer
