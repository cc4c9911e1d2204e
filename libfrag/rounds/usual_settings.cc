// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/usual_settings.h"

#include <algorithm>
#include <map>
#include <utility>

#include "libfrag/rounds/rules/catalog.h"
#include "libfrag/settings/train_keys.h"

namespace frag::rounds {
namespace {

constexpr double kDefaultOutlierFactor = 2;
constexpr double kServerMomentum = 0.7;
constexpr double kSentShare = 0.025;     // a job of 40 rounds learns more than with a warm-up
constexpr double kAveragedShare = 0.25;  // of 18 to 40 rounds, a tenth to a third helps

// With muon, for dgc.
constexpr double kUnsentDecay = 0.9;
constexpr std::int64_t kLeastEntries = 1500;  // so that the head and the first filters keep up

// One node has nothing to average, dgc has a momentum of its own, and muon takes long steps anyway.
std::string usual_rule_of(const JobSpec& job) {
  const bool plain = job.nodes == 1 || job.compression.wire == Wire::dgc ||
                     job.local.optimizer == OptimiserKind::muon;
  return plain ? "mean" : "fedavgm";
}

// The most that all workers together may move towards the centre (Zhang et al. 2015).
constexpr double kElasticSum = 0.9;

// A buffer's mean is less noisy than one result, so its steps may be longer.
constexpr double kBufferedGain = 1.5;

// Settings with which `nodes` workers together make steps as long as one with `mean`.
std::map<std::string, double> settings_for_nodes(const JobSpec& job) {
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

// Of three or four nodes, the share of JobSpec would wait for all.
void set_usual_quorum(JobSpec& job) {
  const auto nodes = static_cast<double>(job.nodes);
  job.has_usual_quorum = job.nodes >= 3;
  if (job.has_usual_quorum) job.quorum = std::min(job.quorum, (nodes - 1) / nodes);
  if (!job.sample.part_weights.empty()) need_every_node(job);
}

}  // namespace

bool repeats_sample(const SampleSpec& sample) {
  return sample.policy == SamplePolicy::fixed_parts ||
         (sample.policy == SamplePolicy::hybrid && (!sample.count || sample.keep == 1000));
}

bool begins_alike(const JobSpec& job) {
  const auto used = static_cast<std::uint64_t>(job.local.steps * job.local.batch);
  return used > 0 && used < job.sample.count.value_or(UINT64_MAX) &&
         job.local.batches == BatchOrder::even && repeats_sample(job.sample);
}

void need_every_node(JobSpec& job) {
  if (std::exchange(job.has_usual_quorum, false)) job.quorum = 1;
}

RuleSpec usual_rule(const JobSpec& job, const std::string& name) {
  JobSpec changed = job;
  changed.rule = complete({name, {}});
  for (const auto& [key, value] : settings_for_nodes(changed)) changed.rule.settings[key] = value;
  return changed.rule;
}

void set_new_defaults(JobSpec& job, const Json& given) {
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
  if (job.compression.wire == Wire::dgc) {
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
  if (!given.contains("norm_factor")) job.norm_factor = kUsualNormFactor;
  if (!given.contains("outlier_factor")) job.outlier_factor = kDefaultOutlierFactor;
  if (!given.contains("quorum")) set_usual_quorum(job);
  const Json rule = given.value("rule", Json::object());
  for (const auto& [key, value] :
       rule.contains("settings") ? published_settings(job.rule.name) : settings_for_nodes(job)) {
    if (!rule.contains(key)) job.rule.settings[key] = value;
  }
}

Json spelled_out(const JobSpec& job) {
  constexpr std::string_view kOfNewJobs[] = {"batches", "onward", "state", "logit_adjustment"};
  Json json = to_json(job);
  json["outlier_factor"] = job.outlier_factor;
  json["local"].update(write_train_keys(job.local, kOfNewJobs));
  for (const auto& [key, value] : job.rule.settings) json["rule"][key] = value;
  if (const Compression& sent = job.compression; sent.wire == Wire::dgc)
    json["compression"].update(
        {{"ternary", sent.ternary}, {"decay", sent.decay}, {"least", sent.least}});
  return json;
}

}  // namespace frag::rounds
