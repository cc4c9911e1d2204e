// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/labels/label_sheet.h"

#include <algorithm>
#include <set>

#include "libfrag/base/file.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "libfrag/ingest/read/channel_files.h"
#include "libfrag/labels/image_table.h"
#include "libfrag/labels/tables/table_cells.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/labels/strokes.h"
#include "server/workbench/project/class_table.h"
#include "server/workbench/project/listing.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// Returns whether any applies.
bool apply_corrections(const Corrections& corrections, const std::string& folder,
                       SourceScan& scan) {
  bool has_changed = false;
  for (LabelledFile& entry : scan.files) {
    const auto found = corrections.find(below_root(folder, entry_name(entry)));
    if (found == corrections.end() || found->second == entry.class_name) continue;
    entry.class_name = found->second.empty() ? kLeftOutByUser : found->second;
    has_changed = true;
  }
  return has_changed;
}

Json labels_of_strokes(Project& project, const Settings& settings) {
  const std::string& folder = settings.folder;
  std::vector<std::string> notes;
  const std::vector<std::string> images = follow_strokes(project, folder, notes);
  require_masks_of_whole_pages(project, images);
  const std::set<std::uint8_t> painted = painted_values(project, images);
  std::map<std::string, std::uint8_t> values = ClassTable(project).values();
  std::erase_if(values, [&](const auto& one) { return !painted.contains(one.second); });
  if (values.size() < 2)
    throw Error(Errc::bad_input,
                "a classifier needs strokes of two classes or more; draw them under Paint");
  if (settings.paints_objects() &&
      std::ranges::none_of(values, [](const auto& one) { return is_background(one.first); }))
    throw Error(Errc::bad_input,
                "objects are found against a class that is named background; paint some of it");
  return {{"from", "mask"}, {"mask", pattern_of_strokes(project, folder)}, {"values", values}};
}

// Of the images that are learned, or that a person has left out.
void write_history(const fs::path& file, const LabelHistory& all, const SourceScan& scan,
                   const std::set<std::string>& classes) {
  LabelHistory history;
  for (const LabelledFile& entry : scan.files) {
    const auto found = all.find(entry_name(entry));
    if (found == all.end()) continue;
    PastLabel label = found->second;
    if (!classes.contains(label.class_name)) label.class_name.clear();  // that leaves it out too
    if (!label.class_name.empty() || classes.contains(label.first)) history[found->first] = label;
  }
  if (!history.empty()) write_label_history(file, history);
}

}  // namespace

TrainingInput input_for_training(Project& project, const Settings& settings, CorrectionTable& table,
                                 bool was_seen) {
  const Recipe recipe = settings.recipe();
  Json keys = settings.keys_to_learn();
  const fs::path sheet = project.work() / kLabelSheet;
  fs::remove(sheet);
  fs::remove(project.work() / kLabelHistory);
  if (settings.own == kOwnPixels) {
    keys["labels"] = labels_of_strokes(project, settings);
    if (measured_images(project, settings.folder).empty()) return {keys};
    join_measured_images(project, settings.folder, project.work() / kJoinedImages);
    keys["labels"]["mask"] = pattern_of_joined_strokes();
    return {keys, true};
  }
  if (recipe.labels.within_sources() || recipe.labels.from == LabelsFrom::set) return {keys};
  SourceScan scan = settings.scan(below(project.root(), settings.folder), true);
  Corrections seen;
  for (const LabelledFile& entry : std::span(scan.files).first(was_seen ? scan.files.size() : 0))
    seen[below_root(settings.folder, entry_name(entry))] = entry.class_name;
  bool is_corrected = apply_corrections(table.classes(), settings.folder, scan);
  LabelHistory history;
  const fs::path images = apply_reviews(project, settings, scan, history);
  is_corrected = is_corrected || !history.empty();
  const SourceScan with_unlabelled = scan;
  std::erase_if(scan.files, [](const LabelledFile& entry) { return entry.class_name.empty(); });
  std::set<std::string> classes;
  for (const LabelledFile& entry : scan.files) classes.insert(entry.class_name);
  const std::size_t all = classes.size();
  for (const std::string& name : settings.ignored) classes.erase(name);
  classes.erase(kLeftOutByUser);
  if (classes.size() < 2)
    throw Error(Errc::bad_input, std::string("a classifier needs two classes or more; ") +
                                     (settings.own.empty() ? "choose them under Images"
                                                           : "label images under Labels"));
  table.note_first(seen);
  history.merge(table.history());
  write_history(project.work() / kLabelHistory, history, with_unlabelled, classes);
  // In the user's table, a listed class NA would also take the cells that mean no class.
  const bool needs_sheet =
      is_corrected || (classes.size() < all && recipe.labels.from == LabelsFrom::csv &&
                       std::ranges::any_of(classes, is_missing_value));
  if (needs_sheet) {
    scan.left_out.clear();
    scan.passed.clear();
    write_file_atomic(sheet, csv_of_table(cells_of_table(scan, images, {})));
    keys["labels"] = {
        {"from", "csv"},
        {recipe.labels.table.empty() ? "file" : "table", fs::relative(sheet, images).string()}};
  }
  if (is_corrected || classes.size() < all) keys["labels"]["classes"] = classes;
  return {keys, images == project.work() / kJoinedImages};
}

}  // namespace frag::workbench
