// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/prediction_table.h"

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/export/fragment_table.h"
#include "trainer/evaluation/metrics/probabilities.h"

namespace frag::trainer {
namespace {

std::string header_with_classes(std::vector<std::string> columns, const ModelCard& card,
                                bool with_shares = false) {
  for (const std::string& name : card.classes) columns.push_back("p_" + name);
  if (with_shares) {
    for (const std::string& name : card.classes) columns.push_back("share_" + name);
  }
  columns.emplace_back("check");
  return csv_line(columns);
}

std::string check_text(bool check) {
  return check ? "1" : "0";
}

std::string unfamiliar_text(std::optional<double> distance) {
  return distance ? format_fixed(*distance, 2) : "";
}

std::optional<double> distance_of(const PicturePrediction& prediction, std::size_t fragment) {
  if (prediction.unfamiliar.empty()) return std::nullopt;
  return prediction.unfamiliar[fragment];
}

}  // namespace

std::string picture_header(const ModelCard& card, bool with_shares) {
  std::string line = header_with_classes(
      {"image", "class", "probability", "votes", "fragments", "unfamiliar"}, card, with_shares);
  return line.insert(line.size() - 1, ",doubt");
}

std::string picture_line(const PicturePrediction& prediction, const ModelCard& card,
                         const std::vector<double>& shares) {
  const std::uint32_t chosen = prediction.class_number;
  std::vector<std::string> cells{prediction.name,
                                 class_name(prediction, card),
                                 format_fixed(prediction.mean[chosen], 4),
                                 std::to_string(prediction.votes[chosen]),
                                 std::to_string(prediction.fragments()),
                                 unfamiliar_text(prediction.unfamiliarity())};
  for (const double mean : prediction.mean) cells.push_back(format_fixed(mean, 4));
  for (const double share : shares) cells.push_back(format_fixed(share, 4));
  cells.push_back(prediction.check ? check_text(*prediction.check) : "");
  cells.push_back(format_fixed(prediction.doubt(), 4));
  return csv_line(cells);
}

Json to_json(const PicturePrediction& prediction, const ModelCard& card) {
  Json means = Json::object();
  Json votes = Json::object();
  const std::optional<double> distance = prediction.unfamiliarity();
  for (std::size_t c = 0; c < card.classes.size(); ++c) {
    means[card.classes[c]] = prediction.mean[c];
    votes[card.classes[c]] = prediction.votes[c];
  }
  return {{"image", prediction.name},
          {"class", class_name(prediction, card)},
          {"probability", prediction.mean[prediction.class_number]},
          {"fragments", prediction.fragments()},
          {"unfamiliar", distance ? Json(*distance) : Json(nullptr)},
          {"probabilities", std::move(means)},
          {"votes", std::move(votes)},
          {"check", prediction.check ? Json(*prediction.check) : Json(nullptr)},
          {"doubt", prediction.doubt()}};
}

std::string fragment_header(const ModelCard& card) {
  return header_with_classes(
      {"image", "angle", "row", "column", "x", "y", "w", "h", "class", "unfamiliar"}, card);
}

std::string fragment_lines(const Picture& picture, const PicturePrediction& prediction,
                           const ModelCard& card) {
  const Tiling& tiling = picture.tiling;
  const Probabilities rows(prediction.probabilities, card.classes.size());
  std::string lines;
  for (std::size_t i = 0; i < picture.tiles.size(); ++i) {
    const TileAddress tile = tiling.locate(picture.tiles[i]);
    const Angle& angle = picture.angles[tile.angle];
    const TileFrame frame = tiling.frame(tile);
    const SourcePoint centre = place_of(tiling.width(), tiling.height(), angle, frame).centre;
    std::vector<std::string> cells{picture.name,
                                   format_degrees(angle.millidegrees),
                                   std::to_string(tile.row),
                                   std::to_string(tile.column),
                                   format_position(centre.x),
                                   format_position(centre.y),
                                   std::to_string(frame.width),
                                   std::to_string(frame.height),
                                   card.classes[prediction.called[i]],
                                   unfamiliar_text(distance_of(prediction, i))};
    for (const float value : rows.row(i)) cells.push_back(format_fixed(value, 4));
    cells.push_back(prediction.check_fragments.empty() ? ""
                                                       : check_text(prediction.check_fragments[i]));
    lines += csv_line(cells);
  }
  return lines;
}

}  // namespace frag::trainer
