// SPDX-License-Identifier: Apache-2.0
#include "tools/split_table.h"

#include <algorithm>
#include <format>
#include <iostream>
#include <map>
#include <set>

#include "libfrag/base/text.h"

namespace frag {

namespace {

// The number of groups, by split and class.
auto count_specimens(const Catalog& catalog) {
  using Place = std::pair<std::string_view, std::string_view>;
  std::set<std::pair<Place, std::string_view>> seen;
  std::map<Place, std::uint64_t> counts;
  for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
    for (const ClassRun& run : catalog.runs(i)) {
      const Place place(catalog.sources().split(i), catalog.classes()[run.class_number]);
      if (seen.emplace(place, catalog.sources().group(i)).second) ++counts[place];
    }
  }
  return counts;
}

}  // namespace

Json splits_json(const Catalog& catalog) {
  const auto specimens = count_specimens(catalog);
  Json json = Json::object();
  for (const std::string& split : catalog.splits()) json[split] = Json::object();
  for (const SplitCount& count : count_splits(catalog)) {
    json[count.split][count.class_name] = {
        {"sources", count.sources},
        {"fragments", count.fragments},
        {"specimens", specimens.at({count.split, count.class_name})}};
  }
  return json;
}

std::string padded(const std::string& text, std::size_t columns) {
  const auto letters = static_cast<std::size_t>(
      std::count_if(text.begin(), text.end(), [](char c) { return (c & 0xc0) != 0x80; }));
  return text + std::string(letters < columns ? columns - letters : 1, ' ');
}

void print_splits(const Catalog& catalog, bool with_specimens) {
  const auto row = [&](const std::string& split, const std::string& name,
                       const std::string& sources, const std::string& fragments,
                       const std::string& specimens) {
    std::cout << padded(split, 10) << padded(name, 24)
              << std::format("{:>9}{:>14}", sources, fragments)
              << (with_specimens ? std::format("{:>14}\n", specimens) : "\n");
  };
  const auto specimens = count_specimens(catalog);
  row("split", "class", "sources", "fragments", "specimens");
  for (const SplitCount& count : count_splits(catalog)) {
    row(count.split, count.class_name, format_count(count.sources), format_count(count.fragments),
        format_count(specimens.at({count.split, count.class_name})));
  }
}

}  // namespace frag
