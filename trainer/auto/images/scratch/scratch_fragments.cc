// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/scratch/scratch_fragments.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/random.h"
#include "trainer/data/views.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kMostUprightFragments = 32;  // of a source

// The kept fragments at 0 degrees or, if there are none, at the first angle that has some.
std::vector<FragmentId> kept_upright(const Catalog& catalog, std::uint32_t source) {
  std::vector<FragmentId> kept;
  for (std::size_t angle = 0; angle < catalog.angles().size(); ++angle) {
    if (!kept.empty() && catalog.angles()[angle].millidegrees != 0) continue;
    if (auto here = kept_tiles(catalog, source, angle); !here.empty()) kept = std::move(here);
  }
  for (FragmentId& id : kept) id += catalog.sources().first_fragment(source);
  return kept;
}

std::vector<FragmentId> fragments_of_item(const Catalog& catalog, const Item& item,
                                          std::uint64_t most_per_source) {
  std::vector<FragmentId> ids;
  for (const std::uint32_t source : item.sources) {
    const std::vector<FragmentId> all = kept_upright(catalog, source);
    const std::uint64_t count = std::min<std::uint64_t>(most_per_source, all.size());
    for (std::uint64_t i = 0; i < count; ++i)
      ids.push_back(all[(2 * i + 1) * all.size() / (2 * count)]);
  }
  if (!ids.empty()) return ids;
  throw Error(Errc::bad_input, Notice("no_fragments",
                                      catalog.sources()[item.sources.front()].name +
                                          ": the dataset has no fragment of this image",
                                      {"remove it, or use a smaller {}", {{"tile"}}}));
}

// From every angle and place. Each class of the source gets an equal part of `count`.
void add_scattered(std::vector<FragmentId>& ids, const std::vector<ClassRun>& runs,
                   std::uint64_t count, SplitMix64 random) {
  for (const ClassRun& run : runs) {
    const std::uint64_t taken = std::min(run.count, (count + runs.size() - 1) / runs.size());
    for (std::uint64_t i = 0; i < taken; ++i) {
      const std::uint64_t begin = i * run.count / taken, end = (i + 1) * run.count / taken;
      const std::uint64_t number = begin + random.below(end - begin);
      ids.push_back(run.first + (run.bits ? run.bits->select(number) : number));
    }
  }
}

}  // namespace

std::vector<bool> sources_of_items(const Catalog& catalog, const Items& items) {
  std::vector<bool> flags(catalog.sources().size());
  for (const Item& item : items.all) {
    for (const std::uint32_t source : item.sources) flags[source] = true;
  }
  return flags;
}

ScratchFragments read_scratch_fragments(Access& access, const Items& items, InputShape shape,
                                        std::uint64_t per_source, std::uint64_t seed) {
  const Catalog& catalog = access.catalog();
  const std::uint64_t upright = std::clamp<std::uint64_t>(per_source / 2, 1, kMostUprightFragments);
  std::vector<std::vector<FragmentId>> of_items;
  std::vector<FragmentId> ids;
  for (const Item& item : items.all) {
    of_items.push_back(items.unit == Unit::fragment ? std::vector{item.fragment}
                                                    : fragments_of_item(catalog, item, upright));
    ids.insert(ids.end(), of_items.back().begin(), of_items.back().end());
  }
  const std::vector<bool> used = sources_of_items(catalog, items);
  for (std::uint32_t source = 0; source < used.size(); ++source) {
    if (!used[source]) continue;
    add_scattered(ids, catalog.runs(source), std::max(per_source, upright) - upright,
                  SplitMix64(mix64(seed) + source));
  }
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());

  const SampleList list(ids);
  ScratchFragments read{
      .set = read_fragments(access, {.count = ids.size()}, shape, "fragments", {}, &list),
      .of_items = {}};
  for (const std::vector<FragmentId>& own : of_items) {
    std::vector<std::uint32_t>& indices = read.of_items.emplace_back();
    for (const FragmentId id : own)
      indices.push_back(
          static_cast<std::uint32_t>(std::ranges::lower_bound(ids, id) - ids.begin()));
  }
  return read;
}

}  // namespace frag::trainer
