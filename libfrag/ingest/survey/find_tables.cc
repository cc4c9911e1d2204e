// SPDX-License-Identifier: Apache-2.0
//
// A table gives classes if its cells name the images, and a column divides them into a few kinds.
// Each is tried as the cut would read it.
#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <unordered_set>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/ingest/survey/folder_levels.h"
#include "libfrag/ingest/survey/label_source.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/scan_notes.h"
#include "libfrag/labels/tables/folder_tables.h"
#include "libfrag/labels/tables/table_cells.h"
#include "libfrag/labels/tables/table_columns.h"
#include "libfrag/labels/tables/table_file.h"
#include "libfrag/labels/tables/table_paths.h"

namespace frag {
namespace {

constexpr std::size_t kMostTables = 24, kMostTablesOfFolder = 12, kMostClassColumns = 8,
                      kMostFoundClasses = 50;
constexpr std::uint64_t kMostSurveyedBytes = std::uint64_t{256} << 20;

std::string key_of_image_name(std::string path) {
  path.erase(0, path.find_last_of("/\\") + 1);
  return without_case(is_image_name(path) ? without_image_extension(path) : path);
}

bool divides_into_classes(std::size_t classes, std::size_t items) {
  return classes >= 2 && (classes <= 3 || 2 * classes <= items);
}

struct TableColumn {
  std::string title;
  std::set<std::string> values{};  // at most one more than a class can have
  std::size_t images = 0;          // cells that name one
  bool has_words = false;          // among those
  std::size_t words = 0;           // cells that are no numbers
};

class TableFinder {
 public:
  TableFinder(const std::filesystem::path& folder, const std::vector<std::string>& images,
              bool all_links)
      : folder_(folder), images_(images), all_links_(all_links) {
    for (const std::string& image : images) keys_.insert(key_of_image_name(image));
  }

  std::vector<LabelSource> run(const std::vector<std::string>& files, const std::string& columns) {
    std::vector<std::string> of_splits;
    for (const auto& [labels, file] : tables_among(files)) {
      throw_if_stopped();
      const std::vector<TableColumn> found = columns_of(file);
      if (!split_of_table(labels).empty() && !names_several_tables(labels) &&
          may_have_classes(found))
        of_splits.push_back(labels);
      if (!columns.empty() || may_have_classes(found)) try_table(labels, columns, found);
      if (columns.empty() && (sources_.empty() || sources_.back().labels != labels))
        try_columns(labels, found);
    }
    join_splits(columns);
    // Alone, none may be readable, if train/ and test/ have images of equal names.
    if (sources_.empty() && of_splits.size() > 1) try_table(join(of_splits, "|"), columns, {});
    return std::move(sources_);
  }

  std::string note_on_splits(const std::vector<std::string>& files) {
    std::map<std::string, std::string> lists;  // by split
    for (const auto& [labels, file] : tables_among(files)) {
      const auto names_images = [](const TableColumn& one) { return one.images > 0; };
      if (!split_of_table(file).empty() && std::ranges::any_of(columns_of(file), names_images))
        lists.emplace(split_of_table(file), file);
    }
    if (lists.size() < 2) return note_on_unread("splits");
    return lists.begin()->second + " and " + lists.rbegin()->second +
           " seem to list the images of splits, but are not used, so all images are mixed; to keep "
           "them apart, move the images into folders such as train/ and test/";
  }

  std::string note_on_groups(const std::vector<std::string>& files) {
    for (const auto& [labels, file] : tables_among(files)) {
      const std::vector<TableColumn> columns = columns_of(file);
      const auto paths = roles_of(columns).index_of(ColumnRole::path);
      const auto groups = roles_of(columns).index_of(ColumnRole::group);
      if (!paths || !groups || 2 * columns[*paths].images < images_.size() ||
          columns[*groups].values.size() < 2)
        continue;
      return file + " gives the images a " + in_quotes(columns[*groups].title) +
             ", which is not used; to keep the images of each together, give --groups " +
             shell_word((folder_ / file).string());
    }
    return note_on_unread("groups");
  }

 private:
  std::string note_on_unread(const std::string& what) const {
    if (unread_.empty()) return {};
    return "a table cannot be read, so any " + what + " in it are not used: " + unread_;
  }

  // train.csv and test.csv are one table, if they are read alike. Each alone is then no rival.
  void join_splits(const std::string& stated) {
    const auto first = std::ranges::find_if(sources_, [](const LabelSource& one) {
      return split_of_table(one.labels) == "train" && !names_several_tables(one.labels);
    });
    if (first == sources_.end()) return;
    const auto columns = [&stated](const LabelSource& one) {
      return one.needs.empty() ? stated : one.needs.front().value;
    };
    const auto form = [](const std::string& name) {
      std::vector<std::string> words = words_of_name(name);
      std::erase_if(words, split_named);
      return words;
    };
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the list changes below
    const LabelSource train = *first;
    const auto is_part = [&](const LabelSource& one) {
      return !split_of_table(one.labels).empty() && form(one.labels) == form(train.labels) &&
             columns(one) == columns(train);
    };
    std::vector<std::string> tables;
    for (const LabelSource& one : sources_) {
      if (is_part(one)) tables.push_back(one.labels);
    }
    const std::size_t before = sources_.size();
    if (tables.size() > 1) try_table(join(tables, "|"), columns(train), {});
    if (sources_.size() == before) return;
    LabelSource joined = std::move(sources_.back());
    sources_.pop_back();
    std::erase_if(sources_, is_part);
    joined.needs = train.needs;
    joined.doubts = train.doubts;
    joined.is_sure = train.is_sure;
    joined.names_classes = train.names_classes;
    sources_.push_back(std::move(joined));
  }

  // As --labels names each, and a file of it. Folders of splits may each have one of the same name.
  static std::map<std::string, std::string> tables_among(const std::vector<std::string>& files) {
    std::map<std::string, std::vector<std::string>> by_folder;
    std::map<std::string, std::size_t> in_splits;
    const auto lies_in_split = [](const std::filesystem::path& file) {
      return split_named(file.parent_path().filename().string()).has_value();
    };
    for (const std::string& file : files) {
      if (!is_table_name(file) || !is_utf8(file)) continue;
      by_folder[folder_of_name(file) + lower_extension(file)].push_back(file);
      if (lies_in_split(file)) ++in_splits[std::filesystem::path(file).filename()];
    }
    std::vector<std::string> few;
    for (const auto& [kind, tables] : by_folder) {
      if (tables.size() <= kMostTablesOfFolder) few.insert(few.end(), tables.begin(), tables.end());
    }
    std::ranges::stable_sort(few, {},
                             [](const std::string& file) { return std::ranges::count(file, '/'); });
    std::map<std::string, std::string> tables;
    for (const std::string& file : few) {
      const std::string name = std::filesystem::path(file).filename();
      if (tables.size() < kMostTables)
        tables.emplace(lies_in_split(file) && in_splits[name] > 1 ? kInEachFolder + name : file,
                       file);
    }
    return tables;
  }

  std::vector<TableColumn> columns_of(const std::string& file) {
    std::vector<TableColumn> columns;
    const auto rate = [](std::span<const std::string> cells) {
      return TableColumns(cells, {}).rating();
    };
    const auto take = [&](const CsvRow& row) {
      if (columns.empty()) {
        for (const std::string& title : row.fields) columns.push_back({tidy_cell(title)});
        return;
      }
      for (std::size_t i = 0; i < columns.size(); ++i) {
        const std::string cell = name_in_cell(row.fields[i]);
        TableColumn& column = columns[i];
        if (is_missing_value(cell)) continue;
        if (column.values.size() <= kMostFoundClasses) column.values.insert(cell);
        column.words += number_in_cell(cell) ? 0 : 1;
        if (!keys_.contains(key_of_image_name(as_before_upload(cell)))) continue;
        ++column.images;
        column.has_words = column.has_words || !number_in_cell(cell);
      }
    };
    try {
      read_table(read_file(folder_ / file, kMostSurveyedBytes), file,
                 {.rate = rate, .may_lack_header = true}, take);
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      // Most texts are no tables at all.
      if (lower_extension(file) != ".txt" || !split_of_table(file).empty()) unread_ = error.what();
      return {};
    }
    return columns;
  }

  static TableColumns roles_of(const std::vector<TableColumn>& columns) {
    std::vector<std::string> titles;
    titles.reserve(columns.size());
    for (const TableColumn& column : columns) titles.push_back(column.title);
    return {titles, {}};
  }

  // Its rows may also stand for patients.
  static bool may_have_classes(const std::vector<TableColumn>& columns) {
    return std::ranges::any_of(columns, [](const TableColumn& one) { return one.images > 0; }) ||
           roles_of(columns).index_of(ColumnRole::class_name);
  }

  // Numbers fit the names of images by chance, as those of epochs do.
  void try_columns(const std::string& labels, const std::vector<TableColumn>& columns) {
    static const RE2 kOfImages("(?i)id$|im(a?g|age)|file|name");
    const TableColumn* paths = nullptr;
    for (const TableColumn& column : columns) {
      if (column.images > (paths != nullptr ? paths->images : 1) &&
          (column.has_words || RE2::PartialMatch(column.title, kOfImages)))
        paths = &column;
    }
    if (paths == nullptr) return;
    const TableColumns roles = roles_of(columns);
    const bool is_known =
        roles.index_of(ColumnRole::path) == static_cast<std::size_t>(paths - columns.data());
    const std::string start = is_known || paths->title.empty() ? "" : "path=" + paths->title + ",";
    std::size_t tried = 0;
    // Numbers are more often measurements than classes.
    std::vector<std::size_t> order(columns.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return columns[i].words == 0; });
    for (const std::size_t i : order) {
      const TableColumn& column = columns[i];
      if (&column == paths || column.title.empty() || roles.index_of(ColumnRole::split) == i ||
          column.values.size() < 2 || column.values.size() > kMostFoundClasses)
        continue;
      const std::size_t before = sources_.size();
      if (tried < kMostClassColumns) try_table(labels, start + "class=" + column.title, columns);
      if (sources_.size() == before) continue;
      ++tried;
      LabelSource& source = sources_.back();
      source.needs.push_back({"columns", start + "class=" + column.title,
                              "the column " + in_quotes(column.title) + " has the classes"});
      source.is_sure = roles.index_of(ColumnRole::class_name) == i;
      source.names_classes = source.names_classes && source.is_sure;
      source.doubts += source.is_sure ? 0 : 1;
    }
  }

  std::optional<SourceScan> scan(const std::string& labels, const std::string& columns) const {
    try {
      LabelRule rule;
      rule.from = LabelsFrom::csv;
      rule.file = labels;
      if (!columns.empty()) set_key(rule, "columns", columns);
      rule.validate();
      return scan_sources(folder_, rule, {.all_links = all_links_});
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      return std::nullopt;
    }
  }

  void try_table(const std::string& labels, const std::string& stated,
                 const std::vector<TableColumn>& columns) {
    static const RE2 kOfClasses("(class|label|diagnosis|dx|target|groundtruth|klasse).*");
    const std::optional<SourceScan> found = scan(labels, stated);
    if (!found) return;
    LabelSource source{LabelSource::table, labels, {}};
    std::map<std::string, std::size_t> classes;
    std::set<std::string> splits;
    for (const LabelledFile& file : found->files) {
      if (!std::ranges::binary_search(images_, file.name)) continue;
      ++classes[file.class_name];
      if (file.split) splits.insert(*file.split);
      if (source.pairs.empty() || source.pairs.back().image != file.name)
        source.pairs.push_back({file.name, file.class_name});
    }
    if (!divides_into_classes(classes.size(), found->files.size())) return;
    const auto of_classes = roles_of(columns).index_of(ColumnRole::class_name);
    source.names_classes =
        !of_classes || RE2::FullMatch(column_key(columns[*of_classes].title), kOfClasses);
    source.has_lone_class = std::ranges::any_of(classes, [](auto& one) { return one.second == 1; });
    source.doubts = names_result(labels) ? 1 : 0;
    source.is_sure = source.doubts == 0;
    const std::optional<std::string> split = split_of_folder(std::filesystem::path(labels).stem());
    if (split && split != "train") ++source.doubts;
    source.states_splits = !splits.empty();
    if (splits.erase("test") > 0) source.learned_splits = join({splits.begin(), splits.end()}, ",");
    sources_.push_back(std::move(source));
  }

  const std::filesystem::path& folder_;
  const std::vector<std::string>& images_;
  const bool all_links_;
  std::unordered_set<std::string> keys_;  // of the images' names
  std::vector<LabelSource> sources_;
  std::string unread_;  // the error of the last table that could not be read
};

}  // namespace

std::vector<LabelSource> find_tables(const std::filesystem::path& folder,
                                     const std::vector<std::string>& images,
                                     const std::vector<std::string>& files,
                                     const std::string& columns, bool all_links) {
  if (std::ranges::none_of(files, is_table_name)) return {};
  return TableFinder(folder, images, all_links).run(files, columns);
}

std::string note_on_table_of_groups(const std::filesystem::path& folder,
                                    const std::vector<std::string>& images,
                                    const std::vector<std::string>& files) {
  if (std::ranges::none_of(files, is_table_name)) return {};
  return TableFinder(folder, images, false).note_on_groups(files);
}

std::string note_on_lists_of_splits(const std::filesystem::path& folder,
                                    const std::vector<std::string>& images,
                                    const std::vector<std::string>& files) {
  if (std::ranges::none_of(files, is_table_name)) return {};
  return TableFinder(folder, images, false).note_on_splits(files);
}

}  // namespace frag
