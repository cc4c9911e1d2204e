// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/jobs/job_defaults.h"

#include <algorithm>
#include <map>

#include "libfrag/base/text.h"
#include "libfrag/rounds/rules/catalog.h"

namespace frag::trainer {
namespace {

constexpr double kServerMomentum = 0.7;
constexpr std::int64_t kLongJob = 2000;  // steps per worker
constexpr double kSentShare = 0.025;     // a job of 40 rounds learns more than with a warm-up
constexpr double kAveragedShare = 0.25;  // of 18 to 40 rounds, a tenth to a third helps
constexpr double kJobRise = 0.05;        // as in `fragtrain fit`

// With muon, for dgc.
constexpr double kUnsentDecay = 0.9;
constexpr std::int64_t kLeastEntries = 1500;  // so that the head and the first filters keep up

// One node has nothing to average, dgc has a momentum of its own, and muon takes long steps anyway.
std::string usual_rule_of(const rounds::JobSpec& job) {
  const bool plain = job.nodes == 1 || job.compression.wire == rounds::Wire::dgc ||
                     job.local.optimizer == OptimiserKind::muon;
  return plain ? "mean" : "fedavgm";
}

// The most that all workers together may move towards the centre (Zhang et al. 2015).
constexpr double kElasticSum = 0.9;

// A buffer's mean is less noisy than one result, so its steps may be longer.
constexpr double kBufferedGain = 1.5;

// Settings with which `nodes` workers together make steps as long as one with `mean`.
std::map<std::string, double> settings_for_nodes(const rounds::JobSpec& job) {
  const auto nodes = static_cast<double>(job.nodes);
  const std::string& rule = job.rule.name;
  if (rule == "fedavgm")
    return {{"momentum", kServerMomentum}, {"average", job.local.ema > 0 ? 0 : kAveragedShare}};
  if (rule == "async" || rule == "downpour") return {{"rate", 1 / nodes}};
  if (rule == "fedbuff") {
    const double buffer = job.rule.setting("buffer");
    return {{"by_count", 1}, {"rate", std::min(1.0, kBufferedGain * buffer / nodes)}};
  }
  if (rule == "aeasgd" || rule == "eamsgd") {
    const double share = std::min(1.0, kElasticSum / nodes);
    return {{"after", 1}, {"rho", share / std::max(1e-9, job.local.learning_rate)}};
  }
  return {};
}

// What the publications do differently from the rules of 0.1.0.
std::map<std::string, double> published_settings(const std::string& rule) {
  if (rule == "fedbuff") return {{"by_count", 1}};
  if (rule == "aeasgd" || rule == "eamsgd") return {{"after", 1}};
  if (rule == "downpour") return {{"adagrad", 0.01}};
  return {};
}

// How far the changes of all nodes together move the weights, compared with their mean.
double gain_of(const rounds::JobSpec& job) {
  const auto nodes = static_cast<double>(job.nodes);
  const std::string& rule = job.rule.name;
  const auto setting = [&job](const char* key) { return job.rule.setting(key); };
  if (rule == "downpour" && setting("adagrad") > 0) return 1;
  if (rule == "async" || rule == "downpour") return nodes * setting("rate");
  if (rule == "fedbuff") return nodes * setting("rate") / setting("buffer");
  if (rule == "aeasgd" || rule == "eamsgd") return nodes * setting("rho") * job.local.learning_rate;
  return 1;
}

bool repeats_sample(const SampleSpec& sample) {
  return sample.policy == SamplePolicy::fixed_parts ||
         (sample.policy == SamplePolicy::hybrid && (!sample.count || sample.keep == 1000));
}

// Whether every task of a partition would train on the same first fragments, and on no others.
bool begins_alike(const rounds::JobSpec& job) {
  const auto used = static_cast<std::uint64_t>(job.local.steps * job.local.batch);
  return used > 0 && used < job.sample.count.value_or(UINT64_MAX) &&
         job.local.batches == BatchOrder::even && repeats_sample(job.sample);
}

bool has_momentum(const TrainSpec& local) {
  return local.has_momentum() && local.momentum > 0;
}

}  // namespace

rounds::RuleSpec usual_rule(const rounds::JobSpec& job, const std::string& name) {
  rounds::JobSpec changed = job;
  changed.rule = rounds::complete({name, {}});
  for (const auto& [key, value] : settings_for_nodes(changed)) changed.rule.settings[key] = value;
  return changed.rule;
}

void set_new_defaults(rounds::JobSpec& job, const Json& given) {
  const Json local = given.value("local", Json::object());
  if (!local.contains("batches")) job.local.batches = BatchOrder::even;
  if (!local.contains("onward")) job.local.onward = begins_alike(job);
  if (!local.contains("state")) job.local.state = OptimizerState::worker;
  // With other balances, the network shall learn how frequent the classes are. Balanced class
  // weights already make up for uneven nodes, and both together would overcorrect.
  if (!local.contains("logit_adjustment") && job.sample.balance == Balance::by_class &&
      job.local.class_weighting != ClassWeighting::balanced)
    job.local.logit_adjustment = 1;
  if (!given.contains("rule")) job.rule = usual_rule(job, usual_rule_of(job));
  if (job.compression.wire == rounds::Wire::dgc) {
    const Json& compression = given["compression"];
    if (!compression.contains("ratio")) job.compression.ratio = kSentShare;
    if (!compression.contains("momentum")) job.compression.momentum = 0;
    if (!compression.contains("warmup")) job.compression.warmup = 0;
    if (!compression.contains("ternary")) job.compression.ternary = true;
    if (job.local.optimizer == OptimiserKind::muon) {
      if (!compression.contains("decay")) job.compression.decay = kUnsentDecay;
      if (!compression.contains("least")) job.compression.least = kLeastEntries;
    }
  }
  const Json rule = given.value("rule", Json::object());
  const bool paper = rule.contains("settings");
  for (const auto& [key, value] :
       paper ? published_settings(job.rule.name) : settings_for_nodes(job)) {
    if (!rule.contains(key)) job.rule.settings[key] = value;
  }
}

std::vector<std::string> learning_warnings(const rounds::JobSpec& job) {
  constexpr double kMostGain = 1.5, kLongestStep = 1.5, kGoodStep = 0.5;
  constexpr std::int64_t kShortTask = 10;
  std::vector<std::string> warnings;
  if (const double gain = gain_of(job); gain > kMostGain) {
    const bool elastic = job.rule.settings.contains("rho");
    warnings.push_back("the results of " + std::to_string(job.nodes) +
                       " nodes together move the weights " + format_fixed(gain, 1) +
                       " times too far, so the job may diverge; leave out \"" +
                       (elastic ? "rho" : "rate") + "\" of [rule], or divide it by that number");
  }
  const double step = job.local.learning_rate / (1 - std::min(job.local.momentum, 0.999));
  const bool normalised = job.local.optimizer == OptimiserKind::muon;
  if (has_momentum(job.local) && !normalised && step > kLongestStep) {
    warnings.push_back("a learning_rate of " + Json(job.local.learning_rate).dump() +
                       " with a momentum of " + Json(job.local.momentum).dump() +
                       " often diverges; try " +
                       format_fixed(kGoodStep * (1 - job.local.momentum), 4));
  }
  if (job.local.steps > 0 && job.local.steps < kShortTask && has_momentum(job.local) &&
      job.local.state == OptimizerState::fresh) {
    warnings.push_back("the optimizer forgets its momentum after every " +
                       std::to_string(job.local.steps) +
                       " batches; set state = \"worker\" in [local]");
  }
  return warnings;
}

std::string coverage_warning(const rounds::JobSpec& job, const Sampler& sampler) {
  SampleSpec sample = sample_of_part(job.sample, 0, 0, static_cast<std::uint64_t>(job.nodes));
  const auto used = static_cast<std::uint64_t>(job.local.steps * job.local.batch);
  if (sample.policy == SamplePolicy::hybrid && !repeats_sample(sample)) {
    const std::uint64_t moves = *sample.count - *sample.count * sample.keep / 1000;
    if (used == 0 || used >= moves || job.local.batches == BatchOrder::shuffled) return "";
    return "the window moves by " + count_of(moves, "fragment") +
           " per round, but a task trains on " + format_count(used) +
           ", so some may never train; raise \"keep\" or \"steps\"";
  }
  if (!repeats_sample(sample)) return "";
  const std::uint64_t drawn = sampler.draw(sample).size();
  sample.count.reset();
  const std::uint64_t all = sampler.draw(sample).size();
  const bool stuck = begins_alike(job) && !job.local.onward && used < drawn;
  if (!stuck && drawn >= all) return "";
  return "all rounds use only the same " + format_count(stuck ? used : drawn) + " of the " +
         count_of(all, "fragment") + " in a partition; " +
         (stuck ? "set onward = true in [local]" : "to go through all, leave out \"count\"");
}

void set_usual_schedule(rounds::JobSpec& job, std::int64_t steps) {
  // A job that ends early would stop before the rate has fallen.
  const bool may_stop = job.stop.target || job.stop.patience > 0;
  job.local.schedule = Schedule::constant;
  job.local.warmup = 0;
  if (job.asynchronous() || may_stop || job.rounds * steps < kLongJob) return;
  job.local.schedule = Schedule::cosine;
  job.local.warmup = kJobRise;
}

}  // namespace frag::trainer
