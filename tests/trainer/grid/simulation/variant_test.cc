// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/simulation/variant.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

namespace frag::trainer {
namespace {

struct VariantBench {
  test::TempDir folder;
  PreparedJob job =
      prepare_job(parse_job_file("mirrors = ['http://127.0.0.1:1']\ninput = 16\nnodes = 4\n"
                                 "rounds = 6\n[sample]\ncount = 12\n",
                                 "test"),
                  {test::small_dataset(folder).string()});
};

}  // namespace

TEST_CASE("an asynchronous variant trains on as many fragments, with the usual settings") {
  const VariantBench bench;
  const rounds::JobSpec spec = with(bench.job, {.quorum = {}, .rule = "async", .passes = {}}).job;
  CHECK(spec.rounds == 24);
  CHECK(spec.rule.setting("rate") == 0.25);
}

TEST_CASE("a variant keeps the settings that it does not name") {
  const VariantBench bench;
  const PreparedJob same = with(bench.job, {});
  CHECK(same.job == bench.job.job);
  const PreparedJob variant = with(bench.job, {.quorum = 0.5, .rule = {}, .passes = 3});
  CHECK(variant.job.needed() == 2);
  CHECK(variant.job.local.epochs == 3);
  CHECK(variant.job.rule == bench.job.job.rule);
}

TEST_CASE("an unknown rule is refused by name") {
  const VariantBench bench;
  CHECK_THROWS_WITH(with(bench.job, {.quorum = {}, .rule = "fast", .passes = {}}),
                    Catch::Contains("there is no rule \"fast\""));
}

}  // namespace frag::trainer
