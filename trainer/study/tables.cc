// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/tables.h"

#include "libfrag/base/formats/csv_text.h"

namespace frag::trainer::studies {

namespace {

Json number_of_study(double value) {
  return std::isnan(value) ? Json() : Json(value);
}

Json keys_of_measure(const Study& study, std::size_t m) {
  const StudyMeasure& one = study.measures[m];
  return {{"measure", one.key},
          {"class", study.model().classes[one.number]},
          {"unit", one.unit},
          {"verdict", one.verdict}};
}

void put_tally(Json& row, const ImageTally& tally) {
  row.update(
      {{"images", tally.images}, {"unfamiliar", tally.unfamiliar}, {"left_out", tally.left_out}});
}

void put_estimate(Json& row, const char* key, const StudyEstimate& estimate) {
  const Interval ends = estimate.interval.value_or(Interval{NAN, NAN});
  row.update({{key, number_of_study(estimate.value)},
              {"low", number_of_study(ends.low)},
              {"high", number_of_study(ends.high)},
              {"specimens", estimate.specimens}});
}

Json row_of_image(const Study& study, const StudyImage& image) {
  const double size = image.place.micrometres_per_pixel;
  const bool counts = image.left_out.empty();
  Json row{{"condition", image.condition},
           {"specimen", image.specimen},
           {"result", study.options.names[image.result]},
           {"image", image.name},
           {"pixel_size_um", size > 0 ? Json(size) : Json()},
           {"unfamiliar", counts && image.unfamiliar > 1 ? 1 : 0},
           {"left_out", counts ? 0 : 1}};
  for (const double value : image.values) row["values"].push_back(number_of_study(value));
  row["reason"] = image.left_out;
  return row;
}

Json row_of_specimen(const Study& study, const Condition& condition, std::size_t i) {
  const Specimen& specimen = condition.specimens[i];
  Json row{{"condition", condition.name}, {"specimen", specimen.name}};
  put_tally(row, specimen);
  row.update({{"points", specimen.points.size()},
              {"values", Json::array()},
              {"uncorrected", Json::array()}});
  for (std::size_t m = 0; m < study.measures.size(); ++m) {
    row["values"].push_back(number_of_study(condition.values[m].values[i]));
    if (study.count.corrects && !study.measures[m].size)
      row["uncorrected"].push_back(number_of_study(specimen.mapped[m]));
  }
  return row;
}

std::string cell_of_study(const Json& value) {
  if (value.is_string()) return value;
  return value.is_null()           ? ""
         : value.is_number_float() ? shortest_text(value.get<float>())
                                   : value.dump();
}

}  // namespace

Json tables_of_study(const Study& study) {
  Json all;
  for (const char* name : {"conditions", "differences", "specimens", "images", "measures"})
    all[name] = Json::array();
  for (std::size_t m = 0; m < study.measures.size(); ++m) {
    const StudyMeasure& one = study.measures[m];
    all["measures"]
        .emplace_back(keys_of_measure(study, m))
        .update({{"reason", one.reason},
                 {"name", one.words},
                 {"column", one.key + "_" + (one.unit.empty() ? "" : one.unit + "_") +
                                study.model().classes[one.number]}});
    for (const Condition& condition : study.conditions) {
      Json& row = all["conditions"].emplace_back(keys_of_measure(study, m));
      const StudyEstimate mean = study.mean(condition, m);
      row["condition"] = condition.name;
      put_estimate(row, "mean", mean);
      row["sd"] = number_of_study(mean.deviation);
      put_tally(row, condition);
    }
    for (const Study::Comparison& pair : study.comparisons()) {
      Json& row = all["differences"].emplace_back(keys_of_measure(study, m));
      const auto& [a, b] = pair;
      row.update({{"condition", a.name}, {"reference", b.name}});
      put_estimate(row, "difference", study.difference(pair, m));
      put_tally(row, {a.images + b.images, a.unfamiliar + b.unfamiliar, a.left_out + b.left_out});
    }
  }
  for (const Condition& condition : study.conditions) {
    for (std::size_t i = 0; i < condition.specimens.size(); ++i) {
      all["specimens"].push_back(row_of_specimen(study, condition, i));
      for (const StudyImage& image : condition.specimens[i].members)
        all["images"].push_back(row_of_image(study, image));
    }
  }
  return all;
}

std::vector<CsvSheet> sheets_of_study(const Json& tables) {
  std::vector<CsvSheet> sheets;
  for (const auto& [name, rows] : tables.items()) {
    if (rows.empty()) continue;
    std::vector<std::string> cells;
    for (const auto& [key, value] : rows.front().items()) {
      if (!value.is_array()) cells.push_back(key);
      for (std::size_t m = 0; value.is_array() && m < value.size(); ++m)
        cells.push_back((key == "values" ? "" : key + "_") +
                        tables["measures"][m]["column"].get<std::string>());
    }
    sheets.push_back({name, csv_line(cells)});
    for (const Json& row : rows) {
      cells.clear();
      for (const Json& value : row) {
        for (const Json& one : value.is_array() ? value : Json::array({value}))
          cells.push_back(cell_of_study(one));
      }
      sheets.back().csv += csv_line(cells);
    }
  }
  return sheets;
}

}  // namespace frag::trainer::studies
