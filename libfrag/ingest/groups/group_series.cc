// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/group_series.h"

#include <algorithm>
#include <cstring>
#include <iterator>
#include <map>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/similarity/cohesion.h"

namespace frag {
namespace {

constexpr double kLevelOfSeries = 0.001, kCorrelationOfSeries = 0.25;

using SourceRow = std::vector<std::uint32_t>;

// A series continues across the folders of splits.
std::string without_splits(const std::string& path) {
  std::vector<std::string> parts = split_text(path, '/');
  std::erase_if(parts, [](const std::string& part) { return split_named(part).has_value(); });
  return join(parts, "/");
}

// Joins neighbouring stretches of `row`, the most similar first, while their members have a mean
// correlation of `least`.
void join_stretches(const SourceRow& row, const std::vector<Appearance>& means, double least,
                    Partition& series) {
  std::vector<Appearance> sums;  // of each stretch, at its beginning
  std::set<std::size_t> borders{row.size()};
  for (const std::uint32_t source : row) {
    borders.insert(sums.size());
    sums.push_back(means[source]);
  }
  keep_deviations(sums);
  const auto before = [&](std::size_t border) { return *std::prev(borders.find(border)); };
  const auto after = [&](std::size_t border) { return *borders.upper_bound(border); };
  std::vector<double> across(row.size());
  std::set<std::pair<double, std::size_t>> by_likeness;
  const auto measure = [&](std::size_t border) {
    if (border == 0 || border == row.size()) return;
    by_likeness.erase({across[border], border});
    const std::size_t pairs = (border - before(border)) * (after(border) - border);
    across[border] =
        scalar_product(sums[before(border)], sums[border]) / static_cast<double>(pairs);
    by_likeness.emplace(across[border], border);
  };
  for (const std::size_t border : borders) measure(border);
  while (!by_likeness.empty() && by_likeness.rbegin()->first >= least) {
    const std::size_t border = by_likeness.extract(std::prev(by_likeness.end())).value().second;
    const std::size_t begin = before(border);
    add_to(sums[begin], sums[border]);
    borders.erase(border);
    measure(begin);
    measure(after(begin));
  }
  for (std::size_t i = 1; i < row.size(); ++i) {
    if (!borders.contains(i)) series[row[i]] = series[row[i - 1]];
  }
}

}  // namespace

std::vector<Appearance> means_of(const Partition& parts, std::span<const Appearance> appearances) {
  std::vector<float> sizes(parts.size());
  for (const std::uint32_t part : parts) ++sizes[part];
  std::vector<Appearance> means(parts.size());
  for (std::size_t i = 0; i < parts.size(); ++i)
    add_to(means[parts[i]], appearances[i], 1 / sizes[parts[i]]);
  return means;
}

std::optional<ImageSeries> find_series(const NamedSources& sources, const Partition& groups,
                                       std::span<const Appearance> appearances) {
  const Partition units = intersected(groups, sources.classes);
  const std::vector<Appearance> means = means_of(units, appearances);
  std::map<std::uint32_t, SourceRow> rows;  // by class
  for (std::uint32_t i = 0; i < units.size(); ++i) {
    if (units[i] == i) rows[sources.classes[i]].push_back(i);
  }
  std::vector<std::string> names(units.size());
  std::ranges::transform(sources.names, names.begin(), without_splits);
  std::vector<GroupMember> couples;
  for (auto& [label, row] : rows) {
    std::ranges::stable_sort(row, [&](std::uint32_t a, std::uint32_t b) {
      return ::strverscmp(names[a].c_str(), names[b].c_str()) < 0;
    });
    for (std::uint32_t i = 0; i < row.size(); ++i) couples.push_back({label, i / 2, means[row[i]]});
  }
  const Cohesion cohesion = cohesion_of(couples, kLevelOfSeries);
  if (!cohesion.is_significant || cohesion.correlation < kCorrelationOfSeries) return std::nullopt;
  Partition series = units;
  // Less than half, because a specimen that is divided flatters the test, and two joined ones do
  // not.
  for (const auto& [label, row] : rows)
    join_stretches(row, means, cohesion.correlation / 3, series);
  return ImageSeries{partition_by(units.size(), [&](std::uint32_t i) { return series[units[i]]; }),
                     cohesion.correlation};
}

}  // namespace frag
