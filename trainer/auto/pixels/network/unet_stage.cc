// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/unet_stage.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/origin.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/task/job_run.h"
#include "trainer/data/dyes.h"
#include "trainer/data/training_files.h"
#include "trainer/encoders/timm.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

const char* model_of(Target target) {
  return task_of(target).has_depths ? models::kUnetOfObjects : models::kUnet;
}

// The first weights that the user has asked for.
std::string start_of(const MapTask& task) {
  if (task.named != nullptr && can_begin_unet(*task.named)) return task.named->digest;
  return task.from_scratch ? "random" : "usual";
}

std::string place_for_job(const std::string& from) {
  return std::filesystem::exists(from) ? std::filesystem::absolute(from).string() : from;
}

}  // namespace

bool decline_network(const std::string& why) {
  tell_choice({"network", "none", why});
  return false;
}

Network packed(Network network) {
  network.pack(Precision::full);
  return network;
}

std::vector<Window> windows_in(std::vector<Window> all, const std::vector<std::uint32_t>& sources) {
  std::erase_if(
      all, [&](const Window& one) { return !std::ranges::binary_search(sources, one.source); });
  return all;
}

bool can_begin_unet(const Pretrained& weights) {
  if (weights.card) return is_unet(weights) || weights.card->model == models::kEncoderOfUnet;
  return model_of_timm(weights.architecture) == models::kEncoderOfUnet;
}

UnetStage::UnetStage(const MapTask& task)
    : task_(task),
      windows_(labelled_windows(task.images, task.images.classes())),
      sources_(sources_of(windows_)),
      key_(sha256_hex(Json{task.images.catalog().id(), task.images.data().groups,
                           task.images.sources(), task.seconds, task.has_time, task.seed,
                           task.named != nullptr ? task.named->digest : "", task.from_scratch,
                           task.grid != nullptr}
                          .dump() +
                      (task.target == Target::pixel ? "" : model_of(task.target)))),
      start_(start_of(task)) {}

bool UnetStage::is_of_slides() const {
  const Catalog& catalog = task_.images.catalog();
  constexpr std::int64_t kPixelsOfReducedSlide = 1 << 24;
  return std::ranges::all_of(sources_, [&](std::uint32_t one) {
    const Source row = catalog.sources()[one];
    return row.level > 0 ||
           (!catalog.in_place().empty() && row.width * row.height >= kPixelsOfReducedSlide);
  });
}

// With the tested network of a run that was stopped, or of the last one for a warm start.
bool UnetStage::continues_earlier() {
  tested_ = read_tested_network(task_.folder);
  if (!task_.warm_start && (!was_stopped() || is_warm())) {
    tested_.reset();
    return false;
  }
  const auto begin_anew = [this](const std::string& obstacle) {
    tested_.reset();
    tell_note(std::string("there is no warm start, because ") + obstacle);
    return false;
  };
  if (!tested_) return begin_anew("the folder has no network of an earlier run");
  const std::string from = place_for_job(tested_->weights);
  const Pretrained weights = read_pretrained(from);
  const ModelCard& card = weights.card.value();
  if (const std::string obstacle = obstacle_to(*tested_, card); !obstacle.empty())
    return begin_anew(obstacle);
  from_ = from;
  scale_ = {card.shrink, card.input};
  // What it has learned from this folder's images is recorded anew.
  seen_ = task_.named != nullptr && can_begin_unet(*task_.named)
              ? task_.named->seen()
              : SeenSources{weights.seen().published};
  tell_choice({"network", "that of the last run",
               was_stopped() ? "its training was stopped" : "as <warm_start> says"_spelled});
  return true;
}

// Empty if it can go on; the images that test it are then held back.
std::string UnetStage::obstacle_to(const TestedNetwork& earlier, const ModelCard& card) {
  std::set<std::string> present;
  for (const std::uint32_t source : sources_)
    present.insert(task_.images.catalog().sources()[source].pixels);
  if (card.target != task_.target) return "the earlier network had another task (<per>)"_spelled;
  if (earlier.start != start_)
    return "the earlier network began with other weights (<from>, <from_scratch>)"_spelled;
  if (!std::ranges::includes(present, earlier.learned))
    return "the earlier network has learned from images that are gone or changed";
  if (card.classes != task_.images.classes()) return "the earlier network has other classes";
  if (groups_of(sources_) < task_.least_groups) return "there are too few specimens for a test";
  choose_held_out();
  if (held_.empty()) return "the earlier network has learned from all images that could test it";
  measure_labels();
  const bool is_scale_given = task_.named != nullptr && task_.named->target() == task_.target;
  if (scale_.shrink < card.shrink && !is_scale_given)
    return "the labels now need a higher resolution than the earlier network has";
  return "";
}

bool UnetStage::choose_start(bool is_needed) {
  const auto begin_with = [&](const Pretrained& weights, const std::string& from) {
    from_ = place_for_job(from);
    seen_ = weights.seen();
    if (weights.target() == task_.target)
      scale_ = {weights.card.value().shrink, weights.card.value().input};
  };
  if (task_.named != nullptr && can_begin_unet(*task_.named)) {
    begin_with(*task_.named, task_.from);
    tell_choice({"network", "a U-Net that begins with " + task_.from, "as <from> says"_spelled});
    return true;
  }
  std::string why = "<from_scratch> allows no first weights"_spelled;
  if (task_.named != nullptr && !is_needed)
    return decline_network(
        "it cannot begin with the weights of <from>; with <minutes>, it begins with ResNet-18 from "
        "the Hugging Face hub"_spelled);
  if (!task_.from_scratch) {
    std::string from;
    if (const std::optional<Pretrained> usual = read_encoder_of_maps(from, why)) {
      begin_with(*usual, from);
      tell_choice(
          {"network", "a U-Net on ResNet-18",
           task_.target == Target::pixel
               ? "its maps are usually more exact, and faster; <frozen> leaves it out"_spelled
               : "it also learns how deep each pixel lies in its object"});
      return true;
    }
  }
  if (!is_needed)
    return decline_network(why + "; with <minutes>, one learns from random weights"_spelled);
  tell_choice({"network", "a U-Net from random weights", why});
  return true;
}

void UnetStage::measure_labels() {
  area_ = area_of(windows_in(windows_, training_), task_.images.catalog().sources());
  area_.pixels = pixels_in(windows_);
  const Recipe& recipe = task_.images.catalog().recipe();
  area_.is_reduced = is_of_slides() && (recipe.micrometres_per_pixel > 0 || recipe.level > 0);
  scale_ = scale_for(area_);
}

double UnetStage::steps_in(double seconds) const {
  return steps_for(area_, scale_,
                   task_.has_time ? seconds : std::min(seconds, task_.default_seconds));
}

void UnetStage::tell_plan() const {
  tell_choice({"fragments",
               std::to_string(scale_.input * scale_.shrink) + " px at random angles" +
                   (scale_.shrink > 1 ? ", shrunk to " + std::to_string(scale_.input) + " px" : ""),
               reason_for_scale_});
  tell_choice({"training",
               "about " + format_count(static_cast<std::uint64_t>(std::round(steps_ / 10) * 10)) +
                   " steps of " + std::to_string(scale_.batch()) + " fragments",
               groups_of(sources_) < task_.least_groups
                   ? "a test needs " + count_of(task_.least_groups, "specimen") +
                         ", so it learns from all at once"
               : held_.empty()
                   ? "nothing can be spared to test it on"
                   : "after " + percent_text(kShareBeforeTest) + " of them, " +
                         count_of(held_.size(), "held-out image") + " of " +
                         format_count(sources_.size()) + " test it; then it learns from all"});
  if (!folds_.empty()) {
    tell_choice({"folds", count_of(folds_.size(), "further network") + " for the test",
                 "more steps would gain little; each holds out other specimens, so that " +
                     format_count(groups_of(tested_sources())) + " are tested"});
  }
  if (half_turn_) {
    tell_choice({"views", "each image upright and turned by 180 degrees",
                 "their mean is more exact, but predicting takes up to twice as long"});
  }
  if (area_.lacks_borders) {
    tell_choice({"borders", "made by pasting fragments into each other",
                 "the labels hardly show where one class meets another"});
  }
}

double UnetStage::plan(double seconds_before) {
  // Each worker counts as one core.
  const double speed =
      task_.grid != nullptr ? std::max(1.0, workers_in_quorum(task_.grid->workers()) / 2) : 1;
  // A second view would double the hours that a batch of slides takes.
  half_turn_ = task_.has_time && speed * task_.seconds >= kSecondsForHalfTurn && !is_of_slides();
  const auto seconds_to_map = [this](double most_of_input, double pixels) {
    const double most = static_cast<double>(scale_.shrink * scale_.shrink) * most_of_input;
    return (half_turn_ ? 2 : 1) * scale_.seconds_to_map(std::min(most, pixels));
  };
  const double to_test = seconds_to_map(kMostTestedPixels, kShareOfTestedMaps * area_.pixels),
               to_describe = seconds_to_map(kMostDescribedPixels, area_.pixels);
  const double left = speed * (task_.seconds - seconds_before - to_test - to_describe);
  steps_ = steps_in(left);
  if (is_warm()) steps_ = std::max(kLeastStepsOfMaps, kShareOfWarmStart * steps_);
  plan_folds(left / scale_.seconds_of_steps(1) - steps_);
  tell_plan();

  const double to_train = scale_.seconds_of_steps(steps_) / speed;
  seconds_before_test_ = (held_.empty() ? 1 : kShareBeforeTest) * to_train;
  const double of_folds = static_cast<double>(folds_.size()) * seconds_before_test_;
  expect_phase("folds", of_folds);
  expect_phase("training", seconds_before_test_);
  expect_phase("judge", held_.empty() ? 0 : to_test);
  expect_phase("refining", to_train - seconds_before_test_);
  expect_phase("describe", to_describe);
  expect_phase("changes", std::min(kSecondsOfChanges, area_.pixels * kSecondsOfPixel));
  return of_folds + to_train + to_test + to_describe;
}

NetworkJob UnetStage::job_on(const std::vector<std::uint32_t>& sources, MapJob job,
                             const char* phase, std::function<void(const std::string&)> take) {
  std::vector<CopiedSource> copied;
  copied.reserve(sources.size());
  for (const std::uint32_t source : sources)
    copied.push_back({source, "train", std::to_string(task_.images.data().groups[source])});
  job.scale = scale_;
  job.model = model_of(task_.target);
  adapt(job);
  fragments_ = tested_ ? tested_->fragments : 0;
  const Storage storage = task_.grid != nullptr ? Storage::strip : Storage::in_place;
  return {.data = data_.emplace(*task_.images.data().folder, copied, std::nullopt,
                                task_.folder / kFolderOfCopy,
                                CopyOptions{task_.images.classes(), storage}),
          // A grid knows a job by its name, and may still have one that began with another network.
          .key = key_ + (tested_ ? xxh3_128_hex(read_file(tested_->weights)) : job.from),
          .phase = phase,
          .plan =
              [job](const std::string& name, const Workforce& workforce) mutable {
                job.workforce = workforce;
                return plan_map_job(job, name);
              },
          .begin =
              [this](const JobFile& file) {
                fragments_ += fragments_of(file.job) / static_cast<std::uint64_t>(file.job.nodes) *
                              static_cast<std::uint64_t>(file.job.needed());
              },
          .take = [this, take = std::move(take)](
                      const std::string& last) { take(network_in(last).weights()); }};
}

// The further networks come first, because a stopped run goes on from the tested one.
void UnetStage::train_before_test(const Train& train) {
  if (was_stopped()) {
    for (const char* phase : {"folds", "training"}) expect_phase(phase, 0);
  }
  if (was_stopped() || held_.empty()) return;
  const MapJob job{.from = from_,
                   .steps = kShareBeforeTest * steps_,
                   .share_of_rate = tested_ ? kRateAfterTest : 1,
                   .seed = task_.seed};
  for (std::size_t i = 0; i < folds_.size(); ++i) {
    const std::filesystem::path file = weights_of_fold(i);
    if (std::filesystem::exists(file)) continue;
    make_folders(file.parent_path());
    // A job takes all the time that is expected of its phase, so the later ones count as training.
    expect_phase("folds", seconds_before_test_);
    expect_phase("training", static_cast<double>(folds_.size() - i) * seconds_before_test_);
    train(job_on(sources_without(folds_[i]), job, "folds",
                 [&file](const std::string& weights) { write_file_atomic(file, weights); }));
  }
  train(job_on(training_, job, "training", [this](const std::string& weights) {
    TestedNetwork made{{}, {}, fragments_, start_, key_, is_warm()};
    for (const std::uint32_t source : training_)
      made.learned.insert(task_.images.catalog().sources()[source].pixels);
    keep_tested_network(task_.folder, made, weights);
    tested_ = std::move(made);
  }));
}

Network UnetStage::network_in(const std::string& weights) const {
  Network network(rounds::parse_weights(weights), "the trained network");
  network.set_half_turn(half_turn_);
  return network;
}

NetworkJob UnetStage::job_on_all(std::function<void(PixelClassifier)> take) {
  MapJob job{.from = from_, .steps = steps_, .seed = task_.seed};
  if (!held_.empty()) {
    job.from = place_for_job(tested_.value().weights);
    job.steps *= 1 - kShareBeforeTest;
    job.share_of_rate = kRateAfterTest;
    ++job.seed;
  }
  return job_on(
      sources_, std::move(job), held_.empty() ? "training" : "refining",
      [this, take = std::move(take)](const std::string& weights) { take(delivered(weights)); });
}

// The job has known only a copy of the images.
PixelClassifier UnetStage::delivered(const std::string& weights) const {
  const Catalog& catalog = task_.images.catalog();
  PixelClassifier made = pixel_classifier_of(finished(weights, windows_));
  std::vector<bool> trained(catalog.sources().size());
  std::vector<double> sizes;  // the job's sample may have missed a rare one
  for (const std::uint32_t source : task_.images.sources()) {
    trained[source] = true;
    sizes.push_back(catalog.sources().micrometres_per_pixel(source));
  }
  if (made.card.pixel_sizes)
    made.card.pixel_sizes = pixel_sizes_of(std::move(sizes)).value_or(*made.card.pixel_sizes);
  record_training(made.card, catalog, trained);
  made.card.seen.inherit(seen_);
  made.card.dataset = origin_of(catalog);
  made.card.files = training_files(*task_.images.data().folder, task_.images.sources());
  const auto dyes = dyes_in(*task_.images.data().folder, task_.images.sources());
  if (dyes.size() == 1) made.card.dyes = dyes.front();
  made.labels = made.card.labels = catalog.recipe().labels;
  made.pack(Precision::full);
  made.familiarity =
      familiarity_of(made.network.value(), task_.images, windows_, keeps_levels(), task_.seed);
  return made;
}

}  // namespace frag::trainer
