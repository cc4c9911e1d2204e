// SPDX-License-Identifier: Apache-2.0
//
// The real work of a simulated job: the worker's code trains networks and the aggregator's code
// averages results, both with files in a folder that is removed with the object.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/temporary_folder.h"
#include "trainer/data/sample_reader.h"
#include "trainer/distributed/worker/learner.h"
#include "trainer/distributed/worker/task_memory.h"
#include "trainer/distributed/worker/version_in_memory.h"
#include "trainer/grid/simulation/sample_sizes.h"
#include "trainer/grid/simulation/virtual_rounds.h"
#include "trainer/grid/submit/prepared_job.h"

namespace frag::trainer {

class SimulatedTraining : public SimulatedWork {
 public:
  // `places` as in prepare_job. Throws Errc::io if there is no place for temporary files (TMPDIR).
  SimulatedTraining(const PreparedJob& job, const std::vector<std::string>& places,
                    const std::optional<ModuleFile>& module);

  std::pair<std::string, std::uint64_t> first_weights() override;
  std::int64_t fragments(const rounds::Lease& lease) override;
  TrainedResult train(std::int64_t worker, const rounds::Lease& lease) override;
  bool needs_late_results() const override;
  void delivered(std::int64_t worker, const rounds::Lease& lease, Fate fate) override;
  std::pair<std::string, std::uint64_t> close(const rounds::Closing& closing) override;
  void keep_only(const std::set<std::int64_t>& versions) override;
  rounds::Measurement measure(const rounds::EvaluationLease& lease) override;

  // All that later calls depend on: into a new folder, and from there in place of first_weights().
  void save_to(const std::filesystem::path& folder) const;
  void load_from(const std::filesystem::path& folder);

  // The file of the newest version.
  std::string newest_weights() const;

  void after_each_step(AfterStep call) { after_step_ = std::move(call); }

 private:
  std::filesystem::path weights_path(std::int64_t version) const;
  std::filesystem::path memory_path(std::int64_t version) const;
  std::filesystem::path result_path(const std::string& task) const;
  const rounds::ModelWeights& weights(std::int64_t version);
  // Writes the result to its place and looks at it.
  TrainedResult deliver(const rounds::Lease& lease, const std::string& file);
  // Drops the job's mirrors if other places are given.
  WantedSet instead(WantedSet wanted) const;

  const PreparedJob& job_;
  const ModuleFile* const module_;
  TemporaryFolder folder_;
  SampleReader reader_;
  std::map<std::int64_t, TaskMemory> memories_;  // by worker
  std::set<std::int64_t> versions_;              // versions with weights in the folder
  VersionInMemory weights_;
  std::optional<FragmentSet> measured_on_;
  AfterStep after_step_;
  SampleSizes sizes_;
};

// Simulates times only: nothing is trained, so there is nothing to measure.
class UndoneWork : public SimulatedWork {
 public:
  // `weights_bytes` is the size of every version; `sampler`, for the job's dataset, is needed for
  // samples without a count.
  explicit UndoneWork(std::uint64_t weights_bytes, std::shared_ptr<const Sampler> sampler = nullptr)
      : weights_bytes_(weights_bytes), sizes_(std::move(sampler)) {}

  std::pair<std::string, std::uint64_t> first_weights() override;
  std::int64_t fragments(const rounds::Lease& lease) override;
  TrainedResult train(std::int64_t worker, const rounds::Lease& lease) override;
  bool needs_late_results() const override { return false; }
  void delivered(std::int64_t, const rounds::Lease&, Fate) override {}
  std::pair<std::string, std::uint64_t> close(const rounds::Closing& closing) override;
  void keep_only(const std::set<std::int64_t>&) override {}
  rounds::Measurement measure(const rounds::EvaluationLease& lease) override;

 private:
  const std::uint64_t weights_bytes_;
  SampleSizes sizes_;
};

}  // namespace frag::trainer
