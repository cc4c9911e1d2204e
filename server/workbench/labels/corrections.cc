// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/labels/corrections.h"

#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/tables/table_shapes.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/project/earlier_projects.h"

namespace frag::workbench {
namespace {

using Row = NamedRows::Row;

constexpr std::string_view kInFolder = " in ", kOfColumn = ": ";

std::string column_of_classes(const LabelRule& rule) {
  return rule.columns.contains("class") ? std::string(kOfColumn) + rule.columns.at("class") : "";
}

std::string origin_of_classes(const LabelRule& rule, const std::string& folder) {
  std::string origin = rule.from == LabelsFrom::path ? rule.expression : name_of(rule.from);
  if (rule.from == LabelsFrom::csv)
    origin = own_name_of_table(labels_text(rule)) + column_of_classes(rule);
  return folder == "." ? origin : origin + std::string(kInFolder) + folder;
}

}  // namespace

std::string checked_class(const std::string& name) {
  std::string normal = normal_form(trimmed(name));
  const std::string problem = normal == kLeftOutByUser ? "is reserved" : class_name_problem(normal);
  if (problem.empty()) return normal;
  throw Error(Errc::bad_input, "the class " + in_quotes(normal) + " " + problem);
}

LabelHistory labels_to_sort(Project& project) {
  const Settings settings = project.settings();
  CorrectionTable sorted(project, settings.with_own(kOwnImages));
  sorted.follow();
  LabelHistory labels = sorted.history();
  if (!settings.own.empty()) return labels;
  for (const auto& [name, label] : CorrectionTable(project, settings).history()) {
    if (label.class_name.empty()) labels[name] = {"", "", kChosenImage};
  }
  return labels;
}

CorrectionTable::CorrectionTable(Project& project, const Settings& settings)
    : project_(project),
      lock_(project.lock()),
      folder_(settings.folder),
      rule_(settings.recipe().labels),
      is_sorted_(settings.own == kOwnImages),
      origin_(is_sorted_ ? "" : origin_of_classes(rule_, folder_)),
      file_(project.work() / (is_sorted_ ? "sorted.csv" : "corrections.csv")),
      table_(file_, {"path", "class"},
             project.with_author({is_sorted_ ? "how" : "labels", "first", "content", "was"})) {}

bool CorrectionTable::holds(const Row& row) const {
  return is_sorted_ || table_.cell(row, "labels").empty() || table_.cell(row, "labels") == origin_;
}

std::vector<Row*> CorrectionTable::own_rows() {
  std::vector<Row*> rows;
  for (Row& row : table_.rows) {
    if (holds(row)) rows.push_back(&row);
  }
  return rows;
}

void CorrectionTable::store() {
  project_.claim();
  table_.write(file_);
}

Corrections CorrectionTable::classes() const {
  Corrections found;
  for (const Row& row : table_.rows) {
    if (holds(row)) found[table_.cell(row, "path")] = table_.cell(row, "class");
  }
  found.erase("");
  return found;
}

std::map<std::string, std::string> CorrectionTable::authors() const {
  std::map<std::string, std::string> found;
  for (const Row& row : table_.rows) {
    if (project_.is_shared() && holds(row))
      found[table_.cell(row, "path")] = table_.cell(row, kAuthor);
  }
  return found;
}

LabelHistory CorrectionTable::history() const {
  const std::string start = below_root(folder_, "");
  LabelHistory history;
  for (const Row& row : table_.rows) {
    const std::string &path = table_.cell(row, "path"), &first = table_.cell(row, "first");
    if (!holds(row) || path.empty() || !path.starts_with(start)) continue;
    history[path.substr(start.size())] = {table_.cell(row, "class"),
                                          first == kLeftOutByUser ? "" : first,
                                          is_sorted_ ? table_.cell(row, "how") : ""};
  }
  return history;
}

std::vector<std::string> CorrectionTable::notes() const {
  std::map<std::string, std::uint64_t> others;
  std::vector<std::string> replaced, notes;
  for (const Row& row : table_.rows) {
    if (!holds(row)) {
      ++others[table_.cell(row, "labels")];
    } else if (table_.cell(row, "path").empty()) {
      replaced.push_back(table_.cell(row, "was"));
    }
  }
  notes.reserve(others.size() + 1);
  for (const auto& [origin, count] : others)
    notes.push_back("not applied: " + count_of(count, "correction") + " of the classes in " +
                    in_quotes(origin));
  if (!replaced.empty()) {
    notes.push_back("not applied: " + count_of(replaced.size(), "label") +
                    " whose file now has another content, such as " + replaced.front() +
                    ". If it is the same image, open " + file_.filename().string() +
                    ", copy the cell was to path, and empty the cell content");
  }
  return notes;
}

// Whether `other` is this origin, but with a table or folder that no longer exists.
bool CorrectionTable::is_renamed_origin(const std::string& other) const {
  std::string rule = other;
  std::filesystem::path place = project_.root();
  if (const std::size_t at = other.rfind(kInFolder); at != std::string::npos && folder_ != ".") {
    rule.resize(at);
    place /= other.substr(at + kInFolder.size());
  }
  if (rule_.from != LabelsFrom::csv) return rule == origin_of_classes(rule_, ".") && !exists(place);
  const std::string column = column_of_classes(rule_);
  if (!rule.ends_with(column)) return false;
  rule.resize(rule.size() - column.size());
  return is_table_name(rule) && !exists(place / rule);
}

void CorrectionTable::follow() {
  bool has_changed = false;
  for (Row& row : table_.rows) {
    if (holds(row) || !is_renamed_origin(table_.cell(row, "labels"))) continue;
    table_.cell(row, "labels") = origin_;
    has_changed = true;
  }
  if (!follow_contents(table_, own_rows(), project_.root(), folder_, project_.contents()) &&
      !has_changed)
    return;
  try {
    store();
  } catch (const Error& error) {  // they still apply, and the next change reports it
    tell_status(error.what());
  }
}

void CorrectionTable::pass_to(const Settings& wider) {
  if (is_sorted_ || table_.rows.empty()) return;
  const std::string origin = origin_of_classes(wider.recipe().labels, wider.folder);
  for (Row& row : table_.rows) {
    if (table_.cell(row, "labels") == origin_) table_.cell(row, "labels") = origin;
  }
  store();
}

void CorrectionTable::change(const std::vector<Change>& changes, const std::string& person) {
  std::map<std::string, Row> old;
  for (const Change& one : changes) old[one.image];
  std::erase_if(table_.rows, [&](const Row& row) {
    const auto found = old.find(table_.cell(row, "path"));
    if (found == old.end() || !holds(row)) return false;
    found->second = row;
    return true;
  });
  const std::size_t others = table_.rows.size();
  for (const Change& one : changes) {
    const std::filesystem::path file =
        below(project_.root(), file_of_entry(project_.root(), one.image));
    check_how(one.how, "how");
    // A page that has not yet heard of a withdrawal must not bring the name back.
    if (one.class_name && project_.is_shared() && !exists(symlink_status(file)))
      throw http::HttpError(404, in_quotes(one.image) + " is no longer in the project");
    const Row& before = old.at(one.image);
    // What a model has learned stays on record.
    if (!one.class_name &&
        !(is_sorted_ && !before.empty() && !table_.cell(before, "first").empty()))
      continue;
    Row& row = table_.add_row();
    if (!before.empty()) row = before;
    const std::string name = one.class_name.value_or("");
    table_.cell(row, "path") = one.image;
    table_.cell(row, "class") = trimmed(name).empty() ? "" : checked_class(name);
    table_.cell(row, "content") = project_.contents().of(file);
    if (project_.is_shared()) table_.cell(row, kAuthor) = person;
    if (!is_sorted_) {
      table_.cell(row, "labels") = origin_;
    } else if (std::string& how = table_.cell(row, "how"); !one.how.empty() || how.empty()) {
      how = one.how.empty() ? kChosenImage : one.how;
    }
  }
  pin_copies(std::span(table_.rows).subspan(others));
  store();
  std::vector<std::string> left_out;  // a review would bring them back into the training
  for (const Change& one : changes) {
    if (one.class_name && trimmed(*one.class_name).empty()) left_out.push_back(one.image);
  }
  if (!left_out.empty()) remove_reviews_of(project_, left_out);
}

// If a copy is left out and then deleted, its original must stay in.
void CorrectionTable::pin_copies(std::span<Row> rows) {
  const auto is_left_out = [&](const Row& row) { return table_.cell(row, "class").empty(); };
  std::set<std::string> contents;
  for (const Row& row : rows) {
    if (is_left_out(row)) contents.insert(table_.cell(row, "content"));
  }
  contents = copied_contents(contents, project_.root(), folder_, project_.contents());
  for (Row& row : rows) {
    std::string& content = table_.cell(row, "content");
    if (is_left_out(row) && contents.contains(content)) content = kAnyContent;
  }
}

void CorrectionTable::rename(const std::string& from, const std::string& to) {
  for (Row* row : own_rows()) {
    for (const char* title : {"class", "first"}) {
      if (table_.cell(*row, title) == from) table_.cell(*row, title) = to;
    }
  }
  store();
}

void CorrectionTable::note_first(const Corrections& seen) {
  const std::vector<Row*> rows = own_rows();
  for (Row* row : rows) {
    std::string& first = table_.cell(*row, "first");
    const auto given = seen.find(table_.cell(*row, "path"));
    if (first.empty() && given != seen.end()) first = given->second;
    if (first.empty() || first == kLeftOutByUser) first = table_.cell(*row, "class");
    if (first.empty()) first = kLeftOutByUser;
  }
  if (!rows.empty()) store();
}

}  // namespace frag::workbench
