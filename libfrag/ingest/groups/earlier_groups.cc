// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/earlier_groups.h"

#include <algorithm>
#include <optional>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/ingest/groups/specimen_rule.h"
#include "libfrag/ingest/read/old_sources.h"

namespace frag {

EarlierGroups::EarlierGroups(const std::filesystem::path& dataset) {
  if (!is_dataset_folder(dataset)) return;
  std::optional<DatasetFolder> folder;
  try {
    folder.emplace(dataset, EvenIfWithdrawn());
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    return;
  }
  const Catalog& catalog = folder->catalog();
  if (!catalog.recipe().group.empty() || catalog.recipe().labels.from == LabelsFrom::set) return;
  std::set<std::string> files, groups;
  for (const Source& row : catalog.sources()) {
    files.insert(normal_form(file_of_source(row.name)));
    groups.insert(normal_form(row.group));
  }
  // A survey names a group after one of its files.
  const auto is_file = [&](const std::string& group) { return files.contains(group); };
  if (groups.size() >= files.size() ||
      2 * std::ranges::count_if(groups, is_file) < std::ssize(groups))
    return;
  for (const Source& row : catalog.sources())
    of_pixels_.emplace(row.pixels, Placed{row.name, row.group});
}

std::vector<SourcePair> EarlierGroups::pairs_in(const Tables& tables,
                                                const std::vector<std::string>& names,
                                                const NamedColumns& columns) const {
  if (of_pixels_.empty()) return {};
  std::vector<PlacedFile> files;
  for (const Source& row : tables.sources) {
    const std::string& name = names[files.size()];
    const bool has_class = row.class_number != kNoClass;  // not with a mask
    PlacedFile file{file_of_source(name), has_class ? tables.classes.at(row.class_number) : "",
                    std::nullopt};
    const auto [first, last] = of_pixels_.equal_range(row.pixels);
    for (auto at = first; at != last && (!file.group || file.has_moved); ++at) {
      file.group = at->second.group;
      file.has_moved = at->second.name != name;
    }
    files.push_back(std::move(file));
  }
  const std::vector<Specimen> specimens = specimens_by_names(files, columns);
  std::vector<SourcePair> pairs;
  std::map<Specimen, std::uint32_t> first_of;
  for (std::uint32_t i = 0; i < specimens.size(); ++i) {
    const auto [first, is_new] = first_of.emplace(specimens[i], i);
    if (!is_new && !specimens[i].name.empty()) pairs.emplace_back(first->second, i);
  }
  return pairs;
}

}  // namespace frag
