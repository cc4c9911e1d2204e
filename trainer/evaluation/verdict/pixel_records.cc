// SPDX-License-Identifier: Apache-2.0
//
// The verdict on a classifier of pixels, for programs.
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/verdict/pixel_verdict.h"

namespace frag::trainer {
namespace {

void put_figure(Json& json, const std::string& key, const std::optional<PixelFigure>& figure) {
  json[key] = figure ? Json(figure->value) : Json();
  json[key + "_interval"] =
      figure && figure->interval ? Json{figure->interval->low, figure->interval->high} : Json();
}

std::optional<double> number_at(const Json& json, const std::string& key, const std::string& what) {
  if (json_get<Json>(json, key.c_str(), what).is_null()) return std::nullopt;
  return json_get<double>(json, key.c_str(), what);
}

std::optional<PixelFigure> figure_at(const Json& json, const std::string& key,
                                     const std::string& what) {
  const std::optional<double> value = number_at(json, key, what);
  if (!value) return std::nullopt;
  const std::string of_interval = key + "_interval";
  if (json.value(of_interval, Json()).is_null()) return PixelFigure{*value};
  const auto [low, high] = json_get<std::pair<double, double>>(json, of_interval.c_str(), what);
  return PixelFigure{*value, Interval{low, high}};
}

}  // namespace

Json to_json(const PixelVerdict& verdict) {
  const bool is_tested = verdict.images > 0, has_shares = verdict.complete > 0;
  const auto only_if = [](bool known, const auto& value) {
    return known ? std::optional(value) : std::nullopt;
  };
  const auto or_null = [](bool known, double value) { return known ? Json(value) : Json(); };
  Json json{{"unit", "pixel"},
            {"grade", grade_of(verdict).name},
            {"images", verdict.images},
            {"groups", verdict.groups},
            {"complete_images", verdict.complete},
            {"cross_validated", verdict.cross_validated}};
  put_figure(json, "mean_iou", only_if(is_tested, verdict.mean_iou));
  put_figure(json, "accuracy", only_if(is_tested, verdict.accuracy));
  put_figure(json, "share_error", only_if(has_shares, verdict.share_error));
  json["guess"] = {{"mean_iou", or_null(is_tested, verdict.guess_iou)},
                   {"accuracy", or_null(is_tested, verdict.guess_accuracy)},
                   {"share_error", verdict.guess_error ? Json(*verdict.guess_error) : Json()}};
  for (const PixelClassVerdict& one : verdict.classes) {
    Json row{{"name", one.name}, {"groups", one.groups}};
    put_figure(row, "iou", one.iou);
    row["dice"] = one.iou ? Json(dice_of(one.iou->value)) : Json();
    row["labelled_share"] = or_null(has_shares, one.labelled);
    row["predicted_share"] = or_null(has_shares, one.predicted);
    row["share_error"] = or_null(has_shares, one.error);
    json["classes"].push_back(std::move(row));
  }
  json["headline"] = grade_of(verdict).sentence;
  json["summary"] = accuracy_sentences(verdict);
  json["warnings"] = Json::array();
  for (const VerdictWarning& warning : verdict.warnings)
    json["warnings"].push_back({{"kind", warning.kind}, {"text", warning.text}});
  return json;
}

PixelVerdict pixel_verdict_from_json(const Json& json, const std::string& what) {
  const auto figure = [&](const char* key) {
    return figure_at(json, key, what).value_or(PixelFigure());
  };
  const Json guess = json_get<Json>(json, "guess", what);
  PixelVerdict verdict{.images = json_get<std::size_t>(json, "images", what),
                       .groups = json_get<std::size_t>(json, "groups", what),
                       .complete = json_get<std::size_t>(json, "complete_images", what),
                       .cross_validated = json_get<bool>(json, "cross_validated", what),
                       .accuracy = figure("accuracy"),
                       .mean_iou = figure("mean_iou"),
                       .share_error = figure("share_error"),
                       .guess_accuracy = number_at(guess, "accuracy", what).value_or(0),
                       .guess_iou = number_at(guess, "mean_iou", what).value_or(0),
                       .guess_error = number_at(guess, "share_error", what)};
  for (const Json& row : json_get<Json>(json, "classes", what)) {
    verdict.classes.push_back(
        {json_get<std::string>(row, "name", what), json_get<std::size_t>(row, "groups", what),
         figure_at(row, "iou", what), number_at(row, "labelled_share", what).value_or(0),
         number_at(row, "predicted_share", what).value_or(0),
         number_at(row, "share_error", what).value_or(0)});
  }
  for (const Json& row : json_get<Json>(json, "warnings", what)) {
    verdict.warnings.push_back(
        {json_get<std::string>(row, "kind", what), json_get<std::string>(row, "text", what)});
  }
  return verdict;
}

std::string trial_csv(const PixelTrial& trial, std::span<const std::string> group_names) {
  constexpr int kDecimals = 6;
  std::vector<std::string> cells{"image", "group", "labelled_pixels", "accuracy"};
  for (const std::string& name : trial.classes)
    cells.insert(cells.end(), {"iou_" + name, "labelled_" + name, "share_" + name});
  std::string text = csv_line(cells);
  for (const TestedImage& image : trial.images) {
    const PixelCounts& counts = image.counts;
    const auto share = [&](double pixels) {
      return image.is_complete() ? format_fixed(pixels / counts.all(), kDecimals) : "";
    };
    cells = {
        image.name,
        image.group < group_names.size() ? group_names[image.group] : std::to_string(image.group),
        format_fixed(counts.all(), 0), format_fixed(counts.accuracy(), kDecimals)};
    for (std::size_t c = 0; c < counts.classes(); ++c) {
      const std::optional<double> iou = counts.iou(c);
      cells.insert(cells.end(), {iou ? format_fixed(*iou, kDecimals) : "",
                                 share(counts.labelled(c)), share(counts.predicted(c))});
    }
    text += csv_line(cells);
  }
  return text;
}

}  // namespace frag::trainer
