// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/assignment.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/cut/group_rule.h"
#include "libfrag/labels/tables/table_cells.h"
#include "libfrag/labels/tables/table_columns.h"
#include "libfrag/labels/tables/table_file.h"
#include "libfrag/labels/tables/table_paths.h"

namespace frag::trainer::studies {

namespace {

constexpr const char* kEveryImage = "all";

// It has a row per image, or without a column of images a row per specimen.
class DesignTable {
 public:
  explicit DesignTable(const StudyOptions& options) : name_(options.table) {
    name_columns(options.columns);
    const auto rate = [this](std::span<const std::string> row) {
      const auto found =
          std::ranges::count_if(columns_in(row), [](auto one) { return one.has_value(); });
      return static_cast<int>(found) * kCompleteHeader / 2;
    };
    std::optional<Columns> header;
    tell_notes(read_table(read_file(name_, kMaxTableBytes), name_, {rate}, [&](const CsvRow& row) {
      if (header) return take(row);
      header = columns_ = columns_in(row.fields);
      check_header(row);
    }));
  }

  bool has_images() const { return columns_[0].has_value(); }
  bool has_specimens() const { return has_images() && columns_[1]; }
  bool has_conditions() const { return columns_[2].has_value(); }

  // `files` are sorted.
  void match(const std::vector<std::string>& files) {
    if (has_images())
      complete_paths(
          rows_, name_, "", files, [](const std::string&) { return true; }, Namesakes::all);
    for (const LabelRow& row : rows_) {
      if (!row.problem.empty()) refuse_line(name_, row.line, row.problem);
      const LabelRow& first =
          *by_key_.try_emplace(has_images() ? row.path : row.group, &row).first->second;
      if (first.group != row.group || first.others != row.others)
        refuse_line(
            name_, row.line,
            "this row contradicts line " + std::to_string(first.line) + "; correct one of them");
      unused_.insert(first.line);
    }
  }

  void assign(StudyImage& image, const std::string& file) {
    const std::string key = has_images() ? file : name_in_cell(image.specimen);
    const auto found = by_key_.find(key);
    if (found == by_key_.end())
      throw Error(Errc::bad_input, name_ + " has no row for " + in_quotes(key) + "; add one");
    const LabelRow& row = *found->second;
    unused_.erase(row.line);
    const auto filled = [&](const std::string& cell) {
      if (!cell.empty() && cell != "NA" && !(cell.starts_with('#') && is_missing_value(cell)))
        return cell;
      refuse_line(name_, row.line,
                  "the specimen or the condition is missing; write them into every row");
    };
    if (has_specimens()) image.specimen = filled(row.group);
    if (has_conditions()) image.condition = filled(row.others.front());
  }

  void warn_of_unused_rows() const {
    if (!unused_.empty())
      tell_warning(name_ + ": no image was measured for " + count_of(unused_.size(), "row") +
                   ", first in line " + std::to_string(*unused_.begin()));
  }

 private:
  static constexpr std::array kRoles{"image", "specimen", "condition"};
  using Columns = std::array<std::optional<std::size_t>, kRoles.size()>;

  void name_columns(const std::string& text) {
    if (text.empty()) return;
    for (const std::string& one : split_text(text, ',')) {
      const std::size_t sign = one.find('=');
      const auto role = static_cast<std::size_t>(
          std::ranges::find(kRoles, trimmed(one.substr(0, sign))) - kRoles.begin());
      if (sign == std::string::npos || role == kRoles.size())
        throw Error(Errc::usage,
                    spelled("--columns") +
                        " takes image=TITLE, specimen=TITLE and condition=TITLE, but not " +
                        in_quotes(one));
      const std::string key = column_key(one.substr(sign + 1));
      for (std::vector<std::string>& keys : titles_) std::erase(keys, key);
      titles_.at(role) = {key};
      is_required_.at(role) = !key.empty();
    }
  }

  Columns columns_in(std::span<const std::string> header) const {
    Columns found;
    for (std::size_t role = 0; role < found.size(); ++role) {
      for (const std::string& title : titles_[role]) {
        const auto at = std::ranges::find_if(header, [&](const std::string& cell) {
          const std::string key = column_key(cell);
          return !title.empty() &&
                 (key == title ||
                  (!is_required_[role] && (key == title + "id" || key == title + "name")));
        });
        if (!found[role] && at != header.end()) found[role] = at - header.begin();
      }
    }
    return found;
  }

  void check_header(const CsvRow& row) const {
    std::vector<std::string> used;
    bool lacks_one = false;
    for (std::size_t role = 0; role < kRoles.size(); ++role) {
      if (const auto at = columns_[role])
        used.push_back(in_quotes(row.fields[*at]) + " is the " + kRoles[role]);
      lacks_one = lacks_one || (is_required_[role] && !columns_[role]);
    }
    if (used.size() >= 2 && !lacks_one)
      return tell_note(name_ + ": the column " + join(used, ", "));
    refuse_line(name_, row.line,
                "the columns are " +
                    one_line(join({row.fields.begin(), row.fields.end()}, ", "), 300) +
                    "; name two or three of them with " +
                    spelled("--columns", "image=TITLE,specimen=TITLE,condition=TITLE"));
  }

  void take(const CsvRow& row) {
    const auto cell = [&](std::size_t role) {
      const auto at = columns_.at(role);
      return at ? row.fields[*at] : std::string();
    };
    if (tidy_cell(cell(has_images() ? 0 : 1)).empty()) return;
    LabelRow& made = rows_.emplace_back();
    set_path(made, cell(0));
    made.class_name = kEveryImage;
    made.group = name_in_cell(cell(1));
    made.others = {name_in_cell(cell(2))};
    made.line = row.line;
  }

  const std::string name_;
  // Wider units precede their parts.
  std::array<std::vector<std::string>, kRoles.size()> titles_{
      {{"path", "image", "file"},
       {"patient", "subject", "animal", "mouse", "specimen", "sample"},
       {"condition", "treatment"}}};
  std::array<bool, kRoles.size()> is_required_{};
  Columns columns_{};
  std::vector<LabelRow> rows_;
  std::map<std::string, const LabelRow*> by_key_;
  std::set<std::int64_t> unused_;  // lines
};

class Assignment {
 public:
  Assignment(const std::vector<StudyImage>& images, const StudyOptions& options)
      : options_(options), of_specimen_(options.specimen), of_condition_(options.condition) {
    std::set<std::string> files;
    for (const StudyImage& image : images) {
      files.insert(file_of(image));
      if (image.left_out.empty()) levels_ = std::max(levels_, folders_of(image).size());
    }
    warn_of_unused({{"--columns", !options.columns.empty() && options.table.empty()}},
                   "there is no table");
    if (!options.table.empty()) table_.emplace(options).match({files.begin(), files.end()});
    const bool lists_specimens = table_ && table_->has_specimens(),
               lists_conditions = table_ && table_->has_conditions();
    if ((lists_specimens && of_specimen_.is_given()) ||
        (lists_conditions && of_condition_.is_given()))
      throw Error(Errc::usage,
                  "both the table and an expression name the specimens, or the conditions; leave "
                  "out the expression");
    const bool is_stated = lists_specimens || of_specimen_.is_given();
    knows_specimens_ = is_stated || levels_ > 0;
    levels_ = is_stated ? 0
                        : std::min<std::size_t>(
                              levels_, lists_conditions || of_condition_.is_given() ? 1 : 2);
  }

  void assign(StudyImage& image) {
    const std::vector<std::string> folders = folders_of(image);
    if (folders.size() < levels_)
      throw Error(
          Errc::bad_input,
          file_of(image) +
              " lies in fewer folders than other images, so its specimen is unclear; give " +
              rules());
    image.specimen = levels_ > 0 ? folders.back() : found_by(of_specimen_, "--specimen", image);
    image.condition =
        levels_ > 1 ? folders[folders.size() - 2] : found_by(of_condition_, "--condition", image);
    const std::string file = file_of(image);
    if (table_) table_->assign(image, file);
    if (specimens_of_files_.try_emplace(file, image.specimen).first->second != image.specimen)
      divided_file_ = file;
  }

  void tell_assumptions() const {
    if (table_) table_->warn_of_unused_rows();
    if (!divided_file_.empty())
      tell_warning("the pages of one file, such as " + divided_file_ +
                   ", count as different specimens; if they show one, change " +
                   spelled("--specimen"));
    if (!knows_specimens_) {
      tell_warning({"no_specimens",
                    "nothing says which images show one specimen, so all count as one",
                    {"give " + rules()}});
    } else if (levels_ > 0) {
      tell_note({"design_by_folders",
                 std::string("the folder of an image is taken as its specimen") +
                     (levels_ > 1 ? ", and the folder above that as its condition" : ""),
                 {"otherwise, give " + rules()}});
    }
  }

 private:
  static std::string rules() {
    return spelled("--specimen") + " and " + spelled("--condition") + ", or " + spelled("--table");
  }

  static std::vector<std::string> folders_of(const StudyImage& image) {
    std::vector<std::string> folders = split_text(normal_form(image.name), '/');
    folders.pop_back();
    std::erase_if(folders,
                  [](const std::string& one) { return one.empty() || one == "." || one == ".."; });
    return folders;
  }

  // Below the name of its result, and without its page.
  std::string file_of(const StudyImage& image) const {
    const std::size_t mark = image.name.find_last_of("#./");
    const bool has_page = mark != std::string::npos && is_image_name(image.name.substr(0, mark)) &&
                          image.name[mark] == '#';
    return normal_form(options_.names[image.result] + "/" +
                       (has_page ? image.name.substr(0, mark) : image.name));
  }

  std::string found_by(const GroupRule& rule, const char* option, const StudyImage& image) const {
    if (!rule.is_given()) return kEveryImage;
    for (const std::string& name : {image.name, options_.names[image.result] + "/" + image.name}) {
      if (std::string found = rule.group_if_any(name).value_or(""); !found.empty()) return found;
    }
    throw Error(Errc::bad_input, spelled(option) + " finds nothing in " + in_quotes(image.name) +
                                     "; change the expression");
  }

  const StudyOptions& options_;
  const GroupRule of_specimen_, of_condition_;
  std::optional<DesignTable> table_;
  std::size_t levels_ = 0;  // of the folders above an image that name anything
  bool knows_specimens_ = false;
  std::map<std::string, std::string> specimens_of_files_;
  std::string divided_file_;
};

}  // namespace

void assign_specimens(std::vector<StudyImage>& images, const StudyOptions& options) {
  Assignment assignment(images, options);
  for (StudyImage& image : images) {
    try {
      assignment.assign(image);
    } catch (const Error& error) {
      if (image.left_out.empty())
        throw Error(error.code(),
                    error.what() + (", or leave the image out with " + spelled("--exclude")));
      image.specimen = image.condition = "";
    }
  }
  assignment.tell_assumptions();
}

}  // namespace frag::trainer::studies
