// SPDX-License-Identifier: Apache-2.0
//
// The things that `fragtrain auto` classifies, and their folds. Values and pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "trainer/auto/plan/workload.h"

namespace frag::trainer {

enum class Unit { image, group, fragment };

struct Item {
  std::vector<std::uint32_t> sources;  // in the catalogue; several only for Unit::group
  FragmentId fragment = 0;             // only for Unit::fragment
  std::uint32_t label = 0;             // class number in the catalogue
  std::uint32_t group = 0;             // copies of an image are in one group
};

struct Items {
  Unit unit = Unit::image;
  std::vector<Item> all;
  // Per item, from 0 without gaps; a group is in one fold. May be empty: no item is held out.
  std::vector<std::uint32_t> folds;
};

const char* name_of(Unit unit);

// `groups` has the group of each source of the catalogue; `sources` are those to take.
struct ItemSources {
  const Catalog& catalog;
  std::span<const std::uint32_t> groups;
  std::vector<std::uint32_t> sources;
  std::span<const std::string> own_groups{};  // of each source, before copies were united
};

// Those of one split; empty: of all. Throws Errc::not_found if there are none.
std::vector<std::uint32_t> sources_in(const Catalog& catalog, const std::string& split);

std::vector<ImageSize> sizes_of(const ItemSources& from);

Items image_items(const ItemSources& from);
// One for each of the own groups. Throws Errc::bad_input if it has several classes.
Items group_items(const ItemSources& from);
// At most `most` fragments, in ascending order: as evenly over the classes as they allow, and
// within a class over the sources.
Items fragment_items(const ItemSources& from, std::uint64_t most);

// Whether at least two classes have enough groups to estimate the accuracy.
bool can_be_measured(const Items& items);

// At most `most` folds, which share each class as evenly as its groups allow.
std::vector<std::uint32_t> folds_of(const Items& items, std::size_t most, std::uint64_t seed);

}  // namespace frag::trainer
