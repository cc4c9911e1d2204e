// SPDX-License-Identifier: Apache-2.0
#include "trainer/report/report.h"

#include <catch2/catch.hpp>
#include <set>

#include "tests/support/support.h"
#include "tests/trainer/evaluation/verdict/simulated.h"

using namespace frag;
using namespace frag::trainer;
using Catch::Contains;

TEST_CASE("a report escapes texts and asks for few images, each once") {
  Trial trial = test::trial_of(std::vector<std::size_t>(GENERATE(2, 100), 20));
  for (std::string& name : trial.classes) name += "<script>";
  for (std::string& name : trial.names) name += "\"><script>";
  trial.probabilities = test::answers_of(trial, 7);
  const Json choice{{"topic", "<script>"}, {"chosen", "<script>"}, {"reason", "<script>"}};
  const ModelCard card{.model = "<script>", .classes = trial.classes, .mean = {}, .deviation = {}};
  const Verdict verdict = judge(trial);
  std::set<std::size_t> asked;
  const std::string html = write_report({"<script>",
                                         card,
                                         {.choices = Json::array({choice})},
                                         &verdict,
                                         {"<script>"},
                                         &trial,
                                         [&](std::size_t item) {
                                           CHECK(asked.insert(item).second);
                                           return test::noise_image(12, 8, item % 2 == 0 ? 1 : 5,
                                                                    item, item % 3 == 0 ? 8 : 16);
                                         }});
  CHECK(asked.size() <= kMostReportImages);
  CHECK_THAT(html, !Contains("<script>"));
  std::size_t at = 0;
  for (const char* part :
       {"Expect a balanced accuracy", "<svg class=\"chart\"", "Warnings</h2>", "Classes</h2>",
        "Confused classes</h2>", "labels</h2>", "Choices that libfrag made</h2>"}) {
    at = html.find(part, at);
    CHECK(at != std::string::npos);
  }
}

TEST_CASE("a report shows the classes if the accuracy is unknown") {
  const Trial trial = test::trial_of({2, 5});
  const ModelCard card{.model = "small", .classes = trial.classes, .mean = {}, .deviation = {}};
  const Verdict verdict = judge(trial);
  const std::string html = write_report(
      {"m", card, {}, &verdict, {}, &trial, [](std::size_t) { return Image(4, 4, 3); }});
  CHECK_THAT(html,
             Contains("cannot be estimated") && Contains("<img") && !Contains("Confused classes"));
}
