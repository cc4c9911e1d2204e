// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/submit/job_file.h"

#include <set>

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/rounds/rules/catalog.h"
#include "tests/support/source_file.h"
#include "tests/support/support.h"
#include "trainer/distributed/jobs/job_defaults.h"
#include "trainer/distributed/jobs/job_keys.h"

using namespace frag;
using namespace frag::trainer;

namespace {

std::string job_problem(const std::string& toml) {
  const Error error = test::error_of([&] { parse_job_file(toml, "job.toml"); });
  CHECK(error.code() == Errc::bad_input);
  return error.what();
}

}  // namespace

TEST_CASE("a short job file takes the model's settings") {
  const JobFile file =
      parse_job_file("mirrors = [\"http://m:1\"]\nnodes = 4\n[sample]\ncount = 600\n", "job.toml");
  CHECK(file.job.name == "job.toml");
  CHECK(file.job.model == "small");
  CHECK(file.job.dataset.empty());
  CHECK(file.job.nodes == 4);
  CHECK(file.job.sample.count == 600u);
  CHECK(file.job.local.batch == 32);
  CHECK_FALSE(file.input);
  const JobFile other =
      parse_job_file("mirrors = [\"http://m:1\"]\nmodel = \"tcnn3\"\n[local]\nbatch = 8\n", "j");
  CHECK(other.job.local.batch == 8);
  CHECK(other.job.local.learning_rate == 0.001);
  CHECK(other.job.local.weight_decay == 0.004);
}

TEST_CASE("a module's path becomes its digest, and a module's default settings are filled in") {
  const test::TempDir dir;
  const std::string path = (dir / "net.pt").string();
  test::write_text(path, "abc");
  const std::string toml = "mirrors = [\"http://m:1\"]\nmodel = \"" + path + "\"\n";
  const JobFile file = parse_job_file(toml, "job.toml");
  CHECK(file.job.model == "torchscript");
  CHECK(file.job.module_sha256 ==
        "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  REQUIRE(file.module);
  CHECK(file.module->bytes == "abc");
  CHECK(file.job.local.learning_rate == 0.01);
  std::filesystem::remove(path);
  CHECK(test::error_of([&] { parse_job_file(toml, "job.toml"); }).code() == Errc::not_found);
}

TEST_CASE("the example in manifests/ can be read") {
  const JobFile file = read_job_file(test::source_file("manifests/job.toml"));
  CHECK(file.job.rounds == 6);
  CHECK(file.job.nodes == 4);
  CHECK(file.job.needed() == 3);
  REQUIRE(file.job.evaluation);
  CHECK(file.job.evaluation->sample.side == SampleSide::test);
  CHECK(file.job.stop.target == 0.98);
}

TEST_CASE("with muon, jobs take the plain mean, and what dgc did not send decays") {
  const auto job_of = [](const std::string& text) {
    return parse_job_file("nodes = 6\n" + text, "j", "http://m:1").job;
  };
  const std::string fast = "model = 'fast'\n", dgc = "[compression]\nwire = 'dgc'\n";
  CHECK(job_of(fast).rule.name == "mean");
  CHECK(job_of(fast + dgc).compression.decay == 0.9);
  CHECK(job_of(fast + dgc + "decay = 1").compression.decay == 1);
  CHECK(job_of(dgc).compression.decay == 1);
  CHECK(job_of(dgc).compression.least == 1);
}

TEST_CASE("the table of keys has every key of a job") {
  rounds::JobSpec job = read_job_file(test::source_file("manifests/job.toml")).job;
  job.compression = {.wire = rounds::Wire::dgc, .ternary = true, .decay = 0.5, .least = 2};
  std::set<std::string> listed;
  for (const cli::FileKey& key : job_keys()) listed.insert(key.table + "." + key.name);
  const Json json = rounds::to_json(job);
  for (const auto& [key, value] : json.items()) {
    INFO(key);
    if (!value.is_object()) CHECK(listed.contains("." + key));
    if (!value.is_object() || key == "sample" || key == "rule") continue;
    for (const auto& inner : value.items()) CHECK(listed.contains(key + "." + inner.key()));
  }
}

TEST_CASE("a setting that cannot work in a job is refused with the reason") {
  const std::string good = "mirrors = [\"http://m:1\"]\n[local]\n";
  CHECK(job_problem(good + "patience = 3\n") ==
        "job.toml:3: key \"patience\" cannot be in [local]: workers do not validate; put it into "
        "[stop], and add [evaluation]");
  CHECK_THAT(job_problem(good + "step_every = 2\n"),
             Catch::StartsWith("job.toml:3: ") && Catch::Contains("without the schedule step"));
  CHECK_THAT(job_problem(good + "ema = 0.9\n[compression]\nwire = \"dgc\"\n"),
             Catch::StartsWith("job.toml:3: ") && Catch::Contains("moving average"));
  CHECK_THAT(job_problem(good + "ema = 0.9\n[rule]\nname = \"norm_clip\"\n"),
             Catch::StartsWith("job.toml:3: ") && Catch::Contains("does not clip"));
  CHECK_THAT(job_problem(good + "ema = 0.9\n[rule]\nname = \"fedavgm\"\naverage = 0.5\n"),
             Catch::StartsWith("job.toml:6: ") && Catch::Contains("no effect"));
  CHECK(parse_job_file("nodes = 2\n" + good + "ema = 0.9\n", "j").job.rule.setting("average") == 0);
}

TEST_CASE("a job's warm-up is a share, as a number or in percent") {
  const std::string good = "mirrors = [\"http://m:1\"]\n[local]\n";
  CHECK(parse_job_file(good + "warmup = 0.5\n", "j").job.local.warmup == 0.5);
  CHECK(parse_job_file(good + "warmup = \"5%\"\n", "j").job.local.warmup == 0.05);
  CHECK(job_problem(good + "warmup = 2\n").starts_with("job.toml:3: "));
}

TEST_CASE("a rule accepts its own settings, whole numbers included, and refuses others") {
  const std::string good = "mirrors = [\"http://m:1\"]\n";
  const JobFile file =
      parse_job_file(good + "deadline_s = 60\n[rule]\nname = \"fedprox\"\nmu = 1\n", "j");
  CHECK(file.job.rule.name == "fedprox");
  CHECK(file.job.rule.setting("mu") == 1.0);
  CHECK(file.job.deadline_s == 60);
  CHECK(job_problem(good + "[rule]\nname = \"mean\"\nmu = 1\n") ==
        "job.toml:4: unknown key \"mu\"; the keys are name, settings, by_fragments");
  CHECK(
      job_problem(good + "[rule]\nname = \"average\"\n").rfind("job.toml:3: there is no rule", 0) ==
      0);
}

TEST_CASE("a new job keeps the optimizer's state and gives the server momentum") {
  const std::string good = "mirrors = [\"http://m:1\"]\n";
  const JobFile file = parse_job_file(good + "nodes = 4\n", "j");
  CHECK(file.job.local.batches == BatchOrder::even);
  CHECK(file.job.local.state == OptimizerState::worker);
  CHECK(file.job.rule == rounds::complete({"fedavgm", {{"momentum", 0.7}, {"average", 0.25}}}));
  CHECK(parse_job_file(good, "j").job.rule.name == "mean");  // one node
  CHECK(parse_job_file(good + "nodes = 4\n[compression]\nwire = \"dgc\"\n", "j").job.rule.name ==
        "mean");
  const auto local =
      parse_job_file(good + "[local]\nstate = \"fresh\"\nbatches = \"shuffled\"\n", "j").job.local;
  CHECK(local.batches == BatchOrder::shuffled);
  CHECK(local.state == OptimizerState::fresh);
}

TEST_CASE("a new job adjusts logits, unless it shall learn how frequent classes are") {
  const std::string good = "mirrors = [\"http://m:1\"]\n";
  CHECK(parse_job_file(good, "j").job.local.logit_adjustment == 1);
  const std::string natural = good + "[sample]\nbalance = \"none\"\n";
  CHECK(parse_job_file(natural, "j").job.local.logit_adjustment == 0);
  const std::string weighted = good + "[local]\nclass_weights = \"balanced\"\n";
  CHECK(parse_job_file(weighted, "j").job.local.logit_adjustment == 0);
}

TEST_CASE("a new job sends the signs of the largest changes, and an old one their values") {
  const std::string good = "mirrors = [\"http://m:1\"]\n[compression]\nwire = \"dgc\"\n";
  const rounds::Compression made = parse_job_file(good, "j").job.compression;
  CHECK(made.ternary);
  CHECK(made.warmup == 0);
  const rounds::Compression given = parse_job_file(good + "ratio = 0.001\n", "j").job.compression;
  CHECK(given.ratio == 0.001);
  CHECK_FALSE(rounds::compression_from_json({{"wire", "dgc"}}, "job").ternary);
}

TEST_CASE("a rule takes the settings of its paper if asked to") {
  const auto rule_of = [](const std::string& name) {
    return parse_job_file("mirrors = [\"http://m:1\"]\nnodes = 5\n[rule]\nname = \"" + name +
                              "\"\nsettings = \"paper\"\n",
                          "j")
        .job.rule;
  };
  CHECK(rule_of("downpour").setting("adagrad") == 0.01);
  CHECK(rule_of("downpour").setting("rate") == 1);
  CHECK(rule_of("aeasgd").setting("rho") == 5);
  CHECK(rule_of("fedbuff").setting("rate") == 1);
}

TEST_CASE("long jobs have a schedule, unless they may end early") {
  const auto schedule_of = [](std::int64_t rounds, std::int64_t steps, std::int64_t patience) {
    rounds::JobSpec job;
    job.rounds = rounds;
    job.stop.patience = patience;
    set_usual_schedule(job, steps);
    return job.local.schedule;
  };
  CHECK(schedule_of(20, 19, 0) == Schedule::constant);
  CHECK(schedule_of(18, 190, 0) == Schedule::cosine);
  CHECK(schedule_of(18, 190, 3) == Schedule::constant);
  const std::string good = "mirrors = [\"http://m:1\"]\n[local]\n";
  CHECK(parse_job_file(good, "j").usual_schedule);
  CHECK_FALSE(parse_job_file(good + "schedule = \"constant\"\n", "j").usual_schedule);
}

TEST_CASE("a job without mirrors is refused with an example") {
  CHECK(job_problem("").ends_with("such as mirrors = [\"http://127.0.0.1:8080\"]"));
}

TEST_CASE("an optimizer brings its default settings") {
  const std::string good = "mirrors = [\"http://m:1\"]\n[local]\n";
  const auto local = parse_job_file(good + "optimizer = \"adamw\"\n", "j").job.local;
  CHECK(local.learning_rate == 0.001);
  CHECK(local.weight_decay == 0.01);
  CHECK(parse_job_file(good + "optimizer = \"adam\"\nlearning_rate = 1\n", "j")
            .job.local.learning_rate == 1);
  CHECK(job_problem(good + "optimizer = \"best\"\n").rfind("job.toml:3: ", 0) == 0);
}

TEST_CASE("a sample accepts every sampling key") {
  const std::string good = "mirrors = [\"http://m:1\"]\nnodes = 2\n[sample]\n";
  const auto sample = [&](const std::string& keys) {
    return parse_job_file(good + keys, "j").job.sample;
  };
  CHECK(sample("policy = \"hybrid\"\nkeep = 0.5\ncount = 10\n").keep == 500);
  CHECK(sample("holdout = 0.25\n").holdout == 250);
  CHECK(sample("balance = {a = 2, b = 1}\n").class_weights == ClassWeights{{"a", 2}, {"b", 1}});
  CHECK(sample("weights = [{a = 2}, {b = 1}]\n").part_weights.at(1) == ClassWeights{{"b", 1}});
  CHECK(parse_job_file(good + "dirichlet = 1\n", "j").dirichlet == 1.0);
  CHECK(job_problem(good + "dirichlet = 0\n").rfind("job.toml:4: ", 0) == 0);
  CHECK(job_problem(good + "balance = \"none\"\ndirichlet = 1\n").rfind("job.toml:5: ", 0) == 0);
}

TEST_CASE("an evaluation by default measures on what the sample holds out") {
  const std::string good = "mirrors = [\"http://m:1\"]\n";
  const auto own =
      parse_job_file(good + "[evaluation.sample]\nsplit = \"val\"\n", "j").job.evaluation;
  REQUIRE(own);
  CHECK(own->sample.split == "val");
  CHECK(own->sample.seed == 1);  // as `fragtrain eval`
  const auto held =
      parse_job_file(good + "[sample]\nholdout = 0.2\nseed = 3\n[evaluation]\nevery = 2\n", "j")
          .job.evaluation;
  REQUIRE(held);
  CHECK(held->every == 2);
  CHECK(held->sample.side == SampleSide::test);
  CHECK(held->sample.holdout == 200);
  CHECK(held->sample.seed == 3);
  CHECK(job_problem(good + "[evaluation]\nevery = 2\n").rfind("job.toml:2: ", 0) == 0);
}

TEST_CASE("lr is an alias of learning_rate") {
  const std::string mirrors = "mirrors = [\"http://m:1\"]\n";
  CHECK(parse_job_file(mirrors + "[local]\nlr = 0.07\n", "job").job.local.learning_rate == 0.07);
}

TEST_CASE("an error names its line") {
  const std::string good = "mirrors = [\"http://m:1\"]\n";
  CHECK(job_problem(good + "rouds = 3\n") ==
        "job.toml:2: unknown key \"rouds\"; did you mean rounds?");
  CHECK(job_problem(good + "[local]\nepochs = 1\nrate = 0.1\n")
            .rfind("job.toml:4: unknown key \"rate\"", 0) == 0);
  CHECK(job_problem(good + "[local]\nlr = 0.1\nlearning_rate = 0.1\n")
            .rfind("job.toml:4: learning_rate and its alias", 0) == 0);
  CHECK(job_problem(good + "[sample]\npart = 1\n").rfind("job.toml:3: unknown key \"part\"", 0) ==
        0);
  CHECK(job_problem(good + "head_rate = 15\n") ==
        "job.toml:2: key \"head_rate\" belongs in [local]");
  CHECK(job_problem(good + "[evaluation]\nsplit = 'val'\n") ==
        "job.toml:3: key \"split\" belongs in [evaluation.sample]");
  CHECK(job_problem(good + "local = 3\n") == "job.toml:2: key \"local\" must be a table");
  CHECK(job_problem(good + "nodes = \"four\"\n").rfind("job.toml:2: ", 0) == 0);
  CHECK(job_problem(good + "nodes = 0\n").rfind("job.toml:2: ", 0) == 0);
  CHECK(job_problem(good + "\nquorum = 1.5\n").rfind("job.toml:3: ", 0) == 0);
  CHECK(job_problem(good + "input = 0\n").rfind("job.toml:2: ", 0) == 0);
  CHECK(job_problem(good + "[sample]\nsplit = 4\n").rfind("job.toml:3: ", 0) == 0);
  CHECK(job_problem("mirrors = [\n").rfind("job.toml:", 0) == 0);
  CHECK(job_problem("nodes = 2\n").find("mirrors") != std::string::npos);
  CHECK(job_problem(good + "model = \"torchscript\"\n")
            .rfind("job.toml:2: key \"model\" must be the path", 0) == 0);
  CHECK(job_problem(good + "module_sha256 = \"0\"\n")
            .rfind("job.toml:2: unknown key \"module_sha256\"", 0) == 0);
  CHECK(job_problem(good + "dataset = \"short\"\n").rfind("job.toml:2: ", 0) == 0);
}

TEST_CASE("tasks go onward only if they would otherwise repeat their first steps") {
  const auto job_of = [](const std::string& text) {
    return parse_job_file(text, "job.toml", "http://127.0.0.1:1").job;
  };
  CHECK(job_of("local.steps = 5\nsample.policy = 'static'").local.onward);
  CHECK(job_of("local.steps = 5\nsample.policy = 'hybrid'").local.onward);
  CHECK_FALSE(job_of("local.steps = 5").local.onward);
  CHECK_FALSE(job_of("sample.policy = 'static'").local.onward);
  Json stored = rounds::to_json(job_of("local.steps = 5\nsample.policy = 'static'"));
  stored["local"].erase("onward");
  stored["dataset"] = std::string(64, 'a');
  CHECK_FALSE(rounds::stored_job_spec_from_json(stored).local.onward);
}
