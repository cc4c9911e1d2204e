// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/screening.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {
namespace {

using Names = std::vector<std::string>;

// Workers "0", "1", ... of a job whose weights have a parameter and a buffer.
struct ScreenedJob : testing::Campaign {
  explicit ScreenedJob(JobSpec job) {
    job.norm_factor = kUsualNormFactor;
    open(job);
    for (std::int64_t node = 0; node < job.nodes; ++node)
      ids.push_back(worker(std::to_string(node)));
  }

  // Does a task. Returns the workers whose results were refused because of it.
  Names deliver(std::size_t number, float parameter, float buffer = 1,
                std::int64_t fragments = 600) {
    const std::vector<TensorScale> scales{{"w", 10, 10, true}, {"b", 10, 10, false}};
    const std::string task = ask(ids.at(number));
    CheckedResult sent = result(task);
    sent.sizes = {parameter, buffer};
    sent.report.fragments = fragments;
    sent.report.loss = parameter;
    Names refused;
    for (const Blame& blame : coordinator->screen(ids.at(number), task, sent, scales))
      refused.push_back(std::to_string(blame.task.worker - 1));
    if (refused != Names{std::to_string(number)}) coordinator->accept(ids.at(number), task, sent);
    return refused;
  }

  void honest_rounds(int rounds, float parameter, float buffer = 1) {
    for (int i = 0; i < rounds; ++i) {
      for (std::size_t number = 0; !coordinator->closing(); ++number)
        REQUIRE(deliver(number, parameter, buffer).empty());
      close();
    }
  }

  std::vector<std::int64_t> ids;
};

}  // namespace

TEST_CASE("screening: only the faulty worker is refused, whenever its result arrives") {
  const std::size_t faulty = GENERATE(0, 1, 2, 3);
  const int earlier = GENERATE(0, 3);
  const bool in_buffer = GENERATE(false, true), restarts = GENERATE(false, true);
  CAPTURE(faulty, earlier, in_buffer, restarts);
  ScreenedJob job(testing::job_of(5, 0.8, 9));
  job.honest_rounds(earlier, 0.005F, 0.005F);
  Names refused;
  for (std::size_t number = 0; number < 5; ++number) {
    if (restarts) job.restart();
    const float size = number == faulty ? 5 : 0.005F;
    for (const std::string& name :
         job.deliver(number, in_buffer ? 0.005F : size, in_buffer ? size : 0.005F))
      refused.push_back(name);
  }
  CHECK(refused == Names{std::to_string(faulty)});
  CHECK(job.round().state == "closing");
  CHECK(job.round().refused == 1);
  CHECK(job.round().loss == Approx(0.005));
  CHECK(job.status().workers.at(faulty).taken == (faulty < 4 ? earlier : 0));
  CHECK(std::ranges::count_if(job.status().events, [&](const EventStatus& event) {
          return event.kind == "refused" &&
                 event.text.starts_with(std::to_string(faulty) + ", part");
        }) == 1);
}

TEST_CASE("screening: a worker that hardly changes anything gets no honest one refused") {
  const std::size_t idle = GENERATE(0, 1, 2);
  ScreenedJob job(testing::job_of(3, 1));
  for (std::size_t number = 0; number < 3; ++number) {
    const float size = number == idle ? 1e-9F : 2;
    CHECK(job.deliver(number, size, size).empty());
  }
}

TEST_CASE("screening: a worker with several parts is not its own yardstick") {
  ScreenedJob job(testing::job_of(4, 1));
  const float sent = GENERATE(1e-6F, 200.0F);
  for (int part = 0; part < 3; ++part) CHECK(job.deliver(0, sent).empty());
  CHECK(job.deliver(1, 0.2F) == (sent > 1 ? Names{"0", "0", "0"} : Names{}));
}

TEST_CASE("screening: a tensor that the others leave as it is cannot get a huge number") {
  ScreenedJob job(testing::job_of(5, 1, 9));
  job.honest_rounds(GENERATE(0, 2), 1, 0);
  CHECK(job.deliver(0, 1, 0).empty());
  CHECK(job.deliver(1, 1, 1e3) == Names{"1"});
}

TEST_CASE("screening: a single worker is compared with its earlier results") {
  ScreenedJob job(testing::job_of(1, 1, 9));
  job.honest_rounds(2, 0.002F);
  CHECK(job.deliver(0, 2) == Names{"0"});
}

TEST_CASE("screening: a round's own results are the yardstick when the rate has fallen") {
  ScreenedJob job(testing::job_of(5, 0.8, 9));
  job.honest_rounds(2, 1, 1);
  CHECK(job.deliver(0, 0.002F, 2).empty());
  CHECK(job.deliver(1, 0.002F, 0.002F).empty());
  CHECK(job.deliver(2, 0.002F, 0.002F) == Names{"0"});
  CHECK(job.ask(job.ids[0]).empty());  // it rests
}

TEST_CASE("screening: a hard batch, a longer task and a thawed layer are no faults") {
  ScreenedJob job(testing::job_of(4, 1, 9));
  job.honest_rounds(2, 1, 0);
  CHECK(job.deliver(0, 1e-4F, 1).empty());
  CHECK(job.deliver(1, 1e-4F, 1).empty());
  CHECK(job.deliver(2, 0.9F, 1).empty());
  CHECK(job.deliver(3, 1e-4F, 1'500, 12'000).empty());
}

TEST_CASE("screening: an asynchronous job compares with its newest results") {
  ScreenedJob job(testing::buffered_job(2, 20, 1));
  job.honest_rounds(3, 0.01F);
  CHECK(job.deliver(0, 10) == Names{"0"});
  CHECK(job.deliver(1, 0.02F).empty());
}

TEST_CASE("screening: a norm_limit leaves the other checks on, and the lower limit holds") {
  JobSpec spec = testing::job_of(1, 1, 3);
  spec.norm_limit = GENERATE(10.0, 1e3);
  Json json = to_json(spec);
  json.erase("norm_factor");
  testing::Campaign campaign(job_spec_from_json(json));
  const auto worker = campaign.worker("a");
  campaign.do_round(worker);
  const Admission admission = campaign.coordinator->admit(worker, campaign.ask(worker));
  CHECK(admission.tensor_factor == kUsualNormFactor);
  CHECK(admission.norm_limit == std::min(spec.norm_limit, kUsualNormFactor));
}

TEST_CASE("screening: only jobs with a norm_factor have their tensors measured") {
  JobSpec spec = testing::job_of(1, 1);
  spec.norm_factor = GENERATE(0.0, 50.0);
  testing::Campaign campaign(spec);
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  CHECK(campaign.coordinator->admit(worker, task).tensor_factor == spec.norm_factor);
}

}  // namespace frag::rounds
