// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/task/job_run.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/grid/simulation/kept_simulation.h"

namespace frag::trainer {
namespace {

std::string name_of_job(const GridData& data, const std::string& key) {
  constexpr std::size_t kDigits = 12;
  return "auto " + sha256_hex(data.catalog().id() + key).substr(0, kDigits);
}

std::string train_here(const PreparedJob& prepared, const std::string& copy,
                       const std::filesystem::path& folder, const std::string& phase) {
  SimulatedTraining work(prepared, {copy}, std::nullopt);
  const FleetSettings fleet{.workers = prepared.job.nodes};
  KeptSimulation simulation(folder / kTrainingProgress, prepared, fleet, work);
  std::int64_t kept = simulation.kept_rounds();
  Progress bar(phase, static_cast<std::uint64_t>(prepared.job.rounds - kept), "rounds");
  work.after_each_step([&](const TaskProgress& task) {
    bar.within(static_cast<double>(task.steps) / static_cast<double>(task.all * fleet.workers));
  });
  simulation.run([&](const auto&...) { bar.add(kept-- > 0 ? 0 : 1); });
  return work.newest_weights();
}

}  // namespace

bool has_job_begun(const GridData& data, const std::string& key,
                   const std::filesystem::path& folder) {
  const std::filesystem::path file = folder / kTrainingJob;
  return std::filesystem::exists(file) &&
         read_file(file).find(Json(name_of_job(data, key)).dump()) != std::string::npos;
}

void run_job(const NetworkJob& job, const std::filesystem::path& folder, Grid* grid) {
  const bool uses_grid = grid != nullptr && !grid->has_failed();
  if (!has_job_begun(job.data, job.key, folder)) {
    remove_tree(folder / kTrainingProgress);
    const Workforce workforce = uses_grid ? Workforce{grid->workers(), grid->links()} : Workforce();
    write_file_atomic(folder / kTrainingJob, job.plan(name_of_job(job.data, job.key), workforce));
  }
  const std::string copy = job.data.copy()->path();
  const JobFile file = read_job_file(folder / kTrainingJob, copy);
  job.begin(file);
  const PreparedJob prepared = prepare_job(file, {copy});
  job.take(uses_grid && !grid->has_failed()
               ? grid->train(job.data, prepared.to_submit(), prepared.weights, job.phase)
               : train_here(prepared, copy, folder, job.phase));
}

std::int64_t tell_workers(Grid& grid) {
  const std::int64_t workers = grid.workers();
  tell_choice({"grid",
               count_of(static_cast<std::uint64_t>(workers), "worker") + " at " + grid.address(),
               workers > 1 ? "each counts as one core for <minutes>"_spelled
                           : "the time is planned for two cores, so it takes longer"});
  return workers;
}

std::uint64_t fragments_of(const rounds::JobSpec& job) {
  return static_cast<std::uint64_t>(job.rounds * job.nodes) * job.sample.count.value_or(0);
}

}  // namespace frag::trainer
