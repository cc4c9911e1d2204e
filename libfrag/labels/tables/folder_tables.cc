// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/tables/folder_tables.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/image/formats/formats.h"

namespace frag {
namespace {

std::string split_around(const std::filesystem::path& file) {
  return split_named(file.parent_path().filename().string()).value_or("");
}

struct PartOfTable {
  std::string folder, file, split;  // its paths count from the folder
};

std::vector<PartOfTable> tables_in_each_folder(const std::string& pattern,
                                               const std::vector<std::string>& files) {
  const std::string ending = pattern.substr(1);
  std::set<std::string> folders;
  for (const std::string& file : files) {
    if (file.ends_with(ending)) folders.insert(file.substr(0, file.size() - ending.size() + 1));
  }
  if (folders.empty())
    throw Error(Errc::not_found, pattern + ": no folder among the images has this table");
  std::vector<PartOfTable> parts;
  for (const std::string& folder : folders) {
    const std::string file = folder + ending.substr(1);
    if (!parts.empty() && folder.starts_with(parts.back().folder)) {
      throw Error(Errc::bad_input, file + " lies below the table in " + parts.back().folder +
                                       "; join them into one table");
    }
    parts.push_back({folder, file, split_around(file)});
  }
  return parts;
}

bool have_namesakes(const std::vector<std::string>& files) {
  std::set<std::string> names;
  return std::ranges::any_of(files, [&](const std::string& file) {
    return looks_like_image(file) && !names.insert(file.substr(file.rfind('/') + 1)).second;
  });
}

// If the splits number their images alike, a table belongs to the one folder of its split.
std::string folder_of_split(const std::string& split, const std::vector<std::string>& files) {
  if (!have_namesakes(files)) return "";
  std::set<std::string> seen, folders;
  for (const std::string& file : files) {
    if (!looks_like_image(file) || !seen.insert(file.substr(0, file.rfind('/') + 1)).second)
      continue;
    for (std::size_t from = 0, to = 0; (to = file.find('/', from)) != std::string::npos;
         from = to + 1) {
      if (split_named(file.substr(from, to - from)) != split) continue;
      folders.insert(file.substr(0, to + 1));
      break;
    }
  }
  return folders.size() == 1 ? *folders.begin() : "";
}

}  // namespace

bool names_several_tables(const std::string& pattern) {
  const std::vector<std::string> names = split_text(pattern, '|');
  return pattern.starts_with(kInEachFolder) ||
         (names.size() > 1 && std::ranges::all_of(names, is_table_name));
}

std::string split_of_table(const std::filesystem::path& file) {
  std::string stem = file.stem().string();
  std::ranges::replace_if(
      stem, [](char letter) { return letter == '-' || letter == '.' || letter == ' '; }, '_');
  for (const std::string& word : split_text(stem, '_')) {
    if (const auto split = split_named(word)) return *split;
  }
  return split_around(file);
}

LabelTable join_folder_tables(const std::string& pattern, const std::vector<std::string>& files,
                              const FolderTableReader& read) {
  std::vector<PartOfTable> parts;
  if (pattern.starts_with(kInEachFolder)) {
    parts = tables_in_each_folder(pattern, files);
  } else {
    for (const std::string& file : split_text(pattern, '|'))
      parts.push_back({folder_of_split(split_of_table(file), files), file, split_of_table(file)});
  }
  LabelTable all;
  std::map<std::string, std::string> listed;  // the table of each image
  for (const auto& [folder, file, split] : parts) {
    LabelTable table = read(folder, file);
    if (file == parts.front().file) {
      all.other_columns = table.other_columns;
      all.guessed_group = table.guessed_group;
      all.about_groups = table.about_groups;
    } else if (table.other_columns != all.other_columns ||
               table.guessed_group != all.guessed_group) {
      throw Error(Errc::bad_input, file + " has other columns than " + parts.front().file +
                                       "; join them into one table");
    }
    for (const LabelRow& row : table.rows) {
      const auto& [image, first] = *listed.emplace(folder + row.path, file).first;
      if (first == file) continue;
      throw Error(Errc::bad_input, first + " and " + file + " both list " + image +
                                       "; remove one of its rows, or name only one table");
    }
    for (const auto rows : {&LabelTable::rows, &LabelTable::unlabelled, &LabelTable::bad}) {
      for (LabelRow& row : table.*rows) {
        row.path = folder + row.path;
        if (row.split.empty()) row.split = split;
        (all.*rows).push_back(std::move(row));
      }
    }
    for (Notice& note : table.notes) {
      if (!std::ranges::contains(all.notes, note)) all.notes.push_back(std::move(note));
    }
  }
  std::ranges::stable_sort(all.rows, {}, &LabelRow::path);
  std::ranges::stable_sort(all.unlabelled, {}, &LabelRow::path);
  return all;
}

std::string pattern_of_split_tables(const std::vector<std::string>& files) {
  std::vector<std::filesystem::path> tables;
  for (const std::string& file : files) {
    if (is_table_name(file) && split_around(file) == "train") tables.emplace_back(file);
  }
  return tables.size() == 1 ? kInEachFolder + tables.front().filename().string() : "";
}

}  // namespace frag
