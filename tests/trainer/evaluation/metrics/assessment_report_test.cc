// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/assessment_report.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/base/formats/widest_line.h"

using namespace frag;
using namespace frag::trainer;

namespace {

const std::vector<std::string> kReportClasses{"fibre", "grain"};
const MeasuredSet kReportSet{
    .classes = 2, .truth = {0, 0, 1, 1}, .sources = {0, 0, 1, 1}, .groups = {0, 0, 1, 1}};
const std::vector<float> kReportRows{0.75f, 0.25f, 0.75f, 0.25f, 0.25f, 0.75f, 0.75f, 0.25f};

Assessment assess_report() {
  return assess(kReportSet, {kReportRows, 2}, 1);
}

bool says(const std::string& text, const std::string& line) {
  return text.find(line + "\n") != std::string::npos;
}

}  // namespace

TEST_CASE("an assessment's JSON has fragments at the top level and sources below") {
  const Json json = to_json(assess_report(), kReportClasses);
  CHECK(json["accuracy"] == 0.75);
  CHECK(json["accuracy_interval"][0] == assess_report().fragments.accuracy.value().low);
  CHECK(json["weighted"]["recall"] == 0.75);
  CHECK(json["classes"][1]["name"] == "grain");
  CHECK(json["classes"][1]["roc_auc"] == 0.75);
  CHECK(json["roc_auc"]["macro"] == 0.75);
  CHECK(json["top_k"].empty());
  CHECK(json["calibration"]["bins"].size() == 15);
  CHECK(json["calibration"]["error"] == 0.0);
  CHECK(json["by_source"]["sources"] == 2);
  CHECK(json["by_source"]["accuracy"] == 0.5);
  CHECK(json["by_source"]["majority_accuracy"] == 0.5);
  CHECK(json["by_source"]["confusion"] == Json::parse("[[1, 0], [1, 0]]"));
}

TEST_CASE("an undefined measure is null in JSON and a dash in text") {
  const MeasuredSet set{.classes = 2, .truth = {1}, .sources = {0}, .groups = {0}};
  const Assessment one = assess(set, {std::vector<float>{0.25f, 0.75f}, 2}, 1);
  const Json json = to_json(one, kReportClasses);
  CHECK(json["accuracy_interval"].is_null());
  CHECK(json["by_source"]["macro_f1_interval"].is_null());
  CHECK(json["roc_auc"]["macro"].is_null());
  CHECK(json["classes"][0]["roc_auc"].is_null());
  CHECK(says(format_assessment(one, std::nullopt, kReportClasses), "macro ROC AUC          -"));
}

TEST_CASE("the table shows baseline and intervals next to the network") {
  const ClassAssessment baseline =
      assess_classes(kReportSet, std::vector<std::uint32_t>{0, 0, 0, 0}, 1);
  const std::string text = format_assessment(assess_report(), baseline, kReportClasses);
  CHECK(says(text, "                   model   95 % interval  baseline   95 % interval"));
  CHECK(says(text, "accuracy           0.750  [0.223, 0.969]     0.500  [0.095, 0.905]"));
  CHECK(says(text, "calibration error  0.000"));
  CHECK(says(text, "grain              1.000   0.500  0.667    0.750          2"));
  CHECK(says(text, "sources: true \\ predicted  fibre  grain"));
}

TEST_CASE("an assessment of 12 long class names fits 80 columns") {
  constexpr std::size_t kClasses = 12;
  std::vector<std::string> names;
  MeasuredSet set{.classes = kClasses, .truth = {}, .sources = {}, .groups = {}};
  for (std::uint32_t c = 0; c < kClasses; ++c) {
    names.push_back("ciliated-respiratory-epithelium-stage-" + std::to_string(c));
    set.truth.push_back(c);
    set.sources.push_back(c);
    set.groups.push_back(c);
  }
  const std::vector<float> rows = one_hot(set.truth, kClasses);
  const ClassAssessment baseline = assess_classes(set, set.truth, 1);
  const std::string text = format_assessment(assess(set, {rows, kClasses}, 1), baseline, names);
  CHECK(frag::testing::widest_line(text) <= 80);
  CHECK(text.find("stage-11") != std::string::npos);
}
