// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/simulation/simulated_training.h"

#include <system_error>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/rounds/aggregate.h"
#include "libfrag/rounds/result_check.h"
#include "trainer/distributed/worker/lease_checks.h"
#include "trainer/grid/local_training/network_learner.h"

namespace frag::trainer {
namespace {

// A file that cannot be removed now is removed with the folder.
void remove_file(const std::filesystem::path& path) {
  std::error_code ignored;
  std::filesystem::remove(path, ignored);
}

void link_files(const std::filesystem::path& from, const std::filesystem::path& to) {
  for (const auto& file : std::filesystem::directory_iterator(from)) {
    std::error_code no_link;
    std::filesystem::create_hard_link(file, to / file.path().filename(), no_link);
    if (no_link) write_file_atomic(to / file.path().filename(), read_file(file));
  }
  sync_directory(to);
}

}  // namespace

SimulatedTraining::SimulatedTraining(const PreparedJob& job, const std::vector<std::string>& places,
                                     const std::optional<ModuleFile>& module)
    : job_(job),
      module_(module ? &*module : nullptr),
      folder_("fragtrain-simulate"),
      reader_({.mirrors = places.empty() ? job.job.mirrors : places, .data = "", .who = ""}),
      sizes_(job.sampler) {}

std::filesystem::path SimulatedTraining::weights_path(std::int64_t version) const {
  return folder_.path() / ("weights" + std::to_string(version));
}

std::filesystem::path SimulatedTraining::memory_path(std::int64_t version) const {
  return folder_.path() / ("memory" + std::to_string(version));
}

std::filesystem::path SimulatedTraining::result_path(const std::string& task) const {
  return folder_.path() / ("result" + task);
}

const rounds::ModelWeights& SimulatedTraining::weights(std::int64_t version) {
  return weights_.get(version, [&] { return read_file(weights_path(version)); });
}

WantedSet SimulatedTraining::instead(WantedSet wanted) const {
  if (!reader_.options().mirrors.empty()) wanted.mirrors.clear();
  return wanted;
}

std::pair<std::string, std::uint64_t> SimulatedTraining::first_weights() {
  write_file_atomic(weights_path(0), job_.weights);
  versions_.insert(0);
  return {xxh3_128_hex(job_.weights), job_.weights.size()};
}

std::int64_t SimulatedTraining::fragments(const rounds::Lease& lease) {
  return sizes_.of(lease.sample);
}

TrainedResult SimulatedTraining::train(std::int64_t worker, const rounds::Lease& lease) {
  const TaskPlan plan = plan_task(lease);
  const rounds::ModelWeights& start = weights(lease.weights);
  const ModelCard card = card_of_lease(lease, start.layout);
  const TaskSample sample = reader_.open(instead(plan.wanted), card);
  try {
    const TaskInput input{.plan = plan,
                          .start = start,
                          .card = card,
                          .sample = sample,
                          .module = module_,
                          .start_digest = weights_.digest(),
                          .timed = false};
    return deliver(lease, do_task(input, memories_[worker], after_step_).file);
  } catch (const LossNotFinite& error) {
    throw Error(Errc::unavailable,
                "the job diverges in round " + std::to_string(lease.round) + ": " + error.what());
  }
}

TrainedResult SimulatedTraining::deliver(const rounds::Lease& lease, const std::string& file) {
  const std::filesystem::path path = result_path(lease.task);
  write_file_atomic(path, file);
  const rounds::Admission admission{lease.task,           lease.weights,
                                    job_.job.norm_limit,  lease.sample.count.value_or(0),
                                    lease.weights_digest, lease.dataset};
  const rounds::ResultCheck check =
      rounds::check_result(path, weights(lease.weights).layout, admission);
  return {.fault = check.fault,
          .result = {.digest = xxh3_128_hex(file),
                     .bytes = file.size(),
                     .norm = check.norm,
                     .report = check.report}};
}

bool SimulatedTraining::needs_late_results() const {
  return owes_between_tasks(job_.job.rule, job_.job.local, job_.job.compression);
}

void SimulatedTraining::delivered(std::int64_t worker, const rounds::Lease& lease, Fate fate) {
  const bool counts = fate == Fate::counts;
  memories_[worker].keep_only(lease.task, counts ? &KeptTask::taken : &KeptTask::refused);
  if (!counts) remove_file(result_path(lease.task));
}

std::pair<std::string, std::uint64_t> SimulatedTraining::close(const rounds::Closing& closing) {
  rounds::StepFiles files;
  files.base = weights_path(closing.base);
  for (const auto& result : closing.results) files.results.push_back(result_path(result.task));
  files.next = weights_path(closing.version);
  if (closing.round > 1) files.memory = memory_path(closing.base);
  files.next_memory = memory_path(closing.version);
  const rounds::Aggregated written = rounds::aggregate(files, closing.rule, closing.step);
  versions_.insert(closing.version);
  for (const auto& path : files.results) remove_file(path);
  remove_file(files.memory);
  return {written.digest, written.bytes};
}

void SimulatedTraining::keep_only(const std::set<std::int64_t>& versions) {
  std::erase_if(versions_, [&](std::int64_t version) {
    if (versions.contains(version)) return false;
    remove_file(weights_path(version));
    return true;
  });
}

// No file changes once it is written, so a link is as good as a copy.
void SimulatedTraining::save_to(const std::filesystem::path& folder) const {
  make_folders(folder / "files");
  link_files(folder_.path(), folder / "files");
  make_folders(folder / "workers");
  for (const auto& [worker, memory] : memories_)
    memory.save_to(folder / "workers" / std::to_string(worker));
}

void SimulatedTraining::load_from(const std::filesystem::path& folder) {
  constexpr std::int64_t kOnlyJob = 1;
  constexpr std::string_view kOfWeights = "weights";
  link_files(folder / "files", folder_.path());
  for (const auto& file : std::filesystem::directory_iterator(folder_.path())) {
    const std::string name = file.path().filename();
    if (name.starts_with(kOfWeights)) versions_.insert(std::stoll(name.substr(kOfWeights.size())));
  }
  for (const auto& worker : std::filesystem::directory_iterator(folder / "workers"))
    memories_[std::stoll(worker.path().filename())].load_from(worker.path(), kOnlyJob);
}

std::string SimulatedTraining::newest_weights() const {
  return read_file(weights_path(*versions_.rbegin()));
}

rounds::Measurement SimulatedTraining::measure(const rounds::EvaluationLease& lease) {
  const rounds::ModelWeights& version = weights(lease.weights);
  if (!measured_on_) {
    const ModelCard card = card_of_lease(lease, version.layout);
    measured_on_ =
        reader_.read(instead({lease.dataset, lease.mirrors, lease.sample, "evaluation"}), card);
  }
  return measure_version(lease, version, *measured_on_, module_);
}

std::pair<std::string, std::uint64_t> UndoneWork::first_weights() {
  return {"0", weights_bytes_};
}

std::int64_t UndoneWork::fragments(const rounds::Lease& lease) {
  return sizes_.of(lease.sample);
}

TrainedResult UndoneWork::train(std::int64_t, const rounds::Lease& lease) {
  rounds::ResultReport report;
  report.task = lease.task;
  report.fragments = fragments(lease);
  const std::uint64_t bytes = result_bytes(lease, weights_bytes_);
  return {.fault = "",
          .result = {.digest = lease.task, .bytes = bytes, .norm = 0, .report = report}};
}

std::pair<std::string, std::uint64_t> UndoneWork::close(const rounds::Closing& closing) {
  return {std::to_string(closing.version), weights_bytes_};
}

rounds::Measurement UndoneWork::measure(const rounds::EvaluationLease& lease) {
  throw Error(Errc::internal, "weights " + std::to_string(lease.weights) + " were not trained");
}

}  // namespace frag::trainer
