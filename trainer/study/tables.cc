// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/tables.h"

#include "libfrag/base/formats/csv_text.h"
#include "trainer/study/comparing.h"
#include "trainer/study/wording.h"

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

// Of the classes that count, in their order.
void put_counts(Json& row, const Study& study, const std::vector<RegionCount>& counts,
                bool is_measured) {
  if (study.length.empty()) return;
  for (const auto& [key, count] :
       {std::pair{"count", &RegionCount::all}, {"count_at_edge", &RegionCount::at_edge}}) {
    for (std::size_t c = 0; c < counts.size(); ++c) {
      if (study.has_regions_of(c))
        row[key][study.model().classes[c]] = is_measured ? Json(counts[c].*count) : Json();
    }
  }
  for (std::size_t c = 0; c < counts.size(); ++c) {
    for (const auto& [key, count] : counts[c].above) {
      // The key is "above_NUMBER_COLUMN", so the title of the column is "count_" and the key.
      const std::string name = key.substr(key.find('_') + 1) + "_" + study.model().classes[c];
      row["count_above"][name] = is_measured ? Json(count) : Json();
    }
  }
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
  row["file_pixel_size_um"] = size > 0 ? Json(image.pixel_of_file()) : Json();
  put_counts(row, study, image.counts, counts);
  row["trained_on"] = image.is_trained_on ? 1 : 0;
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
    if (study.count.corrects && !study.measures[m].is_of_regions())
      row["uncorrected"].push_back(number_of_study(specimen.mapped[m]));
  }
  put_counts(row, study, specimen.counts, specimen.images > 0);
  return row;
}

Json row_of_difference(const Study& study, std::size_t m, std::size_t i) {
  const Comparison& comparison = study.comparisons[i];
  const StudyDifference& found = study.measures[m].differences[i];
  Json row = keys_of_measure(study, m);
  row.update({{"condition", comparison.condition}, {"reference", comparison.reference}});
  put_estimate(row, "difference", found);
  ImageTally all;
  for (const std::size_t c : comparison.conditions) {
    const Condition& one = study.conditions[c];
    all = {all.images + one.images, all.unfamiliar + one.unfamiliar, all.left_out + one.left_out,
           all.given + one.given};
  }
  put_tally(row, all);
  row.update({{"p", number_of_study(found.p)},
              {"p_holm", number_of_study(found.p_of_holm)},
              {"df", number_of_study(found.degrees)},
              {"test", test_of(comparison, found)},
              {"interaction", comparison.is_interaction() ? 1 : 0}});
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
                                study.model().classes[one.number]},
                 {"title", title_of_measure(study, one)},
                 {"decimals", decimals_of_measure(study, one)},
                 {"reported", one.is_reported ? 1 : 0}});
    for (std::size_t c = 0; c < study.conditions.size(); ++c) {
      Json& row = all["conditions"].emplace_back(keys_of_measure(study, m));
      row["condition"] = study.conditions[c].name;
      put_estimate(row, "mean", one.means[c]);
      row["sd"] = number_of_study(one.means[c].deviation);
      put_tally(row, study.conditions[c]);
    }
    for (std::size_t i = 0; i < study.comparisons.size(); ++i)
      all["differences"].push_back(row_of_difference(study, m, i));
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

Json factors_of_study(const Study& study) {
  Json all = Json::array();
  for (const Factor& factor : study.factors) {
    Json levels = Json::array();
    for (const Factor::Level& one : factor.levels)
      levels.push_back({{"name", one.name},
                        {"original", one.original},
                        {"quantity", number_of_study(one.quantity)}});
    all.push_back({{"title", factor.title}, {"original", factor.original}, {"levels", levels}});
  }
  return all;
}

std::vector<CsvSheet> long_sheets_of_study(const Study& study) {
  const auto header = [](const char* last) {
    return csv_line({"condition", "factor_1", "factor_2", "quantity", "specimen", "measure",
                     "class", "unit", "value", last});
  };
  std::vector<CsvSheet> sheets{{"specimen-values", header("unpooled")},
                               {"image-values", header("image")}};
  const auto text = [](double value) { return cell_of_study(number_of_study(value)); };
  for (const Condition& condition : study.conditions) {
    const auto level = [&](std::size_t f) { return study.factors[f].levels[condition.levels[f]]; };
    const bool has_two = study.factors.size() > 1;
    const std::size_t numeric = has_two && !study.factors[study.across()].is_numeric()
                                    ? 1 - study.across()
                                    : study.across();
    for (std::size_t i = 0; i < condition.specimens.size(); ++i) {
      for (std::size_t m = 0; m < study.measures.size(); ++m) {
        const StudyMeasure& one = study.measures[m];
        const auto line = [&](double value, const std::string& last) {
          return csv_line({condition.name, level(0).name, has_two ? level(1).name : "",
                           text(level(numeric).quantity), condition.specimens[i].name, one.key,
                           study.model().classes[one.number], one.unit, text(value), last});
        };
        const SpecimenValues& own = condition.values[m];
        sheets[0].csv +=
            line(own.values[i], text((own.unpooled.empty() ? own.values : own.unpooled)[i]));
        for (const StudyImage& image : condition.specimens[i].members) {
          if (image.left_out.empty()) sheets[1].csv += line(image.values[m], image.name);
        }
      }
    }
  }
  return sheets;
}

std::vector<CsvSheet> sheets_of_study(const Json& tables) {
  std::vector<CsvSheet> sheets;
  for (const auto& [name, rows] : tables.items()) {
    if (rows.empty()) continue;
    std::vector<std::string> cells;
    for (const auto& [key, value] : rows.front().items()) {
      if (value.is_primitive()) cells.push_back(key);
      for (auto one = value.begin(); value.is_object() && one != value.end(); ++one)
        cells.push_back(key + "_" + one.key());
      for (std::size_t m = 0; value.is_array() && m < value.size(); ++m)
        cells.push_back((key == "values" ? "" : key + "_") +
                        tables["measures"][m]["column"].get<std::string>());
    }
    sheets.push_back({name, csv_line(cells)});
    for (const Json& row : rows) {
      cells.clear();
      for (const Json& value : row) {
        for (const Json& one : value.is_structured() ? value : Json::array({value}))
          cells.push_back(cell_of_study(one));
      }
      sheets.back().csv += csv_line(cells);
    }
  }
  return sheets;
}

}  // namespace frag::trainer::studies
