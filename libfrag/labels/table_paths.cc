// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/table_paths.h"

#include <algorithm>
#include <array>
#include <map>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/csv.h"
#include "libfrag/labels/table_cells.h"

namespace frag {
namespace {

std::string without_ome(const std::string& stem) {
  return lower_extension(stem) == ".ome" ? stem.substr(0, stem.size() - 4) : stem;
}

// Images by the ways to name them, the most complete way first.
class LooseNames {
 public:
  void add(const std::string& file) {
    const std::string path = without_case(tidy_cell(file));
    const std::string base = path.substr(path.rfind('/') + 1);
    const std::array<std::string, kWays> names = {path, without_image_extension(path), base,
                                                  without_image_extension(base)};
    for (std::size_t way = 0; way < kWays; ++way) files_.at(way)[names.at(way)].push_back(file);
  }

  std::vector<std::string> find(const std::string& path) const {
    for (const std::string& name : {tidy_cell(path), name_in_cell(path), without_ome(path)}) {
      const std::string key = without_case(name);
      for (const auto& files : files_) {
        if (const auto found = files.find(key); found != files.end()) return found->second;
      }
    }
    return {};
  }

 private:
  static constexpr std::size_t kWays = 4;
  std::array<std::map<std::string, std::vector<std::string>>, kWays> files_;
};

}  // namespace

std::string without_image_extension(const std::string& path) {
  return without_ome(path.substr(0, path.size() - lower_extension(path).size()));
}

std::string complete_paths(std::vector<LabelRow>& rows, const std::string& name,
                           std::span<const std::string> files,
                           const std::function<bool(const std::string&)>& is_image) {
  std::vector<bool> listed(files.size());
  std::vector<LabelRow*> open;
  for (LabelRow& row : rows) {
    const auto file = std::lower_bound(files.begin(), files.end(), row.path);
    if (file != files.end() && *file == row.path) {
      listed[static_cast<std::size_t>(file - files.begin())] = true;
    } else if (!row.path.empty()) {
      open.push_back(&row);
    }
  }
  if (open.empty()) return {};
  LooseNames names;
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (!listed[i] && is_utf8(files[i]) && is_image(files[i])) names.add(files[i]);
  }
  std::size_t completed = 0;
  std::string example;
  for (LabelRow* row : open) {
    const std::vector<std::string> found = names.find(row->path);
    if (found.size() > 1 && !row->class_name.empty()) {
      refuse_line(name, row->line,
                  in_quotes(row->path) + " can mean " + found[0] + " or " + found[1] +
                      "; write the whole path with its extension");
    }
    if (found.size() != 1) continue;
    if (completed++ == 0) example = in_quotes(row->path) + " is " + found[0];
    row->path = found[0];
  }
  if (completed == 0) return {};
  return "the path is completed in " + count_of(completed, "row") + ": " + example;
}

}  // namespace frag
