// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/labels/all_folders.h"

#include <algorithm>
#include <map>

#include "libfrag/base/text.h"
#include "libfrag/labels/tables/folder_tables.h"
#include "server/workbench/labels/corrections.h"
#include "server/workbench/project/listing.h"
#include "server/workbench/project/surveyed.h"

namespace frag::workbench {
namespace {

// For paths that begin with `depth` more folders. Those of label_choices.js keep their form.
std::string deeper_expression(const std::string& expression, std::int64_t depth) {
  const std::string levels = "^(?:[^/]+/){";
  if (expression.starts_with("(?:^|/)") || expression.starts_with("(.*?)")) return expression;
  if (expression.starts_with(levels)) {
    const std::size_t end = expression.find('}');
    if (const auto level = parse_integer(expression.substr(levels.size(), end - levels.size())))
      return levels + std::to_string(*level + depth) + expression.substr(end);
  }
  return levels + std::to_string(depth) + "}" +
         (expression.starts_with('^') ? "(?:" + expression.substr(1) : ".*?(?:" + expression) + ")";
}

std::string deeper_pattern(const std::string& pattern, std::int64_t depth) {
  constexpr std::string_view kDir = "{dir}";
  const std::string top = join(std::vector<std::string>(depth, "[^/]+"), "/");
  std::vector<std::string> parts = patterns_in(pattern);
  for (std::string& part : parts) {
    if (part.starts_with("{dir")) continue;
    if (const std::size_t at = part.find(kDir); at != std::string::npos)
      part.replace(at, kDir.size(), "{dir:^" + top + "=.}");
    if (!part.starts_with('/')) part.insert(0, "{dir:^(" + top + ").*=\\1}/");
  }
  return join(parts, "|");
}

// Adds the table of each other folder: its namesake, or the only one with the column of classes.
std::string with_other_tables(const LabelRule& rule, const std::string& folder,
                              const Json& tables) {
  const auto top_of = [](const std::string& name) { return name.substr(0, name.find('/') + 1); };
  const auto rest_of = [](const std::string& name) { return name.substr(name.find('/') + 1); };
  const bool is_in_each = rule.file.starts_with(kInEachFolder);
  std::vector<std::string> files = split_text(rule.file, '|');
  for (std::string& file : files) file = is_in_each ? file : below_root(folder, file);
  const std::string usual = rest_of(files.front());
  const auto is_usual = [&](const std::string& name) { return name.ends_with("/" + usual); };
  const Json title = rule.columns.contains("class") ? rule.columns.at("class") : "class";
  std::map<std::string, std::vector<std::string>> others;
  for (const Json& table : tables) {
    const auto name = table.at("name").get<std::string>();
    if (!names_several_tables(name) &&
        (is_usual(name) || std::ranges::count(table.at("columns"), title) > 0))
      others[top_of(name)].push_back(name);
  }
  for (const std::string& file : files) others.erase(top_of(file));
  if (is_in_each) files.clear();
  for (const auto& [top, names] : others) {
    for (const std::string& name : names) {
      if (names.size() == 1 || is_usual(name)) files.push_back(name);
    }
  }
  return std::ranges::all_of(files, is_usual) ? kInEachFolder + usual : join(files, "|");
}

Json labels_for_all(const Project& project, const std::string& folder, std::int64_t depth,
                    const Json& labels) {
  Settings of_root;
  of_root.keys["labels"] = labels;
  LabelRule rule = of_root.recipe().labels;
  if (!rule.table.empty() && depth > 0)
    throw Error(Errc::usage, rule.table + " describes only " + folder +
                                 "; choose the whole project, and make a table for that");
  if (rule.from == LabelsFrom::csv && rule.table.empty())
    rule.file = with_other_tables(rule, folder, list_images(project.root(), {}).at("tables"));
  if (depth == 0) return to_json(rule);
  if (rule.from == LabelsFrom::folder && rule.expression.empty()) {
    rule.from = LabelsFrom::path;
    rule.expression = "^(?:[^/]+/){0}(?P<class>[^/]+)/";
  }
  if (!rule.expression.empty()) rule.expression = deeper_expression(rule.expression, depth);
  for (std::string* pattern : {&rule.mask, &rule.annotations, &rule.region}) {
    if (!pattern->empty()) *pattern = deeper_pattern(*pattern, depth);
  }
  return to_json(rule);
}

}  // namespace

void learn_from_all_folders(Project& project) {
  const auto lock = project.lock();
  const Settings before = project.settings();
  const std::filesystem::path images = below(project.root(), before.folder);
  const std::int64_t depth = before.folder == "." ? 0 : std::ranges::count(before.folder, '/') + 1;
  const Surveyed surveyed(images, before);
  Settings after = before;
  after.folder = ".";
  if (before.own.empty() && surveyed.survey.problem.empty() &&
      (before.keys.contains("labels") ||
       !list_images(images, surveyed.settings).at("images").empty()))
    after.keys["labels"] =
        labels_for_all(project, before.folder, depth, to_json(surveyed.settings.recipe().labels));
  if (before.replaced.is_object())
    after.replaced = labels_for_all(project, before.folder, depth, before.replaced);
  for (const char* key : {"group", "exclude"}) {
    if (const auto text = json_get_or(before.keys, key, std::string(), "recipe");
        depth > 0 && !text.empty())
      after.keys[key] = deeper_expression(text, depth);
  }
  after.recipe().validate();
  project.save(after);
  CorrectionTable(project, before).pass_to(after);
}

}  // namespace frag::workbench
