// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/report.h"

#include <catch2/catch.hpp>
#include <set>

#include "tests/support/support.h"
#include "tests/trainer/evaluation/verdict/simulated.h"

using namespace frag;
using namespace frag::trainer;
using Catch::Contains;

TEST_CASE("the report of auto escapes texts and asks for few images, each once") {
  Trial trial = test::trial_of(std::vector<std::size_t>(GENERATE(2, 100), 20));
  for (std::string& name : trial.classes) name += "<script>";
  for (std::string& name : trial.names) name += "\"><script>";
  trial.probabilities = test::answers_of(trial, 7);
  Choices choices;
  choices.add({"<script>", "<script>", "<script>"});
  std::set<std::size_t> asked;
  const std::string html =
      auto_report("<script>", choices, trial, judge(trial), {"<script>"}, [&](std::size_t item) {
        CHECK(asked.insert(item).second);
        return test::noise_image(12, 8, item % 2 == 0 ? 1 : 5, item, item % 3 == 0 ? 8 : 16);
      });
  CHECK(asked.size() <= kMostReportImages);
  CHECK_THAT(html, !Contains("<script>"));
  std::size_t at = 0;
  for (const char* part : {"Expect a balanced accuracy", "<svg class=\"chart\"", "Warnings</h2>",
                           "Classes</h2>", "Confusions</h2>", "labels</h2>", "Choices</h2>"}) {
    at = html.find(part, at);
    CHECK(at != std::string::npos);
  }
}

TEST_CASE("the report of auto shows the classes if the accuracy is unknown") {
  const Trial trial = test::trial_of({2, 5});
  const std::string html = auto_report("m", Choices(), trial, judge(trial), {},
                                       [](std::size_t) { return Image(4, 4, 3); });
  CHECK_THAT(html, Contains("cannot be estimated") && Contains("<img") && !Contains("Confusions"));
}
