// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/warnings.h"

#include <map>
#include <set>

#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kFewestFragments = 30;
constexpr std::size_t kFewestGroups = 3;
constexpr std::size_t kNamedClasses = 5;

std::string first_of(std::vector<std::string> classes) {
  const std::size_t all = classes.size();
  classes.resize(std::min(kNamedClasses, all));
  return join(classes, ", ") +
         (all > classes.size() ? " and " + format_count(all - classes.size()) + " more" : "");
}

std::string lacking_classes(const MeasuredSet& set, const std::vector<std::string>& classes,
                            const std::string& unit) {
  const std::set present(set.truth.begin(), set.truth.end());
  std::vector<std::string> lacking;
  for (std::uint32_t c = 0; c < classes.size(); ++c) {
    if (!present.contains(c)) lacking.push_back(classes[c]);
  }
  return lacking.empty() ? ""
                         : "no " + unit + " of " + first_of(std::move(lacking)) +
                               " was measured; the means are over the other classes";
}

std::string small_classes(const MeasuredSet& set, const std::vector<std::string>& classes) {
  std::vector<std::uint64_t> fragments(classes.size());
  std::vector<std::set<std::uint32_t>> groups(classes.size());
  for (std::size_t i = 0; i < set.truth.size(); ++i) {
    ++fragments[set.truth[i]];
    groups[set.truth[i]].insert(set.groups[i]);
  }
  std::vector<std::string> few;
  for (std::size_t c = 0; c < classes.size(); ++c) {
    if (fragments[c] == 0) continue;
    if (fragments[c] >= kFewestFragments && groups[c].size() >= kFewestGroups) continue;
    few.push_back(classes[c] + " (" + count_of(fragments[c], "fragment") + " of " +
                  count_of(groups[c].size(), "specimen") + ")");
  }
  if (few.empty()) return "";
  return "too few fragments or specimens for reliable scores: " + first_of(std::move(few));
}

std::vector<std::string> seen_warnings(const SeenCounts& seen) {
  const auto of_all = [&seen](std::uint64_t count) {
    return format_count(count) + " of " + count_of(seen.all(), "measured source");
  };
  std::vector<std::string> warnings;
  if (seen.trained > 0) {
    warnings.push_back("the network was trained on " + of_all(seen.trained) +
                       ", so this is not a test of new images");
  }
  if (seen.cannot_tell > 0) {
    warnings.push_back("cannot tell whether the network was trained on " +
                       of_all(seen.cannot_tell) + ": " + seen.doubt);
  }
  if (seen.validated > 0) {
    warnings.push_back(of_all(seen.validated) +
                       " validated the training and chose its epoch or calibration, so scores are "
                       "too good; measure on another split");
  }
  if (seen.related > 0) {
    warnings.push_back("training has used copies or specimens of " + of_all(seen.related) +
                       ", such as " + seen.related_pair +
                       ", so these figures may be too good; take such images out of the test");
  }
  return warnings;
}

}  // namespace

SeenCounts count_seen(const std::vector<std::uint32_t>& sources, const ModelCard& card,
                      const Catalog& catalog) {
  const SeenSources seen = seen_by(card);
  const SeenCheck check(seen, catalog);
  SeenCounts counts{.doubt = check.doubt(), .only_files = check.compares_only_files()};
  const std::set measured(sources.begin(), sources.end());
  const SourceTable& table = catalog.sources();
  std::set<std::string> groups;
  std::map<std::string, std::uint32_t> seen_member;  // of those groups, if it is not measured
  for (const std::uint32_t source : measured) groups.emplace(table.group(source));
  for (std::uint32_t i = 0; i < table.size(); ++i) {
    const std::string group(table.group(i));
    if (measured.contains(i) || !groups.contains(group)) continue;
    if (check.trained(i) == Answer::yes || check.validated(i)) seen_member.emplace(group, i);
  }
  for (const std::uint32_t source : measured) {
    const Answer trained = check.trained(source);
    counts.trained += trained == Answer::yes ? 1 : 0;
    counts.cannot_tell += trained == Answer::cannot_tell ? 1 : 0;
    counts.not_trained += trained == Answer::no ? 1 : 0;
    counts.validated += trained != Answer::yes && check.validated(source) ? 1 : 0;
    const auto member = seen_member.find(std::string(table.group(source)));
    if (trained != Answer::no || check.validated(source) || member == seen_member.end()) continue;
    if (++counts.related == 1) {
      counts.related_pair =
          std::string(table.name(source)) + " and " + std::string(table.name(member->second));
    }
  }
  return counts;
}

std::vector<std::string> evaluation_warnings(const MeasuredSet& set,
                                             const std::vector<std::string>& classes,
                                             const SeenCounts& seen, const std::string& unit) {
  std::vector<std::string> warnings = seen_warnings(seen);
  warnings.push_back(lacking_classes(set, classes, unit));
  if (unit == "fragment") warnings.push_back(small_classes(set, classes));
  std::erase(warnings, "");
  return warnings;
}

}  // namespace frag::trainer
