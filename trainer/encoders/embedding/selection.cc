// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/embedding/selection.h"

#include <algorithm>

#include "libfrag/base/text.h"
#include "trainer/data/fragment_set.h"

namespace frag::trainer {
namespace {

std::vector<bool> chosen_angles(const Catalog& catalog, const std::string& text) {
  const std::vector<Angle>& all = catalog.angles();
  std::vector<bool> chosen(all.size(), text.empty());
  if (text.empty()) return chosen;
  for (const std::int32_t wanted : parse_angles(text)) {
    const auto found = std::ranges::find(all, wanted, &Angle::millidegrees);
    if (found == all.end()) {
      throw Error(Errc::not_found, "the dataset has no fragments at " + format_degrees(wanted) +
                                       " degrees; its angles are " + catalog.recipe().angles);
    }
    chosen[static_cast<std::size_t>(found - all.begin())] = true;
  }
  return chosen;
}

}  // namespace

Selection::Selection(const Catalog& catalog, const SelectionRequest& request)
    : catalog_(catalog), split_(request.split), angles_(chosen_angles(catalog, request.angles)) {
  if (!split_.empty() && !has_split(catalog, split_)) {
    throw Error(Errc::not_found, "the dataset has no split \"" + split_ + "\"; its splits are " +
                                     join(catalog.splits(), ", "));
  }
  std::uint64_t all = 0;
  while (next_of_all_parts()) ++all;
  const std::uint64_t first = all * (request.part.number - 1) / request.part.count;
  size_ = all * request.part.number / request.part.count - first;
  next_ = 0;
  for (std::uint64_t i = 0; i < first; ++i) next_of_all_parts();
}

std::optional<FragmentId> Selection::next() {
  return given_++ < size_ ? next_of_all_parts() : std::nullopt;
}

std::optional<FragmentId> Selection::next_of_all_parts() {
  const SourceTable& sources = catalog_.sources();
  while (next_ < catalog_.fragments()) {
    const auto [source, tile] = catalog_.locate(next_);
    if (!split_.empty() && sources.split(source) != split_) {
      next_ += sources.fragments(source);
    } else if (!angles_[tile.angle]) {
      next_ += catalog_.tiling(source).grids()[tile.angle].tiles();
    } else if (catalog_.class_of(next_++)) {
      return next_ - 1;
    }
  }
  return std::nullopt;
}

}  // namespace frag::trainer
