// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/task/job_run.h"

#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/progress.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/grid/simulation/kept_simulation.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kDigitsOfJobName = 12;

}  // namespace

JobRun::JobRun(const GridData& data, std::filesystem::path folder, const std::string& key,
               Grid* grid)
    : data_(data),
      folder_(std::move(folder)),
      name_("auto " + sha256_hex(data.catalog().id() + key).substr(0, kDigitsOfJobName)),
      grid_(grid) {}

std::filesystem::path JobRun::file() const {
  return folder_ / kTrainingJob;
}

bool JobRun::has_begun() const {
  return std::filesystem::exists(file()) &&
         read_file(file()).find(Json(name_).dump()) != std::string::npos;
}

JobFile JobRun::planned(
    const std::function<std::string(const std::string&, const Workforce&)>& plan) const {
  if (!has_begun()) {
    remove_tree(folder_ / kTrainingProgress);
    write_file_atomic(file(), plan(name_, uses_grid() ? Workforce{grid_->workers(), grid_->links()}
                                                      : Workforce()));
  }
  return read_job_file(file(), data_.copy()->path());
}

std::string JobRun::train(const JobFile& job, const std::string& phase) const {
  const std::string copy = data_.copy()->path();
  const PreparedJob prepared = prepare_job(job, {copy});
  if (uses_grid()) return grid_->train(data_, prepared.to_submit(), prepared.weights, phase);
  SimulatedTraining work(prepared, {copy}, std::nullopt);
  const FleetSettings fleet{.workers = prepared.job.nodes};
  KeptSimulation simulation(folder_ / kTrainingProgress, prepared, fleet, work);
  std::int64_t kept = simulation.kept_rounds();
  Progress bar(phase, static_cast<std::uint64_t>(prepared.job.rounds - kept), "rounds");
  work.after_each_step([&](const TaskProgress& task) {
    bar.within(static_cast<double>(task.steps) / static_cast<double>(task.all * fleet.workers));
  });
  simulation.run([&](const auto&...) { bar.add(kept-- > 0 ? 0 : 1); });
  return work.newest_weights();
}

std::uint64_t fragments_of(const rounds::JobSpec& job) {
  return static_cast<std::uint64_t>(job.rounds * job.nodes) * job.sample.count.value_or(0);
}

}  // namespace frag::trainer
