// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/planned_table.h"

#include <map>
#include <set>

#include "frag/error.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/ingest/survey/shown_table.h"
#include "libfrag/labels/scan_notes.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {

void tell_table(const PreparedData& data, const std::filesystem::path& folder) {
  const SourceTable& sources = data.folder->catalog().sources();
  std::map<std::string_view, std::size_t> number_of;
  std::set<std::pair<std::uint32_t, std::string_view>> places;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    number_of[sources.name(i)] = i;
    places.emplace(data.groups[i], sources.split(i));
  }
  // Otherwise the rows would claim to know them, or contradict their splits. They are found again.
  const bool are_settled = !data.unknown_specimens && places.size() == data.group_names.size();
  tell_choice(
      {"specimen",
       count_of(data.group_names.size(), data.unknown_specimens ? "assumed specimen" : "specimen"),
       some_of({data.group_names.begin(), data.group_names.end()}) +
           (data.unknown_specimens ? "; the true specimens are not known" : "")});
  if (!data.rows && folder.empty()) return;
  if (!data.rows)
    throw Error(Errc::usage, "a dataset is already cut; for a table, give the folder of images");

  std::map<std::string_view, std::string_view> reasons;
  for (const SkippedImage& image : data.skipped) reasons.emplace(image.name, image.reason);
  const auto specimen_of = [&](const ExaminedSource& source) -> std::optional<std::string> {
    const auto found = number_of.find(source.row.name);
    if (found == number_of.end()) {
      const auto reason = reasons.find(file_of_source(source.row.name));
      throw Error(Errc::bad_input, reason == reasons.end() ? "it is blank or withdrawn"
                                                           : std::string(reason->second));
    }
    const std::string& own = data.own_groups[found->second];
    if (are_settled) return data.group_names[data.groups[found->second]];
    return source.group || data.stated_groups || !data.rows->recipe.group.empty()
               ? std::optional(own)
               : std::nullopt;
  };
  const auto& [survey, images, recipe] = *data.rows;
  const ImageCells cells = cells_of_table(completed_rows(survey, specimen_of), images, recipe);
  for (const auto& [name, rest] : some_rows(cells)) tell_choice({"row", name, rest});
  if (!folder.empty())
    tell_choice({"table", folder / kImageTable, write_table(folder, cells, recipe)});
}

}  // namespace frag::trainer
