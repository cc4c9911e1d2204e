// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/predict_progress.h"

#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/time_left.h"
#include "trainer/data/compute_threads.h"
#include "trainer/prediction/resume_cache.h"

namespace frag::trainer {

PredictProgress::PredictProgress(const std::string& phase, std::size_t files,
                                 const PredictOptions& options, std::string to_shorten)
    : files_(files),
      options_(options),
      to_shorten_(std::move(to_shorten)),
      progress_(phase, files, "images") {}

std::string PredictProgress::ways_to_shorten() const {
  std::vector<std::string> ways;
  if (options_.compute_all) ways.push_back("leave out <compute_all>"_spelled);
  if (options_.views > 1) ways.push_back("leave out <views>"_spelled);
  if (options_.region.empty()) ways.push_back("limit it with <region>"_spelled);
  ways.push_back(options_.invitation.empty() && options_.part.empty()
                     ? "share it with <invitation> or <part>"_spelled
                     : "add machines");
  if (!to_shorten_.empty()) ways.push_back(to_shorten_);
  return join(ways, ", or ");
}

void PredictProgress::announce(std::span<const Picture> pictures, double seconds,
                               std::int64_t cores) {
  constexpr double kWorthSaying = 30, kLong = 3600, kFarLonger = 3;
  double these = 0;
  for (const Picture& one : pictures) these += 1 / static_cast<double>(one.pages);
  const double left = std::max(these, static_cast<double>(files_) - reached_);
  const double all = seconds * left / these / static_cast<double>(cores);
  if (all < std::max(kWorthSaying, kFarLonger * announced_)) return;
  announced_ = all;
  std::string text = "this takes about " + rough_seconds(all) + " on " +
                     count_of(static_cast<std::uint64_t>(cores), "core");
  if (left > these) text += ", if the other images are like " + pictures.back().name;
  if (!options_.invitation.empty() && !options_.workers_only) text += "; workers shorten it";
  if (compute_device() != "cpu") text += "; the GPU is faster";
  if (!options_.compute_all) text += "; even regions such as glass take less";
  const Notice notice("expected_time", text, {}, {{"seconds", all}});
  if (all >= kLong) text += ". To shorten it, " + ways_to_shorten();
  text += folder_to_resume(options_).empty()
              ? ". Only with <output> can it go on after a stop"_spelled
              : ". After a stop, the same command goes on";
  tell({.kind = Event::Kind::status, .text = text, .notice = notice});
}

void PredictProgress::advance(const Picture& picture, double share) {
  const std::lock_guard lock(mutex_);
  reached_ += share / static_cast<double>(picture.pages);

  progress_.within(reached_ - ended_);
  progress_.say(picture.name + ", " +
                std::to_string(static_cast<int>(100 * reached_ / static_cast<double>(files_))) +
                " % of all");
}

void PredictProgress::end_file() {
  const std::lock_guard lock(mutex_);
  reached_ = std::max(reached_, ++ended_);
  progress_.add(1);
}

}  // namespace frag::trainer
