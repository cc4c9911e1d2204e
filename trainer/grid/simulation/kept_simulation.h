// SPDX-License-Identifier: Apache-2.0
//
// Lets a simulation resume. Its rounds depend only on what the SimulatedWork answers, so it is
// replayed from the start with the answers in a journal. Real work begins where the journal ends.
//
//   journal.json   the answers, and the number of calls that the state belongs to
//   state-CALLS/   as SimulatedTraining::save_to() writes it
#pragma once

#include <chrono>
#include <filesystem>

#include "libfrag/base/file_lock.h"
#include "trainer/grid/simulation/simulated_training.h"

namespace frag::trainer {

class KeptSimulation : private SimulatedWork {
 public:
  // Loads or starts a journal in a folder below `root` that is named after the job, its weights and
  // the fleet. `job`, `fleet` and `work` must outlive this. Errc::refused if the folder is in use.
  KeptSimulation(const std::filesystem::path& root, const PreparedJob& job,
                 const FleetSettings& fleet, SimulatedTraining& work);

  // Runs the job to its end, as run_virtual_rounds(). Saves when stopped, and after a round unless
  // that would take over a tenth of the time. Errc::bad_input if the folder is damaged.
  VirtualOutcome run(const RoundReport& report);
  // The number of rounds in the journal at the start. run() replays and reports them at once.
  std::int64_t kept_rounds() const { return kept_rounds_; }

 private:
  using Clock = std::chrono::steady_clock;

  std::pair<std::string, std::uint64_t> first_weights() override;
  std::int64_t fragments(const rounds::Lease& lease) override { return work_.fragments(lease); }
  TrainedResult train(std::int64_t worker, const rounds::Lease& lease) override;
  bool needs_late_results() const override { return work_.needs_late_results(); }
  void delivered(std::int64_t worker, const rounds::Lease& lease, Fate fate) override;
  std::pair<std::string, std::uint64_t> close(const rounds::Closing& closing) override;
  void keep_only(const std::set<std::int64_t>& versions) override;
  rounds::Measurement measure(const rounds::EvaluationLease& lease) override;

  // Replays the journal's next answer, which must be for `call`, or runs and records `work`.
  Json answer(const std::string& call, const std::function<Json()>& work);
  std::filesystem::path state_after(std::size_t calls) const;
  void save();

  const PreparedJob& job_;
  const FleetSettings& fleet_;
  SimulatedTraining& work_;
  const std::filesystem::path folder_;
  std::optional<FileLock> lock_;
  Json journal_ = Json::array();
  bool repeats_ = true;  // journals up to 0.6.0 are of rounds in which nobody repeated a straggler
  double outlier_factor_ = job_.job.outlier_factor;  // a resumed simulation keeps its first value
  std::size_t calls_ = 0, saved_calls_ = 0;
  std::int64_t kept_rounds_ = 0;
  Clock::time_point next_save_{};
};

}  // namespace frag::trainer
