// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/renaming.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>
#include <vector>

#include "libfrag/base/csv_cell.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/formats/csv_text.h"
#include "server/workbench/actions/model_files.h"
#include "server/workbench/actions/studies.h"
#include "server/workbench/project/models.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// The keys of records and the titles of columns whose texts are classes.
constexpr std::array kHoldClasses{"class",     "classes",  "predicted", "given",
                                  "leave_out", "left_out", "ignored",   "rest"};
// What stands before a class in the title of a column.
constexpr std::array kPrefixesOfClass{"p_",     "share_", "pixels_",  "um2_",
                                      "count_", "iou_",   "labelled_"};

class Renaming {
 public:
  Renaming(std::string from, std::string to) : from_(std::move(from)), to_(std::move(to)) {}

  bool applies_to(const Json& classes) const {
    return std::ranges::contains(classes, Json(from_)) &&
           !std::ranges::contains(classes, Json(to_));
  }

  void in_folder(const fs::path& folder) const {
    for (const fs::path& file :
         std::vector<fs::path>(fs::recursive_directory_iterator(folder), {})) {
      if (file.extension() == ".csv") in_table(file);
      if (file.extension() == ".json") in_file(file);
      if (file.extension() == ".geojson") in_outlines(file);
    }
  }

  // For a result whose model has both classes. Their probabilities stay apart.
  void in_predictions(const fs::path& folder) const {
    Json found = read_json(folder / "classes.json");
    for (Json& row : found.at("images")) {
      if (row.value("class", "") == from_) row["class"] = to_;
    }
    write_json(folder / "classes.json", found);
    in_table(folder / "classes.csv", false);
  }

  // `key` leads to the value, and `parent` to the object that has this key.
  void in_json(Json& value, const std::string& key = "", const std::string& parent = "") const {
    if (value.is_string()) return in_text(value.get_ref<std::string&>(), key, parent);
    if (value.is_array()) {
      for (Json& one : value) in_json(one, key, parent);
    }
    if (!value.is_object()) return;
    const bool is_by_class = parent == "images" || key == "colours" || key == "values";
    Json renamed = Json::object();
    for (auto& [name, one] : value.items()) {
      in_json(one, name, key);
      renamed[is_by_class && name == from_ ? to_ : name] = std::move(one);
    }
    value = std::move(renamed);
  }

 private:
  void in_text(std::string& text, const std::string& key, const std::string& parent) const {
    const bool is_class = std::ranges::contains(kHoldClasses, key) || parent == "corrections" ||
                          (key == "name" && parent == "classes");
    if (is_class && text == from_) text = to_;
    if (key == "report" && text.ends_with(":" + from_))  // of a study, as in "share:pore"
      text.replace(text.size() - from_.size(), from_.size(), to_);
  }

  void in_file(const fs::path& file) const {
    const Json before = read_json(file);
    Json record = before;
    in_json(record);
    if (record != before) write_json(file, record);
  }

  // Those of a slide are too large to be parsed as a whole.
  void in_outlines(const fs::path& file) const {
    const std::string start = R"("classification":{"name":)";
    std::string text = read_file(file);
    for (const auto& [before, after] :
         {std::pair{start + json_text(from_), start + json_text(to_)},
          {json_text("p_" + from_) + ":", json_text("p_" + to_) + ":"}})
      text = text | std::views::split(before) | std::views::join_with(after) |
             std::ranges::to<std::string>();
    write_file_atomic(file, text);
  }

  std::string title_of(const std::string& title) const {
    for (const char* prefix : kPrefixesOfClass) {
      if (title == prefix + from_) return prefix + to_;
    }
    return title;
  }

  void in_table(const fs::path& file, bool also_titles = true) const {
    const auto before = rows_in(file).get<std::vector<std::vector<std::string>>>();
    std::string text;
    bool has_changed = false;
    for (std::vector<std::string> row : before) {
      for (std::size_t i = 0; i < std::min(row.size(), before[0].size()); ++i) {
        const std::string cell(plain_cell(row[i]));
        const bool is_meant = cell == from_ && std::ranges::contains(kHoldClasses, before[0][i]);
        row[i] = text.empty() ? (also_titles ? title_of(cell) : cell) : is_meant ? to_ : cell;
        has_changed = has_changed || row[i] != cell;
      }
      text += trainer::csv_line(row);
    }
    if (has_changed) write_file_atomic(file, text);
  }

  const std::string from_, to_;
};

// Reviews hold for all classifiers of images, so those that have learned from folders count too.
bool has_learned(const std::string& own, const Json& made) {
  const Json& unit = made["unit"];
  return made["settings"]["own"] == own ||
         (own == kOwnImages && (unit == "image" || unit == "group"));
}

// A study joins only results that name the same digest of the weights, so these get the new one.
void rename_in_weights(const Project& project, int model, const Renaming& renaming) {
  const fs::path file = project.work() / model_folder(project, model) / kModelFile;
  const std::string bytes = with_other_card(file, [&](Json& card) { renaming.in_json(card); });
  const std::string digest = xxh3_128_hex(bytes);
  for (const Json& result : list_results(project, "classify")) {
    const fs::path record = project.work() / result_folder(project, result["number"].get<int>()) /
                            kKeptForStudies / "result.json";
    if (result["model"] != model || !fs::exists(record)) continue;
    Json kept = read_json(record);
    kept["model"] = digest;
    write_json(record, kept);
  }
  const fs::file_time_type trained = fs::last_write_time(file);
  write_file_atomic(file, bytes);
  fs::last_write_time(file, trained);  // a withdrawal compares it with the arrival of images
}

void rename_in_result(Project& project, int number, const Renaming& renaming, bool merges) {
  for (const Json& study : list_studies(project)) {
    if (!std::ranges::contains(study.value("ever", Json::array()), Json(number))) continue;
    const fs::path folder = project.work() / folder_of_task({"study", study["number"].get<int>()});
    fs::remove(folder / kDone);  // it must be evaluated again, and keeps its points
    if (!merges) renaming.in_folder(folder);
  }
  const fs::path folder = project.work() / result_folder(project, number);
  merges ? renaming.in_predictions(folder) : renaming.in_folder(folder);
}

}  // namespace

void rename_in_outputs(Project& project, const std::string& own, const std::string& from,
                       const std::string& to) {
  const Renaming renaming(from, to);
  std::vector<Json> of_other_labels;  // such as masks, or those of a colleague
  for (const Json& made : list_models(project)) {
    const int number = made["number"];
    const fs::path folder = project.work() / model_folder(project, number);
    if (made.contains("file") || !has_learned(own, made)) {
      of_other_labels.emplace_back(number);
    } else if (renaming.applies_to(facts_of_model(folder).at("classes"))) {
      rename_in_weights(project, number, renaming);
      for (const Json& test : list_results(project, "test")) {
        if (test["model"] == number)
          renaming.in_folder(project.work() / folder_of_task({"test", test["number"].get<int>()}));
      }
      renaming.in_folder(folder);
    }
  }
  for (const Json& result : list_results(project, "classify")) {
    const int number = result["number"];
    const Json found = read_json(project.work() / result_folder(project, number) / "classes.json");
    const bool is_of_pixels = found.contains(Json::json_pointer("/images/0/pixels"));
    if (!std::ranges::contains(of_other_labels, result["model"]) &&
        is_of_pixels == (own == kOwnPixels) &&
        std::ranges::contains(found.at("classes"), Json(from)))
      rename_in_result(project, number, renaming, !renaming.applies_to(found["classes"]));
  }
}

}  // namespace frag::workbench
