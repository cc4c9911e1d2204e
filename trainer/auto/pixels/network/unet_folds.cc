// SPDX-License-Identifier: Apache-2.0
//
// The part of UnetStage that decides which images are held out, and which network tests each.
#include <algorithm>
#include <iterator>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "trainer/auto/pixels/network/unet_stage.h"
#include "trainer/auto/prepare/model_folder.h"

namespace frag::trainer {

std::size_t UnetStage::groups_of(const std::vector<std::uint32_t>& sources) const {
  std::set<std::uint32_t> groups;
  for (const std::uint32_t source : sources) groups.insert(task_.images.data().groups[source]);
  return groups.size();
}

std::vector<std::uint32_t> UnetStage::sources_without(
    const std::vector<std::uint32_t>& held) const {
  std::vector<std::uint32_t> others;
  std::ranges::set_difference(sources_, held, std::back_inserter(others));
  return others;
}

std::vector<LabelledSource> UnetStage::labelled_sources() const {
  const Catalog& catalog = task_.images.catalog();
  std::vector<LabelledSource> all;
  for (const Window& window : windows_) {
    if (all.empty() || all.back().source != window.source) {
      all.push_back(
          {window.source, task_.images.data().groups[window.source],
           std::vector<double>(window.labelled.size()),
           !tested_ || !tested_->learned.contains(catalog.sources()[window.source].pixels)});
    }
    for (std::size_t c = 0; c < window.labelled.size(); ++c)
      all.back().areas[c] += static_cast<double>(window.labelled[c]);
  }
  return all;
}

void UnetStage::choose_held_out() {
  const std::vector<LabelledSource> all = labelled_sources();
  held_.clear();
  if (was_stopped()) {
    for (const LabelledSource& one : all) {
      if (one.may_test) held_.push_back(one.source);
    }
  } else if (groups_of(sources_) >= task_.least_groups) {
    held_ = sources_to_test(all, task_.seed);
  }
  training_ = sources_without(held_);
}

// Only time that the user has given is spare. A test on strokes is not worth it, since it says
// little about whole maps. The network of a warm start has already learned from all other groups.
void UnetStage::plan_folds(double spare_steps) {
  if (!task_.has_time || area_.is_sparse || held_.empty() || is_warm()) return;
  folds_ = further_folds(labelled_sources(), held_, task_.seed);
  // A run that was stopped after its tested network keeps the folds that it has trained.
  std::size_t count = 0;
  while (count < folds_.size() &&
         (was_stopped()
              ? std::filesystem::exists(weights_of_fold(count))
              : static_cast<double>(count + 1) * kShareBeforeTest * steps_ <= spare_steps))
    ++count;
  folds_.resize(count);
  // Too many pixels would turn the test into one of a sample.
  while (!folds_.empty() &&
         windows_to_test().size() < windows_in(windows_, tested_sources()).size())
    folds_.pop_back();
}

std::filesystem::path UnetStage::weights_of_fold(std::size_t number) const {
  return task_.folder / kTrainingFolds /
         (xxh3_128_hex(key_ + Json(folds_[number]).dump()) + ".safetensors");
}

std::vector<std::uint32_t> UnetStage::tested_sources() const {
  std::vector<std::uint32_t> all = held_;
  for (const auto& fold : folds_) all.insert(all.end(), fold.begin(), fold.end());
  std::ranges::sort(all);
  return all;
}

std::vector<Window> UnetStage::windows_to_test() const {
  return some_windows(windows_in(windows_, tested_sources()),
                      kMostTestedPixels * static_cast<double>(scale_.shrink * scale_.shrink));
}

std::vector<HeldOutFold> UnetStage::folds_of(const std::vector<Window>& windows,
                                             bool finishes) const {
  std::vector<HeldOutFold> all;
  const auto add = [&](const std::filesystem::path& file, const std::vector<std::uint32_t>& held) {
    const std::string weights = read_file(file);
    all.push_back({packed(finishes ? finished(weights, windows_in(windows_, sources_without(held)))
                                   : network_in(weights)),
                   windows_in(windows, held)});
  };
  add(tested_.value().weights, held_);
  for (std::size_t i = 0; i < folds_.size(); ++i) add(weights_of_fold(i), folds_[i]);
  return all;
}

LearnedOn UnetStage::learned_on() const {
  return {.tested_images = training_.size(),
          .tested_fragments = tested_.value().fragments,
          .images = sources_.size(),
          .networks = 1 + folds_.size()};
}

}  // namespace frag::trainer
