// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/split/moved_splits.h"

#include <map>
#include <optional>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"

namespace frag {

std::string note_on_moved_splits(const std::filesystem::path& dataset, const Tables& tables) {
  std::optional<DatasetFolder> old;
  try {
    old.emplace(dataset, EvenIfWithdrawn());
  } catch (const Error& error) {
    if (!is_dataset_folder(dataset)) return {};
    return std::string("the earlier splits cannot be read (") + error.what() +
           "), so images may have changed theirs; do not test a model of the replaced dataset on "
           "this one";
  }
  std::map<std::string, std::string> by_name, by_pixels;
  for (const Source& row : old->catalog().sources()) {
    by_name.emplace(row.name, row.split);
    by_pixels.emplace(row.pixels, row.split);
  }
  std::map<std::string, std::uint64_t> moves;
  std::uint64_t moved = 0;
  std::string first;
  for (const Source& row : tables.sources) {
    const auto named = by_name.find(row.name), pictured = by_pixels.find(row.pixels);
    const std::string& before = named != by_name.end()        ? named->second
                                : pictured != by_pixels.end() ? pictured->second
                                                              : row.split;
    if (before == row.split) continue;
    ++moves["from " + before + " to " + row.split];
    if (moved++ == 0) first = row.name;
  }
  if (moved == 0) return {};
  constexpr std::size_t kMostListed = 6;
  std::vector<std::string> parts;
  for (const auto& [way, count] : moves) parts.push_back(format_count(count) + " " + way);
  const std::string ways = parts.size() > kMostListed ? "" : " (" + join(parts, ", ") + ")";
  return count_of(moved, "source") + " changed their split" + ways + ", for example " + first +
         "; do not test a model of the replaced dataset on this one; frag update adds, removes and "
         "labels images while the others keep their splits";
}

}  // namespace frag
