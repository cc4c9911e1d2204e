// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/hidden_groups.h"

#include <catch2/catch.hpp>

#include "libfrag/ingest/groups/name_parts.h"
#include "tests/libfrag/similarity/drawn_appearance.h"

using namespace frag;

namespace {

// 2 classes of 2 types of 3 patients, with 6 images each at 2 magnifications.
struct Study {
  static constexpr std::uint32_t kImages = 72;

  std::string path;  // capital letters stand for the numbers in spelled()
  std::string cell{};
  float of_patient = 1, of_type = 0, of_magnification = 0;  // against 1 for an image's own look
  bool patients_span_classes = false;
  std::uint64_t seed = 1;

  std::string spelled(const std::string& pattern, std::uint32_t i) const {
    const std::map<char, std::uint64_t> numbers{{'C', i / 36},
                                                {'T', i / 18},
                                                {'P', i / 6},
                                                {'Q', i / 6 % 6},
                                                {'M', 40 + i % 2 * 60},
                                                {'F', i % 6},
                                                {'N', i + 3},
                                                {'D', mix64(seed + i) % 5},
                                                {'H', mix64(seed + i) % 999'983}};
    std::string text;
    for (const char c : pattern)
      text += numbers.contains(c) ? std::to_string(numbers.at(c)) : std::string(1, c);
    return text;
  }

  Partition by(const std::string& pattern) const {
    return partition_by(kImages, [&](std::uint32_t i) { return spelled(pattern, i); });
  }

  HiddenGroups found(const std::string& copies = "N") const {
    NamedSources sources{{}, by("C"), {{"note", {}}}};
    std::vector<Appearance> appearances;
    for (std::uint32_t i = 0; i < kImages; ++i) {
      sources.names.push_back(spelled(path, i));
      sources.columns[0].second.push_back(spelled(cell, i));
      Appearance& one = appearances.emplace_back(test::drawn_appearance({seed, 0, i}));
      add_to(one, test::drawn_appearance({seed, 1, i / 6 % (patients_span_classes ? 6 : 12)}),
             of_patient);
      add_to(one, test::drawn_appearance({seed, 2, i / 18}), of_type);
      add_to(one, test::drawn_appearance({seed, 3, i % 2}), of_magnification);
    }
    return find_hidden_groups(sources, appearances, by(copies), by(copies));
  }
};

// Tests of significance err now and then, so these count among ten seeds.
int times_grouped_by(const std::string& pattern, Study study) {
  int times = 0;
  for (study.seed = 0; study.seed < 10; ++study.seed)
    times += study.found().groups == study.by(pattern) ? 1 : 0;
  return times;
}

}  // namespace

TEST_CASE("patients are found wherever a path names them") {
  const std::string path =
      GENERATE("C/pP/H.png", "C/sob/tT/14-P/Mx/F.png", "C/H_caseP_2024-05-D.tif", "C/sPfH.png",
               "C/D/H \u00e9P.png", "C/img_N.jpg", "C/xP/H.png");
  INFO(path);
  CHECK(times_grouped_by("P", {path}) >= 8);
}

TEST_CASE("patients are found in a column") {
  const Study study{.path = "C/H.png", .cell = "block P"};
  CHECK(study.found().groups == study.by("P"));
  CHECK(study.found().taken.at(0).origin == "the column \"note\"");
}

TEST_CASE("a magnification that matters more than the patient does not hide the patient") {
  const std::string path =
      GENERATE("C/P/Mx/H.png", "C/Mx/P/H.png", "C/P-M-H.png", "C/lensM/H_P.png");
  INFO(path);
  const Study study{.path = path, .of_magnification = 3};
  CHECK(times_grouped_by("P", study) >= 8);
  CHECK_FALSE(study.found().across.empty());
}

TEST_CASE("magnifications and a column's few categories are no specimens") {
  for (Study study : {Study{"C/H_Mx.png"}, Study{"C/Mx/N.png"}, Study{"C/H.png", "scanner M"}}) {
    INFO(study.path);
    study.of_patient = 0;
    study.of_magnification = 2;
    CHECK(times_grouped_by("N", study) >= 9);
    CHECK(study.found().across.size() == 1);
  }
}

TEST_CASE(
    "if patients of one type are similar too, the types are taken and the patients are named") {
  const Study study{.path = "C/tT/pP/H.png", .of_type = 1};
  CHECK(study.found().groups == study.by("T"));
  CHECK(study.found().finer.at(0).groups == 12);
}

TEST_CASE("a number in two classes is one patient only if its images are similar") {
  CHECK(times_grouped_by("Q", {.path = "C/Q/H.png", .patients_span_classes = true}) == 10);
  CHECK(times_grouped_by("P", {"C/Q/H.png"}) >= 8);
  CHECK(times_grouped_by(
            "Q", {.path = "C/Q/H.png", .cell = "slide P", .patients_span_classes = true}) == 10);
}

TEST_CASE("counters, dates and folders do not join independent images") {
  CHECK(times_grouped_by("N", {.path = "C/boxP/2024-T-D_N.png", .cell = "D", .of_patient = 0}) >=
        9);
}

TEST_CASE("copies are no evidence for the folder that holds them") {
  CHECK(Study{"C/tT/N.png"}.found("P").taken.empty());
}

TEST_CASE("a word in all names of a class is a specimen only if it looks like the others") {
  const auto parts_with = [](const std::string& word) {
    const NamedSources sources{
        {"a/p1_1.png", "a/p1_2.png", "a/p2_3.png", "b/" + word + "_4.png", "b/" + word + "_5.png"},
        {0, 0, 0, 3, 3}};
    return group_candidates(sources).at(0).groups;
  };
  CHECK(parts_with("p3") == Partition{0, 0, 2, 3, 3});
  CHECK(parts_with("IMG") == Partition{0, 0, 2, 3, 4});
}

TEST_CASE("a magnification is no specimen, even if the names of one class have fewer parts") {
  const std::uint32_t powers_of_last = GENERATE(1U, 2U), count = 96;
  NamedSources sources{{}, partition_by(count, [](std::uint32_t i) { return i / 24; })};
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::string kind = std::array{"aca_bd", "aca_md", "scc_bd", "nor"}.at(i / 24);
    const bool is_low = i % (kind == "nor" ? powers_of_last : 2) == 0;
    sources.names.push_back(kind + "/" + kind + (is_low ? "_20x_" : "_40x_") +
                            std::to_string(i / powers_of_last) + ".png");
  }
  for (const GroupCandidate& one : group_candidates(sources)) {
    INFO(one.origin);
    CHECK((one.is_setting || count_parts(one.groups) >= count / 2));
  }
}

TEST_CASE("no part of the names is visited twice") {
  int parts = 0;
  for_each_name_part({"cat/00017.png", "dog/00018.png"}, [&](NamePlace, const auto&) { ++parts; });
  CHECK(parts == 3);
}

TEST_CASE("the parts of a split are no specimens, with any classes") {
  using Names = std::vector<std::string>;
  const auto [parts, are_splits] =
      GENERATE(table<Names, bool>({{{"train", "testA", "testB"}, true},
                                   {{"Training", "external", "blind"}, true},
                                   {{"trainA", "trainB", "testA", "testB", "testC", "testD"}, true},
                                   {{"fold1", "fold2", "fold3", "fold4", "fold5", "fold6"}, true},
                                   {{"apprendre", "juger"}, false}}));
  const std::uint32_t classes = GENERATE(1U, 2U), count = 144;
  CAPTURE(parts, classes);
  NamedSources sources{{}, partition_by(count, [&](std::uint32_t i) { return i % classes; })};
  std::vector<Appearance> appearances;
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::uint64_t part = mix64(i) % parts.size();
    sources.names.push_back(parts[part] + "_" + std::to_string(mix64(i + count) % 999'983) +
                            ".png");
    add_to(appearances.emplace_back(test::drawn_appearance({1, 0, i})),
           test::drawn_appearance({1, 1, part}), 1);
  }
  const Partition alone = partition_by(count, [](std::uint32_t i) { return i; });
  const HiddenGroups found = find_hidden_groups(sources, appearances, alone, alone);
  // Other words may name specimens, so those stay apart in a test, but with a doubt.
  CHECK(found.taken.size() == (are_splits ? 0 : 1));
  CHECK(std::ranges::all_of(found.taken, &GroupEvidence::may_be_splits));
}
