// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/verdict.h"

#include <catch2/catch.hpp>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "tests/support/support.h"
#include "tests/trainer/evaluation/verdict/simulated.h"

using namespace frag;
using namespace frag::trainer;
using Catch::Contains;

TEST_CASE("a verdict names recalls, mistakes, and classes without items") {
  Trial trial = test::trial_of({20, 10, 0});
  std::vector<std::uint32_t> predicted = trial.truth;
  predicted[20] = predicted[21] = 0;
  trial.probabilities = one_hot(predicted, 3);
  trial.baseline = trial.truth;
  const Verdict verdict = judge(trial);
  const Json json = to_json(verdict);
  CHECK(json["balanced_accuracy"].get<double>() == Approx(0.9));
  CHECK(json["chance"] == 0.5);
  CHECK(json["baseline"]["balanced_accuracy"] == 1.0);
  CHECK(json["classes"][1]["mistaken_for"].dump() == R"([{"class":"class0","items":2}])");
  CHECK(json["classes"][2]["recall"].is_null());
  CHECK(json["more_images"]["classes"].dump() == R"(["class1"])");
  CHECK_THAT(format_verdict(verdict), Contains("accuracy of 90 % (68 to 99 %) on new images") &&
                                          Contains("80 %   40 to 99 %  class0 (2)") &&
                                          Contains("do not count: class2"));
}

TEST_CASE("a result is good only if it is high, certain, and holds for every class") {
  const auto grade = [](const std::vector<std::size_t>& sizes, std::size_t period,
                        std::size_t missed = 0) {
    Trial trial = test::trial_of(sizes);
    trial.probabilities = test::answers_of(trial, period);
    const std::vector<float> wrong = test::answers_of(trial, 1);
    std::copy_n(wrong.begin(), missed * sizes.size(), trial.probabilities.begin());
    return to_json(judge(trial))["grade"].get<std::string>();
  };
  CHECK(grade({50, 50}, 20) == "good");
  CHECK(grade({50, 50}, 4) == "weak");
  CHECK(grade({50, 50}, 2) == "chance");
  CHECK(grade({5, 5}, 0) == "doubtful");
  CHECK(grade({50, 2}, 0) == "unknown");
  CHECK(grade(std::vector<std::size_t>(10, 20), 0, 20) == "weak");
}

TEST_CASE("a result at chance says so and doubts no label") {
  Trial trial = test::trial_of({20, 20});
  trial.probabilities = test::answers_of(trial, 2);
  const Verdict verdict = judge(trial);
  CHECK(verdict.doubtful.empty());
  CHECK(to_json(verdict)["no_better_than_chance"] == true);
  CHECK_THAT(format_verdict(verdict), Contains("no better than chance"));
}

TEST_CASE("a test that rules out neither guessing nor a good model is too small") {
  Trial trial = test::trial_of({4, 4});
  trial.probabilities = test::answers_of(trial, 4);
  const Verdict verdict = judge(trial);
  CHECK_FALSE(verdict.no_better_than_chance);
  CHECK_THAT(format_verdict(verdict),
             Contains("too small") && !Contains("than chance") && !Contains("looks wrong"));
  CHECK(grade_of(verdict).is("unknown"));
  CHECK(grade_of(verdict_of_figures(figures_of(verdict), trial.classes, "it")).is("unknown"));
}

TEST_CASE("without answers or with few groups the accuracy is not estimated") {
  Trial trial = test::trial_of({9, 2});
  if (GENERATE(false, true)) trial.probabilities = test::answers_of(trial, 0);
  const Verdict verdict = judge(trial);
  CHECK(to_json(verdict)["balanced_accuracy"].is_null());
  CHECK(to_json(verdict)["no_better_than_chance"] == false);
  CHECK_THAT(format_verdict(verdict), Contains("cannot be estimated") &&
                                          Contains("class1 (2 specimens)") &&
                                          Contains("at least 3 specimens"));
  CHECK_THAT(format_verdict(judge(test::trial_of({9, 0}))), Contains("at least two classes"));
  CHECK_FALSE(judge(Trial{}).accuracy);
}

TEST_CASE("a rare class is named as untested, and the others are measured") {
  Trial trial = test::trial_of({2, 20, 20});
  std::vector<std::uint32_t> predicted = trial.truth;
  predicted[0] = predicted[1] = 1;
  predicted[2] = 0;
  trial.folds.resize(predicted.size());
  trial.with_half = trial.probabilities = one_hot(predicted, 3);
  const Verdict verdict = judge(trial);
  const Json json = to_json(verdict);
  CHECK(json["balanced_accuracy"].get<double>() == Approx(0.975));
  CHECK(json["chance"] == 0.5);
  CHECK(json["classes"][0]["recall"].is_null());
  CHECK(json["grade"] == "doubtful");
  CHECK(verdict.doubtful.size() == 1);
  CHECK_THAT(format_verdict(verdict), Contains("untested and do not count: class0 (2 specimens)"));
  const Json figures = figures_of(verdict);
  CHECK(figures_of(verdict_of_figures(figures, trial.classes, "weights")) == figures);
}

TEST_CASE("a separate test counts it against a model that it misses a class of few groups") {
  Trial trial = test::trial_of({2, 20, 20});
  std::vector<std::uint32_t> predicted = trial.truth;
  predicted[0] = predicted[1] = 1;
  trial.probabilities = one_hot(predicted, 3);
  trial.folds.clear();
  CHECK(to_json(judge(trial))["grade"] == "weak");
  CHECK_THAT(format_verdict(judge(trial)), Contains("of which it has missed 2 of 2 images"));
}

TEST_CASE("with too few groups found, only the figure by image is known") {
  Trial trial = test::trial_of({20, 20});
  trial.groups = trial.truth;
  trial.found_groups = true;
  trial.by_image = test::answers_of(trial, 10);
  const Json json = to_json(verdict_of_figures(figures_of(judge(trial)), trial.classes, "weights"));
  CHECK(json["grade"] == "unknown");
  CHECK(json["summary"][0] == "The accuracy on a new specimen is unknown.");
  CHECK_THAT(json["summary"][1].get<std::string>(), Contains("by image") && Contains("90 %"));
}

TEST_CASE("mistakes on unfamiliar images are not blamed on their labels") {
  Trial trial = test::trial_of({20, 20});
  trial.probabilities = test::answers_of(trial, GENERATE(2, 10));
  trial.is_foreign = true;
  const Verdict verdict = judge(trial);
  REQUIRE(verdict.warnings.size() == 1);
  CHECK(verdict.warnings[0].kind == "unfamiliar");
  CHECK_THAT(format_verdict(verdict), !Contains("label"));
}

TEST_CASE("more images are likely to help if half of them do worse") {
  Trial trial = test::trial_of({50, 50});
  trial.probabilities = test::answers_of(trial, 10);
  CHECK(judge(trial).more_images == MoreImages::not_measured);
  trial.with_half = test::answers_of(trial, 5);
  CHECK(judge(trial).more_images == MoreImages::likely);
  trial.with_half = test::answers_of(trial, 9);
  CHECK(judge(trial).more_images == MoreImages::unclear);
  trial.with_half = trial.probabilities;
  CHECK(judge(trial).more_images == MoreImages::unlikely);
}

TEST_CASE("most swapped labels are named, and at most a tenth of all") {
  const std::uint64_t seed = GENERATE(range(1, 11));
  Trial trial = test::trial_of(std::vector<std::size_t>(8, 30));
  const test::Rows features = test::Clouds(8, 0.7, seed).draw(trial.truth);
  for (std::size_t i = 0; i < 240; i += 20) trial.truth[i] = (trial.truth[i] + 1 + i % 7) % 8;
  test::cross_validate(features, trial);
  const Verdict verdict = judge(trial);
  CHECK(verdict.doubtful.size() <= 24);
  CHECK(std::ranges::count_if(verdict.doubtful,
                              [](const DoubtfulLabel& one) { return one.item % 20 == 0; }) > 6);
}

TEST_CASE("the text stays short and narrow with many classes and odd names") {
  Trial trial = test::trial_of(std::vector<std::size_t>(100, 10));
  for (std::string& name : trial.classes) name += "\x1b[2J\n" + std::string(150, 'x');
  for (std::string& name : trial.names) name += std::string(150, 'y');
  trial.probabilities = test::answers_of(trial, 4);
  const std::string text = format_verdict(judge(trial));
  CHECK(text.find('\x1b') == std::string::npos);
  CHECK(split_text(text, '\n').size() < 150);
  for (const std::string& line : split_text(text, '\n')) CHECK(text_width(line) <= 80);
}

TEST_CASE("the table has a row per item, also without answers") {
  Trial trial = test::trial_of({10, 10});
  trial.names[0] = "a,b.png";
  CHECK_THAT(trial_csv(trial, judge(trial)), Contains("\n1.png,1,1,class0,,,,,,1.png\n"));
  trial.probabilities = test::answers_of(trial, 20);
  trial.group_names = {"first"};
  const auto lines = split_text(trial_csv(trial, judge(trial)), '\n');
  REQUIRE(lines.size() == 22);
  CHECK(lines[0] == "name,group,fold,class,predicted,doubtful,p_class0,p_class1,id,source");
  CHECK(lines[1] == "\"a,b.png\",first,0,class0,class1,1,0,1,,\"a,b.png\"");
}

TEST_CASE("a trial whose parts differ in length is refused") {
  Trial trial = test::trial_of({3, 3});
  trial.groups.pop_back();
  CHECK(test::error_of([&] { judge(trial); }).code() == Errc::internal);
}

TEST_CASE("unknown specimens cost the grade only if similar images were what it knew") {
  Trial trial = test::trial_of({50, 50});
  trial.probabilities = test::answers_of(trial, 0);
  trial.unknown_specimens = true;
  const std::size_t period = GENERATE(25, 10);
  trial.without_similar = test::answers_of(trial, period);
  const Verdict stored = verdict_of_figures(figures_of(judge(trial)), trial.classes, "weights");
  CHECK(stored.accuracy_without_similar.value_or(0) == Approx(period == 25 ? 0.96 : 0.9));
  const Json json = to_json(stored);
  CHECK(json["grade"] == (period == 25 ? "good" : "doubtful"));
  CHECK((json["summary"].dump().find("--group") != std::string::npos) == (period == 10));
  CHECK(stored.answerable.value().share == (period == 10 ? 0 : 1));
}

TEST_CASE("a headline names the classes and the mistakes that it leaves out") {
  Trial trial = test::trial_of({2, 20, 20});
  std::vector<std::uint32_t> predicted = trial.truth;
  predicted[0] = 1;
  trial.probabilities = one_hot(predicted, 3);
  trial.baseline.assign(trial.truth.size(), 0);
  const Json summary = to_json(judge(trial))["summary"];
  CHECK_THAT(summary[0].get<std::string>(),
             Contains("of 100 %") &&
                 Contains("without the class class0, of which it has missed 1 of 2 images"));
  CHECK_THAT(summary.dump(), Contains("colour alone are no better than guessing"));
}
