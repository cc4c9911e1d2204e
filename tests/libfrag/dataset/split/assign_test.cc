// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/split/assign.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/random.h"

using namespace frag;

namespace {

// Random groups of several sources; some groups have sources of two classes.
std::vector<SplitItem> random_items(SplitMix64& random, std::size_t classes,
                                    std::size_t groups_a_class) {
  std::vector<SplitItem> items;
  for (std::uint32_t c = 0; c < classes; ++c) {
    for (std::size_t g = 0; g < groups_a_class; ++g) {
      const std::string group = "g" + std::to_string(c) + "-" + std::to_string(g);
      const std::uint64_t sources = 1 + random.below(4);
      for (std::uint64_t i = 0; i < sources; ++i)
        items.push_back({group, c, 100 + random.below(50)});
      if (random.below(10) == 0)
        items.push_back({group, (c + 1) % static_cast<std::uint32_t>(classes), 1});
    }
  }
  return items;
}

}  // namespace

TEST_CASE("no group is in two splits, for random groups") {
  SplitMix64 random(31);
  for (int trial = 0; trial < 200; ++trial) {
    const auto items = random_items(random, 1 + random.below(5), 3 + random.below(20));
    const auto chosen = choose_splits(items, parse_split("70/15/15"), random.next());
    std::map<std::string, std::uint32_t> split_of;
    for (std::size_t i = 0; i < items.size(); ++i) {
      REQUIRE(split_of.emplace(items[i].group, chosen[i]).first->second == chosen[i]);
    }
  }
}

TEST_CASE("every split has every class") {
  SplitMix64 random(32);
  for (int trial = 0; trial < 200; ++trial) {
    const std::size_t classes = 1 + random.below(5);
    const auto items = random_items(random, classes, 3 + random.below(4));
    const auto chosen = choose_splits(items, parse_split("90/5/5"), random.next());
    std::set<std::pair<std::uint32_t, std::uint32_t>> seen;
    for (std::size_t i = 0; i < items.size(); ++i) seen.emplace(chosen[i], items[i].class_number);
    REQUIRE(seen.size() >= classes * 3);
  }
}

TEST_CASE("with many groups every class comes close to the requested shares") {
  SplitMix64 random(33);
  const auto items = random_items(random, 4, 60);
  const auto splits = parse_split("70/15/15");
  const auto chosen = choose_splits(items, splits, 5);
  std::map<std::uint32_t, std::map<std::uint32_t, double>> fragments;
  std::map<std::uint32_t, double> total;
  for (std::size_t i = 0; i < items.size(); ++i) {
    fragments[items[i].class_number][chosen[i]] += static_cast<double>(items[i].fragments);
    total[items[i].class_number] += static_cast<double>(items[i].fragments);
  }
  for (const auto& [number, by_split] : fragments) {
    for (const auto& [split, count] : by_split)
      CHECK(count / total[number] == Approx(splits[split].share).margin(0.01));
  }
}

TEST_CASE("only the seed changes the split") {
  SplitMix64 random(34);
  const auto items = random_items(random, 3, 20);
  const auto splits = parse_split("80/20");
  CHECK(choose_splits(items, splits, 1) == choose_splits(items, splits, 1));
  CHECK(choose_splits(items, splits, 1) != choose_splits(items, splits, 2));
}

TEST_CASE("k folds differ by at most one group, and each has every class") {
  std::vector<SplitItem> items;
  for (std::uint32_t c = 0; c < 2; ++c) {
    for (int g = 0; g < 10; ++g)
      items.push_back({"c" + std::to_string(c) + "g" + std::to_string(g), c, 100});
  }
  const auto chosen = choose_splits(items, make_folds(5), 3);
  std::map<std::pair<std::uint32_t, std::uint32_t>, int> count;
  for (std::size_t i = 0; i < items.size(); ++i) ++count[{items[i].class_number, chosen[i]}];
  CHECK(count.size() == 10);
  for (const auto& [cell, groups] : count) CHECK(groups == 2);
}

TEST_CASE("a class with two groups is in two of three splits") {
  const std::vector<SplitItem> items = {
      {"x", 0, 10}, {"y", 0, 10}, {"p", 1, 1}, {"q", 1, 1}, {"r", 1, 1}};
  for (const Splitter splitter : {Splitter::v1, Splitter::v2}) {
    const auto chosen = choose_splits(items, parse_split("70/15/15"), 1, splitter);
    CHECK(chosen[0] != chosen[1]);
  }
}

TEST_CASE("the order of the items has no effect on the split") {
  SplitMix64 random(35);
  auto items = random_items(random, 3, 8);
  const auto splits = parse_split("70/15/15");
  std::map<std::string, std::uint32_t> split_of;
  const auto chosen = choose_splits(items, splits, 1);
  for (std::size_t i = 0; i < items.size(); ++i) split_of[items[i].group] = chosen[i];
  std::reverse(items.begin(), items.end());
  const auto again = choose_splits(items, splits, 1);
  for (std::size_t i = 0; i < items.size(); ++i) CHECK(again[i] == split_of.at(items[i].group));
}

TEST_CASE("splitter 1 gives the splits of version 0.1.0") {
  std::vector<SplitItem> items;
  for (std::uint32_t i = 0; i < 10; ++i) {
    items.push_back({"g" + std::to_string(i), i % 2, i % 3 + 1});
    if (i % 4 == 0) items.push_back({"g" + std::to_string(i), 1 - i % 2, 1});
  }
  const std::vector<std::pair<std::uint64_t, std::string>> expected = {{1, "1000020021"},
                                                                       {2, "0211000120"}};
  for (const auto& [seed, wanted] : expected) {
    const auto chosen = choose_splits(items, parse_split("50/25/25"), seed, Splitter::v1);
    std::string found(10, ' ');
    for (std::size_t i = 0; i < items.size(); ++i)
      found[static_cast<std::size_t>(items[i].group[1] - '0')] = static_cast<char>('0' + chosen[i]);
    CHECK(found == wanted);
  }
}

TEST_CASE("shares are read in any unit, and a zero in the middle leaves val out") {
  CHECK(parse_split("7/1.5/1.5").size() == 3);
  CHECK(parse_split("80/0/20").size() == 2);
  CHECK(parse_split("80/20")[1].name == "test");
  for (const char* wrong : {"", "0", "0/0/0", "none", "a/b", "70/-15/45", "1/2/3/4", "trian"}) {
    INFO(wrong);
    CHECK_THROWS_AS(parse_split(wrong), Error);
  }
}

TEST_CASE("a single split is given by its name or by zeros for the others") {
  const std::vector<std::pair<const char*, std::string>> ways = {
      {"train", "train"}, {"100", "train"}, {"80", "train"},  {"100/0/0", "train"},
      {"val", "val"},     {"test", "test"}, {"0/0/1", "test"}};
  for (const auto& [text, name] : ways) {
    INFO(text);
    const auto splits = parse_split(text);
    REQUIRE(splits.size() == 1);
    CHECK(splits[0].name == name);
    CHECK(splits[0].share == 1);
    CHECK(choose_splits(std::vector<SplitItem>{{"only", 0, 1}}, splits, 1) ==
          std::vector<std::uint32_t>{0});
  }
}

TEST_CASE("the error for too few specimens suggests a split that works") {
  const std::vector<SplitItem> one = {{"x", 0, 10}}, two = {{"x", 0, 10}, {"y", 0, 10}};
  for (const char* split : {"70/15/15", "80/20", "5 folds"})
    CHECK_THROWS_WITH(choose_splits(one, parse_split(split), 1),
                      Catch::Contains("1 specimen for") && Catch::Contains("--split train"));
  CHECK_THROWS_WITH(choose_splits(two, parse_split("5 folds"), 1),
                    Catch::Contains("--split \"2 folds\""));
}

TEST_CASE("two groups for train, val and test are in train and test, and a note says so") {
  const std::vector<SplitItem> two = {{"x", 0, 40}, {"y", 1, 60}};
  const auto splits = parse_split("70/15/15");
  for (std::uint64_t seed = 1; seed <= 9; ++seed)
    CHECK(choose_splits(two, splits, seed) == std::vector<std::uint32_t>{2, 0});
  CHECK(note_on_splits(splits, std::vector<std::uint64_t>{60, 0, 40})
            .find("there is no split val, because there are too few specimens") == 0);
}

TEST_CASE("percentages that do not sum to 100 give a note, ratios do not") {
  CHECK(note_on_shares("70/15") ==
        "the shares 70/15 sum to 85, so they count as 82.4/17.6 percent");
  CHECK(note_on_shares("70/20/20") ==
        "the shares 70/20/20 sum to 110, so they count as 63.6/18.2/18.2 percent");
  for (const char* fine :
       {"70/15/15", "80/20", "33/33/33", "2/1", "7/2/1", "0.8/0.2", "5 folds", "train", "100"})
    CHECK(note_on_shares(fine).empty());
}

TEST_CASE("splits far off their shares give a note, close ones do not") {
  const auto splits = parse_split("70/15/15");
  CHECK(note_on_splits(splits, std::vector<std::uint64_t>{71, 15, 14}).empty());
  CHECK(note_on_splits(splits, std::vector<std::uint64_t>{4, 1, 1}).find("66.7/16.7/16.7 %") !=
        std::string::npos);
}

TEST_CASE("a class that dominates few groups but occurs in many does not stop the split") {
  std::vector<SplitItem> items;
  for (int i = 0; i < 9; ++i) {
    const std::string group = "slide" + std::to_string(i);
    items.push_back({group, 0, i == 4 ? 10u : 100u});
    items.push_back({group, 1, 50});
  }
  const auto splits = choose_splits(items, parse_split("50/25/25"), 1);
  std::set<std::uint32_t> used;
  for (std::size_t i = 0; i < items.size(); i += 2) {
    CHECK(splits[i] == splits[i + 1]);
    used.insert(splits[i]);
  }
  CHECK(used.size() == 3);
}

TEST_CASE("split: with splitter 4, the test has three groups of each class that has ten") {
  SplitMix64 random(6);
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    const std::array<std::uint64_t, 4> groups{10, 10 + random.below(12), 3 + random.below(7),
                                              seed == 0 ? 60'000 : 1 + random.below(40)};
    std::vector<SplitItem> items;
    for (std::uint32_t c = 0; c < groups.size(); ++c) {
      // With an odd seed, the groups have several classes.
      const std::string name = seed % 2 == 1 ? "g" : "c" + std::to_string(c) + "-";
      for (std::uint64_t i = 0; i < groups[c]; ++i)
        items.push_back({name + std::to_string(i), c, 1 + random.below(500)});
    }
    const auto splits = choose_splits(items, parse_split("70/15/15"), seed, Splitter::v4);
    std::array<std::array<std::uint64_t, 3>, 4> counts{};
    for (std::size_t i = 0; i < items.size(); ++i) ++counts[items[i].class_number][splits[i]];
    for (std::size_t c = 0; c < groups.size(); ++c) {
      CAPTURE(seed, c);
      REQUIRE(counts[c][0] > 0);
      if (groups[c] >= 10) REQUIRE((counts[c][1] > 0 && counts[c][2] >= 3));
    }
  }
}

TEST_CASE("split: with splitter 3, train has every class") {
  SplitMix64 random(5);
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    std::vector<SplitItem> items;
    const std::uint64_t groups = 3 + random.below(30);
    for (std::uint64_t i = 0; i < groups; ++i)
      items.push_back({"g" + std::to_string(i), 0, 1 + random.below(10'000)});
    for (std::uint32_t rare = 1; rare < 6; ++rare) {
      for (std::uint64_t i = random.below(2); i < 2; ++i)
        items.push_back({"g" + std::to_string(random.below(groups)), rare, 1 + random.below(9)});
    }
    const auto splits = choose_splits(items, parse_split("20/40/40"), seed, Splitter::v3);
    std::set<std::uint32_t> learned;
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (splits[i] == 0) learned.insert(items[i].class_number);
    }
    REQUIRE(learned.size() == 6);
  }
}
