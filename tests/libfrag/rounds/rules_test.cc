// SPDX-License-Identifier: Apache-2.0
//
// Compares the steps of each rule with steps worked by hand. Floats hold the numbers exactly,
// unless a test says otherwise.
#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <limits>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/rounds/job_spec.h"
#include "libfrag/rounds/rules/catalog.h"
#include "tests/support/source_file.h"

namespace frag::rounds {
namespace {

using Catch::Matchers::Contains;
using Floats = std::vector<float>;

// Applies a rule to one tensor in memory.
class Server {
 public:
  Server(const RuleSpec& spec, Floats weights)
      : spec_(complete(spec)), weights_(std::move(weights)) {}

  Step step;  // the inputs of the next step; missing contributions are all zeros

  const Floats& add(const std::vector<Floats>& changes) {
    run(changes, &Rule::parameter);
    ++step.number;
    return weights_;
  }
  const Floats& statistics(const std::vector<Floats>& values) {
    run(values, &Rule::buffer);
    return weights_;
  }
  std::int64_t counter(std::int64_t base, const std::vector<std::int64_t>& values) const {
    Step given = step;
    given.contributions.resize(values.size());
    std::int64_t next = 0;
    std::vector<std::span<const std::int64_t>> results;
    for (const std::int64_t& value : values) results.emplace_back(&value, 1);
    make_rule(spec_, given)->counter({tensor_, 0, {&base, 1}, results, {&next, 1}, {}});
    return next;
  }
  const std::vector<Floats>& memory() const { return memory_; }

 private:
  void run(const std::vector<Floats>& given, void (Rule::*handle)(const Block<float>&) const) {
    step.contributions.resize(given.size());
    const auto rule = make_rule(spec_, step);
    memory_.resize(rule->memory().size(), Floats(weights_.size()));
    Floats next(weights_.size());
    Block<float> block{
        tensor_, 0, weights_, {given.begin(), given.end()}, next, {memory_.begin(), memory_.end()}};
    (*rule.*handle)(block);
    weights_ = next;
  }

  RuleSpec spec_;
  TensorInfo tensor_;
  Floats weights_;
  std::vector<Floats> memory_;
};

Floats shuffled(const Floats& floats, SplitMix64& random) {
  Floats mixed = floats;
  for (std::size_t i = mixed.size(); i > 1; --i) std::swap(mixed[i - 1], mixed[random.below(i)]);
  return mixed;
}

std::string refusal(const RuleSpec& rule, const TrainSpec& local = {}) {
  try {
    local_pull(complete(rule), local);
    return {};
  } catch (const Error& error) {
    return error.what();
  }
}

}  // namespace

TEST_CASE("mean: all results have equal weight") {
  // 10 - (1 + 2 + 6) / 3
  CHECK(Server({"mean", {}}, {10}).add({{1}, {2}, {6}}) == Floats{7});
  CHECK(Server({"mean", {}}, {10}).statistics({{1}, {2}, {6}}) == Floats{3});
  CHECK(Server({"mean", {}}, {0}).counter(1000, {7, 9}) == 9);
}

TEST_CASE("mean: by fragments, a result without a count gets the smallest weight") {
  Server server({"mean", {{"by_fragments", 1}}}, {10});
  server.step.contributions = {{.fragments = 300}, {.fragments = 100}, {.fragments = 0}};
  // (300 x 2 + 100 x 5 + 100 x 15) / 500 = 5.2; 10 - 5.2
  CHECK(server.add({{2}, {5}, {15}}) == Floats{4.8f});
}

TEST_CASE("fedprox: the server takes the mean and the worker gets mu") {
  CHECK(Server({"fedprox", {}}, {10}).add({{1}, {2}, {6}}) == Floats{7});
  CHECK(local_pull(complete({"fedprox", {{"mu", 0.5}}}), {}).proximal == 0.5);
  CHECK(local_pull(complete({"mean", {}}), {}).proximal == 0);
}

TEST_CASE("fedavgm: two steps match the formula") {
  Server server({"fedavgm", {{"momentum", 0.5}, {"rate", 2}}}, {10});
  // V = 0.5 x 0 + 1 = 1; W = 10 - 2 x 1
  CHECK(server.add({{0}, {2}}) == Floats{8});
  // V = 0.5 x 1 + 3 = 3.5; W = 8 - 2 x 3.5
  CHECK(server.add({{3}, {3}}) == Floats{1});
  CHECK(server.memory() == std::vector<Floats>{{3.5}});
}

TEST_CASE("fedavgm: the last version of a job is the mean of its last versions") {
  // Without momentum, the versions are 8, 5 and 1. Half of three rounds, rounded up, is two.
  Server server({"fedavgm", {{"momentum", 0}, {"average", 0.5}}}, {10});
  server.step.last = 3;
  CHECK(server.add({{2}}) == Floats{8});
  CHECK(server.add({{3}}) == Floats{5});
  CHECK(server.add({{4}}) == Floats{3});
}

TEST_CASE("fedavgm: a round without results leaves the last version a mean of weights") {
  Server server({"fedavgm", {{"momentum", 0}, {"average", 0.5}}}, {10});
  server.step.last = 3;
  CHECK(server.add({{2}}) == Floats{8});
  server.step.number = 3;
  // The mean of 8 and 8 - 4.
  CHECK(server.add({{4}}) == Floats{6});
}

TEST_CASE("diloco: two steps match the formula") {
  Server server({"diloco", {{"momentum", 0.5}, {"rate", 1}}}, {10});
  // V = 1; W = 10 - (1 + 0.5 x 1)
  CHECK(server.add({{0}, {2}}) == Floats{8.5});
  // V = 0.5 x 1 + 2 = 2.5; W = 8.5 - (2 + 0.5 x 2.5)
  CHECK(server.add({{2}, {2}}) == Floats{5.25});
  CHECK(server.memory() == std::vector<Floats>{{2.5}});
}

TEST_CASE("fedadam: two steps match the formula") {
  Server server({"fedadam", {{"rate", 1}, {"beta1", 0.5}, {"beta2", 0.75}, {"tau", 0.5}}}, {10});
  // D = 2: M = 0.5 x 2 = 1, V = 0.25 x 4 = 1; W = 10 - 1 / (1 + 0.5)
  CHECK(server.add({{1}, {3}}) == Floats{static_cast<float>(10 - 1 / 1.5)});
  CHECK(server.memory() == std::vector<Floats>{{1}, {1}});
  // D = 5: M = 0.5 + 2.5 = 3, V = 0.75 + 0.25 x 25 = 7; W = 9.3333330 - 3 / (sqrt 7 + 0.5)
  const double before = static_cast<float>(10 - 1 / 1.5);
  CHECK(server.add({{5}, {5}}) == Floats{static_cast<float>(before - 3 / (std::sqrt(7.0) + 0.5))});
  CHECK(server.memory() == std::vector<Floats>{{3}, {7}});
}

TEST_CASE("median: an even number of results gives the mean of the middle two") {
  CHECK(Server({"median", {}}, {10}).add({{100}, {1}, {-3}}) == Floats{9});
  CHECK(Server({"median", {}}, {10}).add({{100}, {1}, {-3}, {2}}) == Floats{8.5});
  CHECK(Server({"median", {}}, {10}).add({{4}}) == Floats{6});
  CHECK(Server({"median", {}}, {10}).statistics({{5}, {7}, {1000}}) == Floats{7});
  CHECK(Server({"median", {}}, {0}).counter(0, {3, 2}) == 3);
}

TEST_CASE("trimmed_mean: the number left out at each end is rounded down") {
  // 0.4 x 5 = 2 at each end leaves 3. 0.2 x 5 = 1 (though not exactly in binary) leaves 2, 3, 7.
  const std::vector<Floats> changes{{7}, {-50}, {2}, {900}, {3}};
  CHECK(Server({"trimmed_mean", {{"trimmed", 0.4}}}, {10}).add(changes) == Floats{7});
  CHECK(Server({"trimmed_mean", {{"trimmed", 0.2}}}, {10}).add(changes) == Floats{6});
  CHECK(Server({"trimmed_mean", {{"trimmed", 0.2}}}, {10}).statistics(changes) == Floats{4});
  // 0.2 x 4 = 0.8 leaves out none: (7 - 50 + 2 + 901) / 4
  CHECK(Server({"trimmed_mean", {{"trimmed", 0.2}}}, {0}).add({{7}, {-50}, {2}, {901}}) ==
        Floats{-215});
}

TEST_CASE("norm_clip: a change above the limit is scaled down to it") {
  Server server({"norm_clip", {{"norm", 2}}}, {10});
  server.step.contributions = {{.norm = 8}, {.norm = 1}, {.norm = 2}};
  // (2/8 x 8 + 1 + 3) / 3
  CHECK(server.add({{8}, {1}, {3}}) == Floats{8});
}

TEST_CASE("norm_clip: the default limit is the median of the norms") {
  Server server({"norm_clip", {}}, {10});
  server.step.contributions = {{.norm = 16}, {.norm = 1}, {.norm = 3}, {.norm = 5}};
  // limit (3 + 5) / 2 = 4: 4/16 and 4/5; (4/16 x 16 + 0 + 0 + 4/5 x 5) / 4
  CHECK(server.add({{16}, {0}, {0}, {5}}) == Floats{8});
}

TEST_CASE("norm_clip: changes of zero have no effect") {
  CHECK(Server({"norm_clip", {}}, {10}).add({{0}, {0}}) == Floats{10});
}

TEST_CASE("async: the change is multiplied by the rate") {
  CHECK(Server({"async", {}}, {10}).add({{4}}) == Floats{6});
  CHECK(Server({"async", {{"rate", 0.5}}}, {10}).add({{4}}) == Floats{8});
}

TEST_CASE("downpour: the change is subtracted as it is") {
  CHECK(Server({"downpour", {}}, {10}).add({{4}}) == Floats{6});
}

TEST_CASE("downpour: the server may have a rate, or Adagrad") {
  CHECK(Server({"downpour", {{"rate", 0.25}}}, {10}).add({{4}}) == Floats{9});
  Server adagrad({"downpour", {{"adagrad", 0.5}}}, {10});
  // 10 - 0.5 x 3 / 3, then - 0.5 x 4 / sqrt(9 + 16)
  CHECK(adagrad.add({{3}}) == Floats{9.5});
  CHECK(adagrad.add({{4}})[0] == Approx(9.1));
}

TEST_CASE("settings that 0.1.0 does not know are written only if they are set") {
  CHECK(to_json(complete({"downpour", {}})).size() == 1);
  CHECK(to_json(complete({"downpour", {{"rate", 0.5}}}))["rate"] == 0.5);
  CHECK_FALSE(to_json(complete({"aeasgd", {}})).contains("after"));
  CHECK_FALSE(to_json(complete({"fedbuff", {}})).contains("by_count"));
}

TEST_CASE("dynsgd: the change is divided by its staleness plus one") {
  Server server({"dynsgd", {}}, {10});
  server.step.contributions = {{.staleness = 3}};
  CHECK(server.add({{8}}) == Floats{8});
}

TEST_CASE("adag: the change is divided by the window") {
  Server server({"adag", {}}, {10});
  server.step.window = 4;
  CHECK(server.add({{8}}) == Floats{8});
}

TEST_CASE("aeasgd, eamsgd: worker and server move towards each other by the same amount") {
  TrainSpec local;
  local.learning_rate = 0.1;
  local.optimizer = OptimiserKind::nesterov;
  for (const char* name : {"aeasgd", "eamsgd"}) {
    // a = 5 x 0.1 = 1/2, W = 14, C = 10: E = 2, so the worker moves to 12 and sends -2.
    CHECK(local_pull(complete({name, {}}), local).elastic == 0.5);
    CHECK(Server({name, {}}, {10}).add({{-2}}) == Floats{12});
  }
}

TEST_CASE("fedbuff: older results have less weight") {
  Server server({"fedbuff", {{"buffer", 2}, {"rate", 2}}}, {10});
  server.step.contributions = {{.staleness = 0}, {.staleness = 3}};
  // weights 1 and 1/2: (1 x 2 + 1/2 x 5) / 1.5 = 3; 10 - 2 x 3
  CHECK(server.add({{2}, {5}}) == Floats{4});
  CHECK(results_a_step(complete({"fedbuff", {{"buffer", 2}}})) == 2);
}

TEST_CASE("fedbuff: the paper divides by the number of results") {
  Server server({"fedbuff", {{"buffer", 2}, {"by_count", 1}}}, {10});
  server.step.contributions = {{.staleness = 3}, {.staleness = 3}};
  CHECK(server.add({{4}, {8}}) == Floats{7});  // 10 - (1/2 x 4 + 1/2 x 8) / 2
}

TEST_CASE("asynchronous statistics move in proportion to the results per node") {
  Server server({"downpour", {}}, {10});
  server.step.nodes = 4;
  // 10 + (18 - 10) / 4
  CHECK(server.statistics({{18}}) == Floats{12});
  Server buffered({"fedbuff", {}}, {10});
  buffered.step.nodes = 2;
  buffered.step.contributions = {{}, {}, {}};
  // more results than nodes: the full way to (1 + 2 + 6) / 3
  CHECK(buffered.statistics({{1}, {2}, {6}}) == Floats{3});
}

TEST_CASE("asynchronous counters never decrease") {
  CHECK(Server({"async", {}}, {0}).counter(100, {40}) == 100);
  CHECK(Server({"async", {}}, {0}).counter(100, {140}) == 140);
}

TEST_CASE("every rule gives finite weights, even for the largest changes") {
  const float largest = std::numeric_limits<float>::max();
  for (const RuleInfo& info : list_rules()) {
    INFO(info.name);
    Server server({info.name, {}}, {largest, -largest});
    for (int n = 0; n < 3; ++n) {
      const Floats& weights = server.add({{-largest, largest}});
      CHECK(std::all_of(weights.begin(), weights.end(), [](float w) { return std::isfinite(w); }));
    }
  }
}

TEST_CASE("median and trimmed mean do not depend on the order of the results") {
  SplitMix64 random(7);
  const std::string name = GENERATE("median", "trimmed_mean");
  for (std::size_t n = 1; n <= 40; ++n) {
    Floats column(n);
    for (float& value : column) value = static_cast<float>(random.below(9)) / 7 - 0.5f;
    if (n > 2) column[0] = -0.0f, column[1] = 0.0f;
    const auto result = [&](const Floats& values) {
      std::vector<Floats> changes;
      for (const float value : values) changes.push_back({value});
      return Server({name, {}}, {0.25f}).add(changes);
    };
    const Floats expected = result(column);
    for (int trial = 0; trial < 5; ++trial) REQUIRE(result(shuffled(column, random)) == expected);
  }
}

TEST_CASE("the median of random columns equals that of sorted columns") {
  SplitMix64 random(8);
  for (const std::size_t n : {2u, 3u, 7u, 16u, 33u, 100u}) {
    std::vector<Floats> changes(n, Floats(700));
    for (Floats& change : changes) {
      for (float& value : change) value = static_cast<float>(random.uniform() - 0.5);
    }
    const Floats weights = Server({"median", {}}, Floats(700)).add(changes);
    std::size_t wrong = 0;
    for (std::size_t e = 0; e < 700; ++e) {
      std::vector<double> column;
      for (const Floats& change : changes) column.push_back(change[e]);
      std::sort(column.begin(), column.end());
      wrong += weights[e] != static_cast<float>(0 - (column[(n - 1) / 2] + column[n / 2]) / 2);
    }
    CHECK(wrong == 0);
  }
}

TEST_CASE("the message names an invalid rule or setting") {
  CHECK_THAT(refusal({"means", {}}),
             Contains("there is no rule \"means\"; the rules are mean, fedavgm"));
  CHECK_THAT(refusal({"mean", {{"rate", 1}}}), Contains("has no setting \"rate\""));
  CHECK_THAT(refusal({"trimmed_mean", {{"trimmed", 0.5}}}),
             Contains("\"trimmed\" must be from 0.0 to 0.49"));
  CHECK_THAT(refusal({"fedbuff", {{"buffer", 2.5}}}),
             Contains("\"buffer\" must be a whole number"));
  CHECK_THAT(refusal({"adag", {}}), Contains("set \"steps\" of \"local\""));
  CHECK_THAT(refusal({"aeasgd", {{"rho", 200}}}), Contains("must be above 0 and at most 1"));
  CHECK_THAT(refusal({"eamsgd", {}}), Contains("set \"optimizer\" of \"local\" to \"nesterov\""));
}

TEST_CASE("docs/reference/rules.md describes every rule and setting") {
  const std::string page = read_file(test::source_file("docs/reference/rules.md"));
  for (const RuleInfo& info : list_rules()) {
    CHECK_THAT(page, Contains("**`" + info.name + "`**"));
    for (const RuleSetting& setting : info.settings) CHECK_THAT(page, Contains("`" + setting.key));
  }
}

}  // namespace frag::rounds
