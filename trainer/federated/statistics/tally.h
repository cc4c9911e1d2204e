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

// A site's held-out items, each with its true class, its group and the models' logits.
struct SiteTest {
  std::size_t classes = 0;
  std::vector<std::uint32_t> truth{}, groups{};
  std::vector<float> joint{};  // [items, classes]: the logits of the joint model
  std::vector<float> alone{};  // [items, classes]: logits of the site's own model; may be empty
};

// `test` without the items of classes that have fewer than `floor` groups in it.
SiteTest above_floor(const SiteTest& test, std::size_t floor);

// The number of integers that tally_of() returns for that many classes.
std::size_t tally_length(std::size_t classes);
// Encodes a test as integers that add up over sites. Per class: its row of the confusion matrix,
// its groups, its logits' margin, and its loss at 49 temperatures. Last, the number of groups.
std::vector<std::int64_t> tally_of(const SiteTest& test);

// The verdict from a sum of tally_of() over sites. Its interval is wide, since it takes a group to
// be right or wrong as a whole. Errc::bad_input if the counts are impossible.
Verdict verdict_of_tally(std::span<const std::int64_t> tally,
                         const std::vector<std::string>& classes, const std::string& unit,
                         bool cross_validated);
// The softmax temperature with the least loss in a sum of tallies; absent if nothing was tested.
std::optional<double> temperature_of_tally(std::span<const std::int64_t> tally,
                                           std::size_t classes);

// Balanced accuracies at one site.
struct SiteScore {
  std::size_t items = 0, groups = 0, classes = 0;
  double accuracy = 0;
  Interval interval{};

  // The joint model against the site's own. Both choose only among the classes that the site has.
  struct Comparison {
    double joint = 0, alone = 0;
    double error = 0;  // the standard error of their difference

    // How the joint model compares, at the 95 % level: "better", "worse" or "no clear difference".
    const char* word() const;
  };
  std::optional<Comparison> comparison{};
};

// The balanced accuracies of `test`; absent if it is empty. `own` marks the classes of the site.
std::optional<SiteScore> score_of(const SiteTest& test, const std::vector<bool>& own,
                                  bool cross_validated);

// A score as JSON; {} if it is absent.
Json to_json(const std::optional<SiteScore>& score);
// Parses the score that `site` has sent; absent for {}. Errc::bad_input names a bad key.
std::optional<SiteScore> site_score_from_json(const Json& json, const std::string& site);

}  // namespace frag::trainer
