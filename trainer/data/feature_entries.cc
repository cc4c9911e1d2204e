// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/feature_entries.h"

#include <algorithm>
#include <numeric>

#include "libfrag/base/error.h"
#include "libfrag/image/render.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kMostViewsOfEntry = 1 << 16;

std::uint64_t entry_number(const Json& entry, std::size_t place, std::uint64_t end) {
  const Json& number = entry.at(place);
  if (!number.is_number_integer() || number < 0 || number >= end) refuse_entry();
  return number.get<std::uint64_t>();
}

}  // namespace

void refuse_entry() {
  throw Error(Errc::bad_input, "an entry of the part does not fit the dataset");
}

bool is_of_fragments(const Json& entry) {
  if (!entry.is_array() || (entry.size() != 2 && entry.size() != 5)) refuse_entry();
  return entry.size() == 2;
}

std::vector<FragmentId> fragments_in(const Json& entry, const Catalog& catalog) {
  const FragmentId first = entry_number(entry, 0, catalog.fragments());
  std::vector<FragmentId> ids(
      entry_number(entry, 1, std::min(kFragmentsOfEntry, catalog.fragments() - first) + 1));
  std::iota(ids.begin(), ids.end(), first);
  return ids;
}

WantedViews views_in(const Json& entry, const Catalog& catalog) {
  WantedViews views{
      static_cast<std::uint32_t>(entry_number(entry, 0, catalog.sources().size())),
      {.tile = static_cast<std::int64_t>(entry_number(entry, 1, kMaxTile + 1)),
       .input = static_cast<std::int64_t>(entry_number(entry, 2, kLargestInputOfPart + 1)),
       .turned = entry_number(entry, 3, 2) == 1},
      {}};
  const Json& tiles = entry.at(4);
  if (views.scale.input == 0 || !tiles.is_array() || tiles.size() > kMostViewsOfEntry)
    refuse_entry();
  for (std::size_t i = 0; i < tiles.size(); ++i)
    views.tiles.push_back(entry_number(tiles, i, INT64_MAX));
  return views;
}

}  // namespace frag::trainer
