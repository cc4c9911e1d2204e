// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/earlier_projects.h"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/recode.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/labels/tables/table_file.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kConverted = "/converted tables/";

// Writes nothing and returns false if `from` needs no conversion. A table that cannot be read
// stays as it is, and its reader will say why.
bool convert_table(const fs::path& from, const fs::path& to) try {
  if (!fs::is_regular_file(from)) return false;
  const std::string bytes = read_file(from, kMaxTableBytes), text = table_as_read_earlier(bytes);
  if (text == bytes) return false;
  make_folders(to.parent_path());
  write_file_atomic(to, text);
  return true;
} catch (const Error&) {
  return false;
}

// Converts the tables in `folder` whose names pass `is_meant`, and follows no link to a folder.
void convert_own_tables(const fs::path& folder, const auto& is_meant) {
  std::error_code unlisted;
  for (const fs::path& file :
       std::vector<fs::path>(fs::recursive_directory_iterator(
                                 folder, fs::directory_options::skip_permission_denied, unlisted),
                             {})) {
    if (is_table_name(file.string()) && is_meant(file.filename().string()))
      convert_table(file, file);
  }
}

// Lets `name` stand for a converted copy of the user's table, for as long as that needs one.
void follow_users_table(const Project& project, const Settings& settings, Json& name) {
  const std::string own = own_name_of_table(name);
  const fs::path table = below(project.root(), settings.folder) / own;
  const std::string copy = project.work().string().append(kConverted) + own;
  const bool needs_copy =
      fs::path(own).is_relative() && !own.contains("..") && convert_table(table, copy);
  name = needs_copy ? copy : own;
  if (!needs_copy) return;
  tell_note(table.string() +
            " is not UTF-8, so the project reads a copy that is converted whenever it opens; save "
            "it as \"CSV UTF-8\" to end that");
}

// Earlier releases named settings as options in all texts, also in those for the page.
void name_controls(Json& texts) {
  static const RE2 kOption(
      "(?s)(|.*?[ (])(?:frag(?:train)? [a-z]+ )?--([a-z][a-z-]*)(?: [A-Z]{3,}\\b)?");
  if (texts.is_structured()) std::ranges::for_each(texts, name_controls);
  if (!texts.is_string()) return;
  re2::StringPiece rest(texts.get_ref<const std::string&>());
  std::string text;
  for (std::string before, key; RE2::Consume(&rest, kOption, &before, &key);)
    text += before + spelled(key);
  texts = text.append(rest.data(), rest.size());
}

void name_controls_in(Json& record) {
  for (const char* key : {"verdict", "notes", "warnings", "notices"}) {
    if (record.contains(key)) name_controls(record[key]);
  }
}

// A study of 0.6.0 has no titles, decimals and captions, and up to 0.7.0 none says which plot shows
// which measurement.
void complete_study(Json& study) {
  const std::map<std::string, std::string> units{{"um", "\u00b5m"},
                                                 {"px", "px"},
                                                 {"per_mm2", "per mm\u00b2"},
                                                 {"per_megapixel", "per megapixel"}};
  Json& captions = study.emplace("captions", Json::array()).first.value();
  for (Json& one : study.at("measures")) {
    const std::string key = one["measure"], unit = one["unit"];
    one.emplace("title", one["name"].get<std::string>() + (key.ends_with("share") ? " (%)"
                                                           : units.contains(unit)
                                                               ? " (" + units.at(unit) + ")"
                                                               : ""));
    one.emplace("decimals", 2);
    std::string file = "plot-" + key + ".svg";
    std::ranges::replace(file, ' ', '_');
    if (!std::ranges::contains(study.at("files"), Json(file))) continue;
    const auto own =
        std::ranges::find(captions, Json(file), [](const Json& it) { return it["file"]; });
    (own == captions.end() ? captions.emplace_back(Json{{"file", file}}) : *own)["measure"] = key;
  }
}

}  // namespace

std::string table_as_read_earlier(std::string bytes) {
  using std::string_view_literals::operator""sv;
  if (bytes.size() < 4 || bytes.starts_with("PK\x03\x04")) return bytes;
  const bool has_mark = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
  const char* encoding = bytes.starts_with("\xff\xfe\0\0"sv) || bytes.starts_with("\0\0\xfe\xff"sv)
                             ? "UTF-32"
                         : has_mark      ? "UTF-16"
                         : bytes[1] == 0 ? "UTF-16LE"
                         : bytes[0] == 0 ? "UTF-16BE"
                                         : "Windows-1252";
  // Lines in UTF-8 among others would be garbled, so such a table was refused.
  const auto is_of_utf8 = [](const std::string& line) { return !is_ascii(line) && is_utf8(line); };
  if (encoding == "Windows-1252"sv &&
      (is_utf8(bytes) || std::ranges::any_of(split_text(bytes, '\n'), is_of_utf8)))
    return bytes;
  Recoded recoded = recode_to_utf8(bytes, encoding);
  return recoded.is_whole ? std::move(recoded.text) : std::move(bytes);
}

std::string own_name_of_table(const std::string& name) {
  const std::size_t at = name.starts_with('/') ? name.rfind(kConverted) : std::string::npos;
  return at == std::string::npos ? name : name.substr(at + kConverted.size());
}

void convert_earlier_tables(Project& project) try {
  const fs::path file = project.work() / kSettingsFile;
  if (!fs::exists(file)) return;
  const bool is_earlier = !read_json(file).contains(kFormatKey);
  const Settings before = project.settings();
  Settings settings = before;
  const std::string named = json_text({settings.keys.value("labels", Json()), settings.replaced});
  if (is_earlier)
    convert_own_tables(project.work() / kUploads,
                       [](const std::string& name) { return !name.ends_with(".txt"); });
  if (project.is_shared()) {  // its members have uploaded all of its files
    if (is_earlier)
      convert_own_tables(project.root(),
                         [&](const std::string& name) { return named.contains(name); });
    return;
  }
  for (Json* labels : {settings.keys.contains("labels") ? &settings.keys["labels"] : nullptr,
                       &settings.replaced}) {
    for (const char* key : {"file", "table"}) {
      if (labels == nullptr || !labels->contains(key) || !(*labels)[key].is_string()) continue;
      Json& name = (*labels)[key];
      if (is_earlier || name != own_name_of_table(name))
        follow_users_table(project, settings, name);
    }
  }
  if (to_json(settings) != to_json(before)) project.save(settings);
} catch (const std::exception& error) {
  tell_note(std::string("the tables of this project were not converted to UTF-8: ") + error.what());
}

std::string result_for_page(const std::string& json) {
  Json record = parse_json(json, "a result");
  if (record.contains("measures") && !record.contains("leading")) complete_study(record);
  name_controls_in(record);
  return json_text(record);
}

Json record_for_page(Json record) {
  constexpr std::pair<const char*, const char*> kKindsOfTexts[] = {
      {"no_labels", "its label file does not exist"},
      {"other_class", "is not among labels.classes"},
      {"mixed_scales", "differ in pixel size"},
      {"copies_in_two_classes", "the same image is in two"}};
  name_controls_in(record);
  if (record.contains(Json::json_pointer("/notices/0/in"))) return record;
  Json notices = Json::array();
  for (const char* list : {"notes", "warnings", "skipped"}) {
    for (std::size_t index = 0; const Json& one : record.value(list, Json::array())) {
      const std::string text = one.is_string() ? one.get<std::string>() : one.value("reason", "");
      for (const auto& [kind, words] : kKindsOfTexts) {
        if (text.contains(words))
          notices.push_back({{"kind", kind}, {"in", list}, {"index", index}});
      }
      ++index;
    }
  }
  for (Json& notice : notices) {
    if (notice["kind"] == "mixed_scales")
      notice["settings"] = Json::array({Json{{"option", "micrometres-per-pixel"}}});
  }
  record["notices"] = std::move(notices);
  return record;
}

}  // namespace frag::workbench
