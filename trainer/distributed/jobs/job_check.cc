// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/jobs/job_check.h"

#include <algorithm>
#include <numeric>
#include <random>

#include "libfrag/dataset/sampling/sampler.h"
#include "trainer/data/task_plan.h"

namespace frag::trainer {
namespace {

constexpr double kWeightSum = 10'000;
static_assert(kWeightSum <= kMaxWeightSum);

// Lets an absent class return where the other nodes lack it.
constexpr double kLeastShare = 1e-9;

// Scales columns and rows in turns until all columns have nearly equal sums (Sinkhorn and Knopp
// 1967). Rows sum to 1.
void balance_columns(std::vector<std::vector<double>>& table) {
  constexpr int kTurns = 20;
  for (int turn = 0; turn < kTurns; ++turn) {
    std::vector<double> sums(table.front().size());
    for (const std::vector<double>& row : table) {
      for (std::size_t c = 0; c < row.size(); ++c) sums[c] += row[c];
    }
    for (std::vector<double>& row : table) {
      for (std::size_t c = 0; c < row.size(); ++c) row[c] /= sums[c];
      const double sum = std::accumulate(row.begin(), row.end(), 0.0);
      for (double& share : row) share /= sum;
    }
  }
}

void check_draw(const Sampler& sampler, const SampleSpec& sample, const std::string& whose) {
  try {
    if (sampler.draw(sample).size() > 0) return;
  } catch (const Error& error) {
    throw Error(error.code(), whose + ": " + error.what());
  }
  throw Error(Errc::bad_input, whose + ": " + describe_pool(sample) + " has no fragments");
}

void check_samples(const rounds::JobSpec& job, const Catalog& catalog) {
  const Sampler sampler(catalog);
  // Without part_weights all nodes sample in the same way, except that the last part may be
  // smaller.
  const bool all_alike = job.sample.part_weights.empty();
  const auto nodes = static_cast<std::uint64_t>(job.nodes);
  for (std::uint64_t part = 0; part < nodes; ++part) {
    if (all_alike && part != 0 && part + 1 != nodes) continue;
    check_draw(sampler, sample_of_part(job.sample, 1, part, nodes),
               "the sample of node " + std::to_string(part));
  }
  if (job.evaluation) check_draw(sampler, job.evaluation->sample, "the sample of the evaluation");
}

}  // namespace

std::vector<ClassWeights> dirichlet_weights(const std::vector<std::string>& classes,
                                            std::int64_t nodes, double concentration,
                                            std::uint64_t seed) {
  // The table is sent with the job, so it need not be reproducible across machines.
  std::mt19937_64 generator(seed);
  std::gamma_distribution<double> gamma(concentration);
  std::vector<std::vector<double>> table;
  while (table.size() < static_cast<std::size_t>(nodes)) {
    std::vector<double> shares(classes.size());
    double sum = 0;
    for (double& share : shares) sum += share = gamma(generator);
    if (!(sum > 0)) continue;  // a small concentration may round every draw to 0
    for (double& share : shares) share = std::max(share / sum, kLeastShare);
    table.push_back(std::move(shares));
  }
  balance_columns(table);
  std::vector<ClassWeights> weights;
  for (const std::vector<double>& shares : table) {
    ClassWeights& row = weights.emplace_back();
    for (std::size_t i = 0; i < classes.size(); ++i)
      row[classes[i]] = static_cast<std::uint64_t>(kWeightSum * shares[i]);
  }
  return weights;
}

void check_settings(const rounds::JobSpec& job) {
  rounds::Lease lease;
  lease.local = job.local;
  lease.rule = job.rule;
  lease.compression = job.compression;
  plan_task(lease);
}

void check_job(const rounds::JobSpec& job, const Catalog& catalog, Target target) {
  check_settings(job);
  if (!task_of(target).has_maps) check_rotation(job.local, catalog);
  check_samples(job, catalog);
}

}  // namespace frag::trainer
