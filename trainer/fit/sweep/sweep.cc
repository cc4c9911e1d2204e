// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/sweep/sweep.h"

#include <chrono>

#include "libfrag/base/events.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

double now() {
  return std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()).count();
}

// "run 3/12"
std::string run_label(std::size_t index, std::size_t runs) {
  return "run " + std::to_string(index + 1) + "/" + std::to_string(runs);
}

std::string name_of_run(const FitConfig& config, Access& access) {
  const std::vector<FitPlan> plans = plans_of(config, access.catalog());
  if (!plans.front().validation) {
    throw Error(
        Errc::usage,
        "a sweep ranks by validation and needs a split \"val\"; the dataset has the splits " +
            join(access.catalog().splits(), ", ") + "; create one with " +
            "`frag split`, or set \"folds\"");
  }
  Json identity = FitTask(config, access, plans.front()).identity();
  if (config.folds) identity["folds"] = *config.folds;
  return run_name(identity);
}

// Whether the error concerns this run only; otherwise every run would fail with it.
bool is_of_one_run(Errc code) {
  return code == Errc::bad_input || code == Errc::usage || code == Errc::not_found;
}

}  // namespace

std::vector<SweepRun> settle_runs(std::vector<SweepRun> runs, const std::string& file,
                                  const SweepBag& bag, Access& access) {
  std::vector<SweepRun> settled;
  std::map<std::string, std::size_t> first_of_name;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    SweepRun& run = runs[i];
    const std::string place = run_label(i, runs.size());
    try {
      run.name = name_of_run(run.config, access);
    } catch (const Error& error) {
      throw Error(error.code(),
                  file + ": " + place + " (" + describe(run.settings) + "): " + error.what());
    }
    run.config.run = bag.run_folder(run.name).string();
    const auto [first, is_new] = first_of_name.emplace(run.name, i);
    if (is_new) {
      settled.push_back(std::move(run));
    } else {
      tell_note(place + " (" + describe(run.settings) + ") equals run " +
                std::to_string(first->second + 1) + " and is skipped");
    }
  }
  return settled;
}

Sweep::Sweep(const std::vector<SweepRun>& runs, const SweepBag& bag, Access& access,
             FailedRuns failed, Elsewhere elsewhere)
    : bag_(bag), access_(access), failed_(failed), elsewhere_(std::move(elsewhere)) {
  for (const SweepRun& run : runs) add(run);
}

bool Sweep::add(const SweepRun& run) {
  if (std::ranges::count(runs_, run.name, &SweepRun::name) > 0) return false;
  runs_.push_back(run);
  if (failed_ == FailedRuns::keep) return true;
  const auto record = bag_.record(run.name);
  if (record && record->failed()) to_retry_.emplace(run.name, *record);
  return true;
}

// Each claim is an open file.
void Sweep::hand_out() {
  constexpr std::size_t kMostClaims = 500;
  for (std::size_t next = 0; next < runs_.size();) {
    std::vector<FileLock> claims;
    std::vector<const SweepRun*> claimed;
    for (; next < runs_.size() && claims.size() < kMostClaims; ++next) {
      auto claim = is_over(runs_[next]) ? std::nullopt : bag_.claim(runs_[next].name);
      if (!claim || is_over(runs_[next])) continue;
      claims.push_back(std::move(*claim));
      claimed.push_back(&runs_[next]);
    }
    if (claimed.empty()) return;
    elsewhere_(claimed, [this](const SweepRun& run, const SweepRecord& record) {
      keep(static_cast<std::size_t>(&run - runs_.data()), record);
    });
  }
}

void Sweep::train() {
  if (elsewhere_) hand_out();
  // Repeat while there was a run to take: another process may have been killed during its run.
  for (bool taken = true; taken;) {
    taken = false;
    for (std::size_t i = 0; i < runs_.size(); ++i) taken = take(i) || taken;
  }
  write_table();
}

std::vector<SweepRow> Sweep::rows() const {
  std::vector<SweepRow> rows;
  for (const SweepRun& run : runs_) {
    rows.push_back({run.name, run.settings, bag_.record(run.name), run.operations});
  }
  return rows;
}

Watch Sweep::watch() const {
  return watch_of(runs_.front().config);
}

bool Sweep::is_over(const SweepRun& run) const {
  const auto record = bag_.record(run.name);
  if (!record) return false;
  if (record->result.stopped && !run.operations) return false;  // only an evolution stops runs
  const auto retried = to_retry_.find(run.name);
  return retried == to_retry_.end() || retried->second != *record;
}

bool Sweep::take(std::size_t index) {
  const SweepRun& run = runs_[index];
  if (is_over(run)) return false;
  if (stop_requested()) {
    throw Error(Errc::interrupted, "stopped between two runs. To resume:\n  " + run.config.command);
  }
  const auto claim = bag_.claim(run.name);
  // Another process may have finished it in the meantime.
  if (!claim || is_over(run)) return false;
  keep(index, train_run(run, access_));
  return true;
}

void Sweep::keep(std::size_t index, const SweepRecord& record) {
  bag_.keep(runs_[index].name, record);
  to_retry_.erase(runs_[index].name);
  say(index, record);
  write_table();
}

SweepRecord train_run(const SweepRun& run, Access& access) {
  SweepRecord record{.settings = to_json(run.settings), .failure = {}, .ended = 0, .result = {}};
  try {
    SweepResult& result = record.result;
    result = result_of(fit_all(run.config, access), watch_of(run.config));
    const auto& hurdles = run.config.hurdles;
    result.stopped = !result.scores.empty() && result.scores.size() <= hurdles.size() &&
                     hurdles[result.scores.size() - 1] > result.scores.back();
  } catch (const Error& error) {
    if (!is_of_one_run(error.code())) throw;
    record.failure = error.what();
  } catch (const std::exception& error) {
    // After such an error, the process cannot use its GPU for any run.
    if (std::string_view(error.what()).starts_with("CUDA error")) throw;
    // From LibTorch or the system, usually out of memory for these settings. The lines after the
    // first only say where in LibTorch.
    record.failure = split_text(error.what(), '\n').front();
  }
  record.ended = now();
  return record;
}

void Sweep::say(std::size_t index, const SweepRecord& record) const {
  const SweepResult& result = record.result;
  const std::string outcome = record.failed() ? "failed: " + record.failure
                                              : "val " + format_fixed(result.val_accuracy, 3) +
                                                    ", loss " + format_fixed(result.val_loss, 4) +
                                                    "  " + format_seconds(result.seconds) +
                                                    (result.stopped ? ", stopped early" : "");
  tell_result(run_label(index, runs_.size()) + ": " + describe(runs_[index].settings) + " -> " +
              outcome);
}

void Sweep::write_table() const {
  bag_.write_table([this] { return sweep_csv(rows(), watch()); });
}

}  // namespace frag::trainer
