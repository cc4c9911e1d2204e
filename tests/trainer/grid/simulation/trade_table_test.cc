// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/simulation/trade_table.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/base/formats/widest_line.h"

namespace frag::trainer {
namespace {

std::string page_of(std::int64_t quorums) {
  std::vector<SimulatedJob> jobs;
  for (std::int64_t needed = 1; needed <= quorums; ++needed) {
    SimulatedJob& job = jobs.emplace_back();
    job.needed = needed;
    job.nodes = quorums;
    job.round_ends = {1, 2};
  }
  return trade_page("job", jobs);
}

std::size_t lines_of(const std::string& page) {
  std::size_t lines = 0;
  for (auto at = page.find("class=\"key\""); at != std::string::npos;
       at = page.find("class=\"key\"", at + 1))
    ++lines;
  return lines;
}

SimulatedJob job_of(std::int64_t needed, double seconds) {
  SimulatedJob job;
  job.needed = needed;
  job.nodes = 10;
  job.outcome.seconds = seconds;
  return job;
}

// The column in which the bar of that line begins.
std::size_t bar_of(const std::string& text, const std::string& quorum) {
  return text.find("\u2588", text.rfind(quorum)) - text.rfind(quorum);
}

}  // namespace

TEST_CASE("bars of times are aligned") {
  const std::string text = format_trade({job_of(9, 30), job_of(10, 60)});
  CHECK(bar_of(text, "9 of 10") == bar_of(text, "10 of 10"));
}

TEST_CASE("a table without measurements has no accuracies") {
  CHECK_THAT(format_trade({job_of(9, 30)}), !Catch::Matchers::Contains("accuracy"));
}

TEST_CASE("a table of quorums with accuracies fits 80 columns") {
  SimulatedJob job = job_of(9, 86399);
  job.outcome.status.measurements.push_back({.round = 1, .weights = 1, .accuracy = 0.9});
  const std::string text = format_trade({job, job_of(10, 60)});
  CHECK(frag::testing::widest_line(text) <= 80);
  CHECK_THAT(text, Catch::Matchers::Contains("accuracy"));
}

TEST_CASE("a table names only the faults that occurred") {
  SimulatedJob job = job_of(9, 30);
  CHECK_THAT(format_trade({job}), !Catch::Matchers::Contains("vanished"));
  job.outcome.vanished = 2;
  CHECK_THAT(format_trade({job}), Catch::Matchers::Contains("vanished"));
}

TEST_CASE("a table names rules and passes if they vary") {
  SimulatedJob other = job_of(9, 30);
  other.rule = "mean";
  other.passes = 3;
  const std::string text = format_trade({job_of(9, 30), other});
  CHECK_THAT(text, Catch::Matchers::Contains("9 of 10, mean, 3 passes"));
  CHECK_THAT(format_trade({other, other}), !Catch::Matchers::Contains("mean"));
}

TEST_CASE("a chart of eight quorums has a line for each") {
  CHECK(lines_of(page_of(8)) == 8);
}

TEST_CASE("a chart shows time in a unit that suits the job") {
  const auto [seconds, unit] =
      GENERATE(table<double, std::string>({{5, "seconds"}, {600, "minutes"}, {86400, "hours"}}));
  SimulatedJob job = job_of(9, seconds);
  job.round_ends = {seconds};
  CHECK_THAT(trade_page("job", {job}), Catch::Matchers::Contains("Virtual " + unit + " until"));
}

TEST_CASE("a chart that omits quorums says so") {
  CHECK_THAT(page_of(9), Catch::Matchers::Contains("for the first 8 of 9 jobs"));
}

}  // namespace frag::trainer
