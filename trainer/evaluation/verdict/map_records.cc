// SPDX-License-Identifier: Apache-2.0
//
// A verdict on maps, for programs.
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/map_ratings.h"

namespace frag::trainer::of_pixels {

Json keys(const Verdict& verdict) {
  const MapRatings maps = verdict.maps.value_or(MapRatings());
  const bool is_tested = verdict.maps.has_value(), has_shares = maps.complete > 0;
  const auto only_if = [](bool known, const Rating& rating) {
    return known ? std::optional(rating) : std::nullopt;
  };
  const auto or_null = [](bool known, double value) { return known ? Json(value) : Json(); };
  Json json{{"unit", "pixel"}, {"images", verdict.items}, {"complete_images", maps.complete}};
  put_rating(json, "mean_iou", only_if(is_tested, maps.mean_iou));
  put_rating(json, "accuracy", only_if(is_tested, maps.accuracy));
  put_rating(json, "share_error", only_if(has_shares, maps.share_error));
  json["guess"] = {{"mean_iou", or_null(is_tested, verdict.chance)},
                   {"accuracy", or_null(is_tested, maps.guess_accuracy)},
                   {"share_error", maps.guess_error ? Json(*maps.guess_error) : Json()}};
  if (const std::optional<LearnedOn>& more = maps.learned_on) {
    json["learned_on"] = {{"tested_images", more->tested_images},
                          {"tested_fragments", more->tested_fragments},
                          {"images", more->images},
                          {"fragments", more->fragments},
                          {"images_by_classifier", more->images_by_classifier},
                          {"networks", more->networks}};
  }
  for (const ClassVerdict& one : verdict.classes) {
    Json row{{"name", one.name}, {"groups", one.groups}};
    put_rating(row, "iou", one.iou);
    row["dice"] = one.iou ? Json(dice_of(one.iou->value)) : Json();
    row["labelled_share"] = or_null(has_shares, one.labelled_share);
    row["predicted_share"] = or_null(has_shares, one.predicted_share);
    row["share_error"] = or_null(has_shares, one.share_error);
    row["sizes"] = to_json(one.sizes);
    json["classes"].push_back(std::move(row));
  }
  return json;
}

Verdict read(const Json& figures, const std::vector<std::string>& classes,
             const std::string& what) {
  const auto rating = [&](const char* key) {
    return rating_at(figures, key, what).value_or(Rating());
  };
  const Json guess = json_get<Json>(figures, "guess", what);
  Verdict verdict;
  verdict.items = json_get<std::size_t>(figures, "images", what);
  verdict.chance = number_at(guess, "mean_iou", what).value_or(0);
  if (verdict.items > 0) {
    verdict.maps = {.mean_iou = rating("mean_iou"),
                    .accuracy = rating("accuracy"),
                    .guess_accuracy = number_at(guess, "accuracy", what).value_or(0),
                    .complete = json_get<std::size_t>(figures, "complete_images", what),
                    .share_error = rating("share_error"),
                    .guess_error = number_at(guess, "share_error", what)};
    if (figures.contains("learned_on")) {
      const auto count = [&](const char* key) {
        return json_get<std::uint64_t>(figures["learned_on"], key, what);
      };
      verdict.maps->learned_on = {
          count("tested_images"),
          count("tested_fragments"),
          count("images"),
          count("fragments"),
          count("images_by_classifier"),
          json_get_or<std::uint64_t>(figures["learned_on"], "networks", 1, what)};
    }
  }
  for (const Json& row : json_get<Json>(figures, "classes", what)) {
    verdict.classes.push_back(
        {.name = json_get<std::string>(row, "name", what),
         .groups = json_get<std::size_t>(row, "groups", what),
         .iou = rating_at(row, "iou", what),
         .labelled_share = number_at(row, "labelled_share", what).value_or(0),
         .predicted_share = number_at(row, "predicted_share", what).value_or(0),
         .share_error = number_at(row, "share_error", what).value_or(0),
         .sizes = size_verdict_from_json(row.value("sizes", Json()), what)});
  }
  if (verdict.classes.size() != classes.size())
    throw Error(Errc::bad_input, what + ": key \"classes\" must have a row for each class");
  verdict.no_better_than_chance =
      tells_classes_apart(verdict) && rating("mean_iou").value <= verdict.chance;
  for (const Json& row : json_get<Json>(figures, "warnings", what)) {
    verdict.warnings.push_back(
        {json_get<std::string>(row, "kind", what), json_get<std::string>(row, "text", what)});
  }
  return verdict;
}

std::string table(const Trial& trial, const Verdict& /*verdict*/) {
  constexpr int kDecimals = 6;
  std::vector<std::string> cells{"image", "group", "labelled_pixels", "accuracy"};
  for (const std::string& name : trial.classes)
    cells.insert(cells.end(), {"iou_" + name, "labelled_" + name, "share_" + name});
  std::string text = csv_line(cells);
  for (std::size_t i = 0; i < trial.size(); ++i) {
    const PixelCounts& counts = trial.maps[i].counts;
    const auto share = [&](double pixels) {
      return trial.maps[i].is_complete() ? format_fixed(pixels / counts.all(), kDecimals) : "";
    };
    cells = {trial.names[i], trial.group_name(i), format_fixed(counts.all(), 0),
             format_fixed(counts.accuracy(), kDecimals)};
    for (std::size_t c = 0; c < counts.classes(); ++c) {
      const std::optional<double> iou = counts.iou(c);
      cells.insert(cells.end(), {iou ? format_fixed(*iou, kDecimals) : "",
                                 share(counts.labelled(c)), share(counts.predicted(c))});
    }
    text += csv_line(cells);
  }
  return text;
}

}  // namespace frag::trainer::of_pixels
