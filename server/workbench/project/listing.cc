// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/listing.h"

#include <algorithm>
#include <map>
#include <optional>

#include "libfrag/base/file.h"
#include "libfrag/base/notice.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/ingest/read/channel_files.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/labels/tables/folder_tables.h"
#include "libfrag/labels/tables/table_shapes.h"
#include "server/workbench/project/fields.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// None if it is not a table, is too large, or cannot be opened.
std::vector<std::string> titles_in(const fs::path& table) {
  constexpr std::uint64_t kMostBytes = std::uint64_t{64} << 20;
  try {
    return titles_of_table(read_file(table, kMostBytes));
  } catch (const Error&) {
    return {};
  }
}

// Namesakes in several folders are also listed as one table, and so are the `chosen` ones.
Json tables_among(const fs::path& images, std::vector<std::string> files,
                  const std::string& chosen) {
  constexpr std::size_t kMostTables = 20;
  std::erase_if(files, [](const std::string& name) { return !is_table_name(name); });
  std::ranges::stable_sort(files, {},
                           [](const std::string& name) { return std::ranges::count(name, '/'); });
  files.resize(std::min(files.size(), kMostTables));
  Json tables = Json::array();
  std::map<std::string, int> namesakes;
  for (const std::string& name : files) {
    const std::vector<std::string> titles = titles_in(images / name);
    if (titles.size() < 2) continue;
    const auto add = [&](const std::string& as) {
      tables.push_back({{"name", as}, {"columns", titles}});
    };
    add(name);
    if (chosen.starts_with(name + "|")) add(chosen);
    if (const std::size_t slash = name.find('/'); slash != std::string::npos) {
      const std::string all = kInEachFolder + name.substr(slash + 1);
      if (++namesakes[all] == (all == chosen ? 1 : 2)) add(all);
    }
  }
  return tables;
}

// nullopt if the rule finds none.
std::optional<std::string> group_of_entry(const LabelledFile& entry, const GroupRule& rule) {
  try {
    return entry.group || !rule.is_given() ? entry.group.value_or("") : rule.group_of(entry.name);
  } catch (const Error&) {
    return std::nullopt;
  }
}

Json row_of(const LabelledFile& entry, const GroupRule& groups) {
  const std::optional<std::string> group = group_of_entry(entry, groups);
  Json row = {{"name", entry_name(entry)},
              {"class", entry.class_name},
              {"group", group ? Json(*group) : Json(nullptr)}};
  if (entry.page || entry.box) row["file"] = entry.name;
  if (entry.page) row["page"] = *entry.page;
  if (const auto& box = entry.box) row["box"] = {box->x, box->y, box->width, box->height};
  return row;
}

Json sorted_into_classes(const fs::path& images, const Settings& settings) {
  const SourceScan scan = settings.scan(images);
  const GroupRule groups(settings.recipe().group);
  Json rows = Json::array(), left_out = Json::array();
  for (const LabelledFile& entry : scan.files) rows.push_back(row_of(entry, groups));
  for (const LeftOut& one : scan.left_out)
    left_out.push_back({{"name", one.name}, {"reason", one.why.text()}});
  for (const PassedOver& one : scan.passed) {
    if (one.unexpected) left_out.push_back({{"name", one.name}, {"reason", one.text}});
  }
  Json list{{"images", std::move(rows)}, {"left_out", std::move(left_out)}, {"problem", ""}};
  list.update(notes_json(scan.notes));
  return list;
}

Json without_classes(const std::vector<std::string>& files, const std::string& problem) {
  Json left_out = Json::array();
  for (const std::string& name : files) {
    if (looks_like_image(name))
      left_out.push_back({{"name", printable(name)}, {"reason", "it has no class yet"}});
  }
  return {{"images", Json::array()},
          {"left_out", std::move(left_out)},
          {"notes", Json::array()},
          {"problem", problem}};
}

// Without labels, no scan says that a file is a further channel, or that its field is incomplete.
void explain_fields(const std::vector<std::string>& images, const std::vector<std::string>& marks,
                    Json& left_out) {
  std::map<std::string, std::string> reasons;
  for (const Json& one : left_out) reasons[one["name"]] = one["reason"];
  const ChannelFields found = find_channel_fields(images, marks);
  for (const std::string& name : found.unmarked) reasons[name] = kUnmarked;
  for (const ChannelField& field : found.fields) {
    for (const std::string& name : field.files) {
      if (!field.problem.empty()) reasons[name] = field.problem;
      if (field.problem.empty() && name != field.files.front()) reasons.erase(name);
    }
  }
  left_out.clear();
  for (const auto& [name, reason] : reasons)
    left_out.push_back({{"name", name}, {"reason", reason}});
}

}  // namespace

std::string entry_name(const LabelledFile& entry) {
  std::string name = entry.name;
  if (entry.page) name += "#" + std::to_string(*entry.page);
  if (const auto& box = entry.box) {
    name += "#" + join({std::to_string(box->x), std::to_string(box->y), std::to_string(box->width),
                        std::to_string(box->height)},
                       ",");
  }
  return name;
}

Json list_images(const fs::path& images, const Settings& settings) {
  FolderWalk walk;
  Json list;
  try {
    walk = walk_folder(images);
    list = sorted_into_classes(images, settings);
  } catch (const Error& error) {
    list = without_classes(walk.files, error.what());
  }
  std::erase_if(walk.files, [](const std::string& name) { return !is_utf8(name); });
  list["tables"] = tables_among(images, walk.files, settings.recipe().labels.file);
  list["files"] = walk.files;
  const Recipe recipe = settings.recipe();
  const std::vector<std::string> names = images_among(images, walk.files, recipe.exclude);
  list["join"] = settings.keys.contains("channel_files") ? Json() : propose_channel_files(names);
  if (!recipe.channel_files.empty() && (!settings.own.empty() || list["problem"] != ""))
    explain_fields(names, recipe.channel_files, list["left_out"]);
  return list;
}

}  // namespace frag::workbench
