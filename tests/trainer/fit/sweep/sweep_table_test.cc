// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/sweep/sweep_table.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/base/formats/widest_line.h"

using namespace frag;
using namespace frag::trainer;

namespace {

SweepRow row_of(const std::string& run, double lr) {
  return {.run = run, .settings = {{.key = "lr", .value = lr, .where = {}}}, .record = {}};
}

SweepRow finished_row(const std::string& run, double lr, double accuracy, double loss) {
  SweepRow row = row_of(run, lr);
  row.record = SweepRecord{.settings = {},
                           .failure = {},
                           .ended = 1,
                           .result = {.val_accuracy = accuracy,
                                      .val_loss = loss,
                                      .best_epoch = 2,
                                      .epochs = 3,
                                      .images_per_second = 250,
                                      .seconds = 1.5}};
  return row;
}

// An open run, a failed run, and three with results, two of which are equally accurate.
std::vector<SweepRow> some_rows() {
  std::vector<SweepRow> rows{row_of("open", 1), row_of("failed", 2), finished_row("a", 3, 0.5, 0.9),
                             finished_row("b", 4, 0.75, 0.8), finished_row("c", 5, 0.75, 0.7)};
  rows[1].record = SweepRecord{.settings = {}, .failure = "too, high", .ended = 1, .result = {}};
  return rows;
}

HistoryLine history_line(std::int64_t epoch, double accuracy, double loss) {
  return {.epoch = epoch,
          .val_loss = loss,
          .val_accuracy = accuracy,
          .images_per_second = 100.0 * static_cast<double>(epoch),
          .seconds = 2};
}

}  // namespace

TEST_CASE("results rank from best to worst, before failed and open runs") {
  CHECK(ranked(some_rows(), Watch::accuracy) == std::vector<std::size_t>{4, 3, 2, 1, 0});
  std::vector<SweepRow> rows = some_rows();
  rows[2].record->result.val_loss = 0.1;
  CHECK(ranked(rows, Watch::loss) == std::vector<std::size_t>{2, 4, 3, 1, 0});
}

TEST_CASE("equal results keep the order of the bag") {
  const std::vector<SweepRow> rows{finished_row("a", 1, 0.5, 1), finished_row("b", 2, 0.5, 1)};
  CHECK(ranked(rows, Watch::accuracy) == std::vector<std::size_t>{0, 1});
}

TEST_CASE("the CSV has a line for every run, with reasons in quotes") {
  CHECK(sweep_csv(some_rows(), Watch::accuracy) ==
        "rank,run,status,lr,val_accuracy,val_loss,deviation,best_epoch,trained_epochs,images_per_"
        "second,seconds,joules,reason\n"
        "1,c,finished,5.0,0.75,0.7,,2,3,250.0,1.5,,\n"
        "2,b,finished,4.0,0.75,0.8,,2,3,250.0,1.5,,\n"
        "3,a,finished,3.0,0.5,0.9,,2,3,250.0,1.5,,\n"
        ",failed,failed,2.0,,,,,,,,,\"too, high\"\n"
        ",open,open,1.0,,,,,,,,,\n");
}

TEST_CASE("the terminal's table has the results, and the failures below") {
  const std::string text = sweep_text(some_rows(), Watch::accuracy);
  CHECK(text.find("rank  run   lr  val acc  val loss  best epoch  sec\n") == 0);
  CHECK(text.find("1       c  5.0    0.750    0.7000           2  1.5\n") != std::string::npos);
  CHECK(text.find("failed: failed, lr=2.0: too, high\n") != std::string::npos);
  CHECK(text.find("open") == std::string::npos);
  CHECK(sweep_text({row_of("open", 1)}, Watch::accuracy).empty());
}

TEST_CASE("a sweep of the learning rate and the optimizer has complete headings") {
  SweepRow row = finished_row("run-0123456789ab", 0.001, 0.5, 0.9);
  row.settings[0].key = "learning_rate";
  row.settings.push_back({.key = "optimizer", .value = "nesterov", .where = {}});
  CHECK(sweep_text({row}, Watch::accuracy).find("\u2026") == std::string::npos);
}

TEST_CASE("a sweep of eight settings with long names fits 80 columns") {
  SweepRow row = finished_row("run-0123456789ab", 0.01, 0.5, 0.9);
  for (const char* key : {"learning_rate", "label_smoothing", "weight_decay", "checkpoint",
                          "optimizer", "class_weights", "augment"}) {
    row.settings.push_back({.key = key, .value = "turns,mirror,light:0.25", .where = {}});
  }
  const std::string text = sweep_text({row}, Watch::accuracy);
  CHECK(frag::testing::widest_line(text) <= 80);
  CHECK(text.find("val acc") != std::string::npos);
  CHECK(text.find("run-0123456789ab") != std::string::npos);
}

TEST_CASE("a sweep's JSON has typed settings, and no numbers for runs without a result") {
  const Json json = sweep_json(some_rows(), Watch::loss);
  CHECK(json["watch"] == "loss");
  CHECK(json["runs"][0]["settings"]["lr"] == 5.0);
  CHECK(json["runs"][0]["rank"] == 1);
  CHECK(json["runs"][3]["reason"] == "too, high");
  CHECK_FALSE(json["runs"][3].contains("result"));
  CHECK(json["runs"][4]["status"] == "open");
}

TEST_CASE("a single training ranks by its best epoch and counts all its effort") {
  const std::vector<History> one{
      {history_line(1, 0.5, 0.9), history_line(2, 0.8, 0.7), history_line(3, 0.7, 0.6)}};
  const SweepResult result = result_of(one, Watch::accuracy);
  CHECK(result.val_accuracy == 0.8);
  CHECK(result.best_epoch == 2);
  CHECK(result.epochs == 3);
  CHECK(result.seconds == 6);
  CHECK(result.images_per_second == 200);
  CHECK(result.deviation < 0);
  CHECK(result_of(one, Watch::loss).best_epoch == 3);
}

TEST_CASE("a cross-validation ranks by the mean of the folds' last epochs") {
  const std::vector<History> folds{{history_line(1, 0.9, 0.5), history_line(2, 0.5, 0.25)},
                                   {history_line(1, 0.75, 0.75)}};
  const SweepResult result = result_of(folds, Watch::accuracy);
  CHECK(result.val_accuracy == 0.625);
  CHECK(result.val_loss == 0.5);
  CHECK(result.deviation == Approx(0.1767767));
  CHECK(result_of(folds, Watch::loss).deviation == Approx(0.3535534));
  CHECK(result.best_epoch == 0);
  CHECK(result.epochs == 2);
}

TEST_CASE("runs can be ranked by accuracy per joule") {
  SweepResult thrifty{.val_accuracy = 0.7, .joules = 100};
  const SweepResult accurate{.val_accuracy = 0.8, .joules = 200};
  CHECK(better(thrifty, accurate, Watch::efficiency));
  CHECK(better(accurate, thrifty, Watch::accuracy));
  thrifty.joules = -1;  // not measured
  CHECK(better(accurate, thrifty, Watch::efficiency));
}
