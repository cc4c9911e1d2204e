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
  // Each item's fold, from 0 without gaps; a group is in one fold. Empty: no item is held out.
  std::vector<std::uint32_t> folds;
};

const char* name_of(Unit unit);

// The `sources` to make items from. `groups` has the group of every source of the catalogue.
struct ItemSources {
  const Catalog& catalog;
  std::span<const std::uint32_t> groups;
  std::vector<std::uint32_t> sources;
  std::span<const std::string> own_groups{};  // of each source, before copies were united
};

// The sources in the comma-separated `split`; empty: all. Errc::not_found for an unknown split.
std::vector<std::uint32_t> sources_in(const Catalog& catalog, const std::string& split);

std::vector<ImageSize> sizes_of(const ItemSources& from);

Items image_items(const ItemSources& from);
// One item per group in `from.own_groups`. Throws Errc::bad_input if a group has several classes.
Items group_items(const ItemSources& from);
// Picks at most `most` fragments as items, in ascending order. They are spread as evenly as
// possible over the classes, and within a class over the sources.
Items fragment_items(const ItemSources& from, std::uint64_t most);

// Whether at least two classes have enough groups to estimate the accuracy.
bool can_be_measured(const Items& items);

// Assigns each item one of at most `most` folds, stratified by class, with groups kept together.
std::vector<std::uint32_t> folds_of(const Items& items, std::size_t most, std::uint64_t seed);

}  // namespace frag::trainer
