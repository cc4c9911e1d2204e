// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/settings.h"

#include <re2/re2.h>

#include <utility>

#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "libfrag/ingest/read/early_split.h"
#include "libfrag/ingest/survey/folder_survey.h"

namespace frag::workbench {

bool is_background(const std::string& name) {
  return without_case(name) == "background";
}

// Errors lose their line numbers, which refer to a file that the user has never seen.
Recipe Settings::recipe() const try {
  return parse_recipe(keys_to_toml(keys), "recipe");
} catch (const Error& error) {
  std::string text = error.what();
  RE2::Replace(&text, R"(^recipe(:\d+)*: )", "");
  throw Error(error.code(), text);
}

Json Settings::keys_to_learn() const {
  Json all = keys;
  if (paints_objects() && !all.contains("range") && !all.contains("bits"))
    all.emplace("contrast", "limited");
  return all;
}

Settings Settings::with_own(const char* kind) const {
  Settings changed = *this;
  changed.own = kind;
  if (keys.contains("labels")) changed.replaced = keys["labels"];
  changed.keys.erase("labels");
  return changed;
}

Settings Settings::without_own() const {
  Settings changed = *this;
  changed.own.clear();
  if (!replaced.is_null()) changed.keys["labels"] = std::exchange(changed.replaced, {});
  return changed;
}

SourceScan Settings::scan(const std::filesystem::path& images, bool other_columns) const {
  if (!own.empty()) {
    SourceScan scan;
    std::vector<std::string> notes;
    for (std::string& name :
         unlabelled_images(images, AskedRecipe::of_toml(keys_to_toml(keys)), notes)) {
      LabelledFile& entry = scan.files.emplace_back();
      entry.path = images / name;
      entry.name = std::move(name);
    }
    scan.notes.assign(notes.begin(), notes.end());
    return scan;
  }
  Recipe of_auto = recipe();
  if (!keys.contains("split")) of_auto.split = "train";
  return scan_for_split(images, of_auto, nullptr, other_columns);
}

LabelledFile Settings::row_of(const std::filesystem::path& images, const std::string& name) const {
  const LabelRule rule = recipe().labels;
  if (!rule.table.empty()) {
    for (LabelledFile& entry : scan(images).files) {
      if (entry.name == name) return std::move(entry);
    }
    throw Error(Errc::not_found, rule.table + " gives " + name + " no labels");
  }
  const std::string pattern = labels_text(rule), found = existing_sidecar(images, pattern, name);
  LabelledFile entry;
  entry.labels = images / (found.empty() ? sidecar_names(pattern, name).front() : found);
  entry.class_masks = class_masks_of(images, pattern, name);
  return entry;
}

Settings settings_of(const Json& json, const std::string& what) {
  const Settings usual;
  Settings settings{.folder = json_get_or(json, "folder", usual.folder, what),
                    .keys = json_get_or(json, "recipe", usual.keys, what),
                    .ignored = json_get_or(json, "ignored", usual.ignored, what),
                    .minutes = json_get_or(json, "minutes", usual.minutes, what),
                    .encoder = json_get_or(json, "encoder", usual.encoder, what),
                    .from_scratch = json_get_or(json, "from_scratch", usual.from_scratch, what),
                    .own = json_get_or(json, "own", usual.own, what),
                    .replaced = json.is_object() ? json.value("replaced", Json()) : Json(),
                    .per = json_get_or(json, "per", usual.per, what),
                    .knows_specimens = json_get_or(json, "knows_specimens", false, what),
                    .network = json_get_or(json, "network", usual.network, what),
                    .least_area = json_get_or(json, "least_area", usual.least_area, what),
                    .positive = json.is_object() ? json.value("positive", Json()) : Json()};
  const auto refuse = [&what](const char* problem) {
    throw Error(Errc::bad_input, what + ": " + problem);
  };
  if (!json.is_object() || !settings.keys.is_object() ||
      !settings.keys.value("labels", usual.keys).is_object())
    refuse("the settings, their recipe and its labels must be objects");
  if (settings.minutes < 0.01 || settings.minutes > 100'000) refuse("give 0.01 to 100,000 minutes");
  if (!settings.own.empty() && settings.own != kOwnImages && settings.own != kOwnPixels)
    refuse("own must be empty, images or pixels");
  if (!settings.per.empty() && settings.per != "group" && settings.per != "pixel" &&
      settings.per != "object")
    refuse("per must be empty, group, pixel or object");
  if (settings.least_area < 0 || settings.least_area > 1'000'000'000)
    refuse("give a least area of 1 to 1,000,000,000 pixels");
  if (!settings.positive.is_null()) {
    json_get<std::string>(settings.positive, "column", what);
    json_get<double>(settings.positive, "above", what);
  }
  // Without the key, the commands take all that a file has.
  if (settings.keys.value("channels", Json()) == "all") settings.keys.erase("channels");
  if (settings.keys.contains("labels")) settings.own.clear();
  settings.recipe().validate();
  return settings;
}

Json to_json(const Settings& settings) {
  return {{"folder", settings.folder},    {"recipe", settings.keys},
          {"ignored", settings.ignored},  {"minutes", settings.minutes},
          {"encoder", settings.encoder},  {"from_scratch", settings.from_scratch},
          {"own", settings.own},          {"replaced", settings.replaced},
          {"per", settings.per},          {"knows_specimens", settings.knows_specimens},
          {"network", settings.network},  {"least_area", settings.least_area},
          {"positive", settings.positive}};
}

}  // namespace frag::workbench
