// SPDX-License-Identifier: Apache-2.0
//
// What a site says about a model on its held-out groups: counts that add up to a verdict over all
// sites, and a few figures of its own. Values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer {

// Per item.
struct SiteTest {
  std::size_t classes = 0;
  std::vector<std::uint32_t> truth{}, groups{};
  std::vector<float> joint{};  // [items, classes]: the logits of the joint model
  std::vector<float> alone{};  // the same of the site's own; empty if there is none
};

// Without the classes that have fewer than `floor` groups in it.
SiteTest above_floor(const SiteTest& test, std::size_t floor);

// Per class: how often each class is answered, its groups, and its loss at several temperatures.
// Then the number of groups.
std::size_t tally_length(std::size_t classes);
std::vector<std::int64_t> tally_of(const SiteTest& test);

// Both take a total of tallies. The interval is wide: it takes a group to be right or wrong as a
// whole. Errc::bad_input if the counts are impossible.
Verdict verdict_of_tally(std::span<const std::int64_t> tally,
                         const std::vector<std::string>& classes, const std::string& unit,
                         bool cross_validated);
// The one with the least loss; absent if nothing was tested.
std::optional<double> temperature_of_tally(std::span<const std::int64_t> tally,
                                           std::size_t classes);

// Balanced accuracies at one site.
struct SiteScore {
  std::size_t items = 0, groups = 0, classes = 0;
  double accuracy = 0;
  Interval interval{};

  // Both models choose among the site's own classes only, since one of them knows no others.
  struct Comparison {
    double joint = 0, alone = 0;
    double error = 0;  // the standard error of their difference

    // "better", "worse" or "no clear difference"
    const char* word() const;
  };
  std::optional<Comparison> comparison{};
};

// `own` has a flag per class. Absent without items.
std::optional<SiteScore> score_of(const SiteTest& test, const std::vector<bool>& own,
                                  bool cross_validated);

// An empty object stands for an absent score. Errc::bad_input names the key.
Json to_json(const std::optional<SiteScore>& score);
std::optional<SiteScore> site_score_from_json(const Json& json, const std::string& site);

}  // namespace frag::trainer
