// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/image_task.h"

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/labels/scan_notes.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/images/fair_test.h"
#include "trainer/auto/images/fragment_shares.h"
#include "trainer/auto/images/item_map.h"
#include "trainer/auto/images/scratch/from_scratch.h"
#include "trainer/auto/images/scratch/scratch_plan.h"
#include "trainer/auto/images/sketches.h"
#include "trainer/auto/images/tuning/first_stage.h"
#include "trainer/auto/images/tuning/tuning_stage.h"
#include "trainer/auto/plan/expected_time.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/evaluation/trials.h"

namespace frag::trainer {
namespace {

void check_options_for_items(const AutoRequest& request,
                             const std::optional<Pretrained>& /*named*/) {
  if (request.from_scratch && request.frozen) {
    throw Error(Errc::usage,
                "<frozen> keeps an encoder as it is, and <from_scratch> uses none; give one of "
                "them"_spelled);
  }
  if (request.from_scratch && !request.invitation.empty()) {
    throw Error(
        Errc::usage,
        "<invitation> needs an encoder; leave out <from_scratch>, or use frag submit"_spelled);
  }
}

class TaskOfImages final : public LearningTask {
 public:
  explicit TaskOfImages(const Prepared& prepared) : prepared_(prepared) {}

  bool plan() override {
    warn_of_unused({{"warm_start", request_.warm_start}}, "only a network of pixels has one");
    unit_ = choose_unit();
    check_classes_present();
    encoder_ = encoder_for();
    if (encoder_) with_encoder_.emplace(encoder_task(*encoder_));
    return true;
  }

  void tell_outlook() override {
    if (with_encoder_) return tell_plan(*encoder_, *with_encoder_);
    tell_choice(
        plan_scratch(catalog_, scratch_items(), seconds_for_scratch(), request_.seed).choice);
  }

  void learn_first_model() override {
    if (with_encoder_) {
      learned_.emplace(learn_heads(*with_encoder_));
      encoder_.reset();
    } else {
      for (const char* phase : {"embed", "validate"}) expect_phase(phase, 0);
      learned_.emplace(learn_from_scratch(*open_access({data_.folder->path().string()}),
                                          scratch_items(), seconds_for_scratch(), request_.seed,
                                          request_.model / kModelCurves));
    }
    if (catalog_.has_masks())
      of_shares_ = test_fragment_shares(learned_->classifier, {data_, from_.sources});
  }

  NetworkStage* network_stage() override {
    const double seconds = seconds_to_train(learned_.value());
    if (seconds <= 0) return nullptr;
    stage_.value().follow(*learned_, seconds);
    return &*stage_;
  }

  Judged judge() override {
    Learned& learned = learned_.value();
    learned.classifier.network.set_colours(
        colour_numbers_for(learned.classifier.card().classes, request_.colours));
    const Trial all = trial_of(learned);
    FairVerdict fair = FairTest(prepared_.history, catalog_)
                           .judge(all, learned.tested.value_or(all_rows(learned.items.all.size())));
    fair.verdict.seconds_per_image = learned.seconds_per_image;
    warn_of_flawed_data(fair.verdict);
    if (of_shares_) fair.verdict.warnings.push_back(*of_shares_);
    write_file_atomic(request_.model / kModelMap, map_csv(learned, all, *data_.folder));
    return {
        .card = learned.classifier.card(),
        .trial = std::move(fair.trial),
        .verdict = std::move(fair.verdict),
        .weights = [&learned](const Json& figures) { return learned.classifier.weights(figures); },
        .image_of = [this, &learned, rows = std::move(fair.rows)](
                        std::size_t item) { return shown(learned.items, rows[item]); }};
  }

 private:
  Unit choose_unit() {
    const bool within = catalog_.recipe().labels.within_sources();
    if (request_.per_group && (within || !data_.stated_groups)) {
      throw Error(
          Errc::usage,
          within ? "masks and outlines give classes to fragments; leave out <per group>"_spelled
                 : "<per group> needs groups of several images; name them with <group> or with a "
                   "column of the table of labels"_spelled);
    }
    if (within && request_.natural_frequencies) {
      throw Error(Errc::usage,
                  "fragments of masks and outlines are drawn evenly over the classes; leave out "
                  "<frequencies>"_spelled);
    }
    if (within) {
      warn_of_unused({{"per", request_.per_image}}, "masks and outlines give classes to fragments");
      tell_choice(
          {"unit", "one class per fragment",
           "for maps and area fractions that are right to the pixel, use <per pixel>"_spelled});
      return Unit::fragment;
    }
    if (request_.per_group) {
      tell_choice({"unit", "one class per group", "as <per> says"_spelled});
    } else if (data_.stated_groups) {
      tell_choice({"unit", "one class per image",
                   "if only some images of a group show its class, use <per group>"_spelled});
    }
    return request_.per_group ? Unit::group : Unit::image;
  }

  void warn_of_flawed_data(Verdict& verdict) const {
    const auto pairs = std::ranges::count_if(
        data_.copies, [&sources = catalog_.sources()](const SourcePair& pair) {
          return sources.class_number(pair.first) != sources.class_number(pair.second);
        });
    verdict.has_flawed_data = pairs > 0 || !empty_classes_.empty();
    if (pairs > 0) {
      verdict.warnings.push_back(
          {"copies", "In " + count_of(static_cast<std::uint64_t>(pairs), "pair") +
                         " of images, the same image seems to be in two classes. Compare them, and "
                         "remove the copies with the wrong class."});
    }
    if (!empty_classes_.empty()) {
      verdict.warnings.push_back({"empty_class", "These classes have nothing to learn from: " +
                                                     some_of(empty_classes_) + "."});
    }
  }

  void check_classes_present() {
    std::set<std::string> absent(catalog_.classes().begin(), catalog_.classes().end());
    for (const std::uint32_t source : from_.sources) {
      for (const ClassRun& run : catalog_.runs(source)) {
        if (run.count > 0) absent.erase(catalog_.classes()[run.class_number]);
      }
    }
    if (absent.empty()) return;
    const std::string problem =
        "there are no fragments of " + join({absent.begin(), absent.end()}, ", ") +
        (from_.sources.size() < catalog_.sources().size() ? " among the images to learn from" : "");
    if (absent.size() + 2 > catalog_.classes().size())
      throw Error(Errc::bad_input, problem + "; a classifier needs images of two classes");
    tell_warning(problem + ", so the classifier cannot learn them");
    empty_classes_ = std::move(absent);
  }

  AskedViews asked_views() {
    const bool upright = catalog_.angles() == std::vector{Angle()};
    if (data_.stated_angles && !upright && unit_ != Unit::fragment) {
      tell_note(
          "this training rotates images only by quarter turns; other <angles> change only the "
          "stored dataset"_spelled);
    }
    return {data_.stated_tile ? catalog_.recipe().tile : 0, data_.stated_angles && upright,
            request_.encoder.input.has_value()};
  }

  EncoderRequest for_features() const {
    EncoderRequest wanted = request_.encoder;
    if (grid_ != nullptr) wanted.precision = grid_->expect_features(wanted.precision);
    return wanted;
  }

  // If the images do not allow tuning, only a user who has given time is told why.
  void consider_training(const Encoder& encoder, AskedViews asked) {
    const auto decline = [&](const std::string& why) {
      stage_.reset();
      if (request_.has_time) tell_choice({"training", "none", why});
    };
    if (request_.frozen) return tell_choice({"training", "none", "as <frozen> says"_spelled});
    if (unit_ != Unit::image) return decline("the encoder is tuned only for one class per image");
    if (grid_ == nullptr && !catalog_.in_place().empty())
      return decline("tuning would copy the slides, which stay in their place");
    Items items = image_items(from_);
    items.folds = folds_of_heads(items, request_.seed);
    if (!can_be_measured(items) || !choose_held_out(items, request_.seed)) {
      return decline(
          "there are too few images or specimens to test a tuned encoder; that needs at least " +
          count_of(kLeastHeldBackImages, "image") + " of " +
          count_of(kLeastHeldBackGroups, "specimen") + ", and twice as many images to learn from");
    }
    const TunedFragments fragments = fragments_to_tune(*data_.folder, items, asked);
    const auto leaves_enough = [&](const ItemRows& rows) {
      return has_enough_to_tune(fragments, items.all.size() - rows.size());
    };
    const FairTest fair(prepared_.history, catalog_);
    std::optional<HeldOutSplit> held =
        choose_held_out(items, request_.seed, [&](const ItemRows& rows) {
          std::vector<std::uint32_t> tested;
          for (const std::uint32_t row : rows) tested.push_back(items.all[row].sources.front());
          return leaves_enough(rows) && fair.stays_fair(from_.sources, tested);
        });
    if (!held && choose_held_out(items, request_.seed, leaves_enough)) {
      return decline(
          "too little of the random sample, or of the labels given without a prediction, would be "
          "left to test a tuned encoder");
    }
    if (!held) {
      return decline("tuning needs " + format_fixed(kLeastToTune, 0) +
                     " images or tiles to learn from, besides the whole groups that test it; add "
                     "images, or state the groups if they are larger than your specimens");
    }
    stage_.emplace(TuningTask{*data_.folder, std::move(items), std::move(*held), fragments,
                              request_.model / kModelTraining, request_.seed, asked,
                              request_.natural_frequencies, grid_,
                              request_.encoder.precision != Precision::full},
                   encoder, key_of(encoder, asked));
  }

  // 0: the encoder is not tuned.
  double seconds_to_train(const Learned& learned) const {
    if (!stage_ || !learned.wants_tuning) return 0;
    const TuningOffer offer = stage_->offer(request_.has_time, request_.minutes);
    const double share_here =
        grid_ != nullptr && grid_->has_failed() ? 60 * request_.minutes / seconds_ : 1;
    return std::max(offer.least,
                    share_here * seconds_to_tune(offer, seconds_, learned.planned_seconds,
                                                 learned.spared_seconds));
  }

  // All that decides the first stage, but for the number of workers.
  std::string key_of(const Encoder& encoder, AskedViews asked) const {
    const EncoderRequest& wanted = request_.encoder;
    return sha256_hex(Json{catalog_.id(), data_.groups, data_.image_groups, from_.sources,
                           request_.seed, request_.minutes, request_.natural_frequencies,
                           asked.tile, asked.upright, encoder.pretrained().digest, encoder.model(),
                           encoder.shape().edge, asked.input, wanted.pooling, wanted.depths,
                           name_of(wanted.precision), grid_ != nullptr, data_.unknown_specimens,
                           request_.has_time}
                          .dump());
  }

  Workload workload() const {
    return {sizes_of(from_), catalog_.classes().size(), data_.searched_groups};
  }

  EncoderTask encoder_task(const Encoder& encoder) {
    if (request_.natural_frequencies)
      tell_choice({"expect", "classes as frequent as here", "as <frequencies> says"_spelled});
    const AskedViews asked = asked_views();
    if (grid_ != nullptr) seconds_ *= std::max(1.0, static_cast<double>(tell_workers(*grid_)) / 2);
    consider_training(encoder, asked);
    EncoderTask task{*data_.folder,
                     from_,
                     workload(),
                     unit_,
                     seconds_,
                     request_.seed,
                     for_features(),
                     asked,
                     data_.image_groups,
                     request_.natural_frequencies,
                     grid_};
    task.work.measures_similar = data_.unknown_specimens && unit_ == Unit::image;
    if (stage_) {
      task.tuning = stage_->offer(request_.has_time, request_.minutes);
      task.trial_rows = stage_->training_rows();
    }
    return task;
  }

  Learned learn_heads(EncoderTask& task) {
    if (stage_ && task.tuning) {
      if (auto kept = kept_first_stage(request_.model, stage_->key(), stage_->items())) {
        for (const char* done : {"embed", "validate"}) expect_phase(done, 0);
        expect_tuning(*task.tuning);
        return std::move(*kept);
      }
      if (stage_->has_begun()) task.tuning->least = 0;  // however many workers there are now
    }
    std::optional<GridData> copy;
    if (grid_ != nullptr && stage_) {
      task.on_grid = &stage_->data();
    } else if (grid_ != nullptr) {
      std::vector<CopiedSource> sources;
      for (const std::uint32_t source : from_.sources) sources.push_back({source});
      task.on_grid = &copy.emplace(*data_.folder, sources, std::nullopt);
    }
    const std::size_t earlier_choices = choices_in(prepared_.told).size();
    Learned learned = learn_with_encoder(std::move(encoder_), task);
    if (learned.wants_tuning) {
      const std::vector<Choice> all = choices_in(prepared_.told);
      keep_first_stage(request_.model, stage_->key(), learned,
                       std::span(all).subspan(earlier_choices));
    }
    return learned;
  }

  // Null if a network must learn from random weights.
  std::unique_ptr<Encoder> encoder_for() {
    std::string problem = "leave out <from_scratch>"_spelled;
    if (request_.from_scratch) {
      tell_choice({"encoder", "none", "as <from_scratch> says"_spelled});
    } else if (auto encoder = open_encoder(for_features(), std::exchange(prepared_.named, {}),
                                           catalog_, problem)) {
      return encoder;
    }
    if (grid_ != nullptr)
      throw Error(Errc::usage, "<invitation> needs an encoder; "_spelled + problem);
    if (unit_ == Unit::group)
      throw Error(Errc::usage, "<per group> needs an encoder; "_spelled + problem);
    if (request_.natural_frequencies)
      throw Error(Errc::usage, "<frequencies natural> needs an encoder; "_spelled + problem);
    warn_of_encoder_options(request_.encoder);
    if (!request_.from_scratch) tell_warning(problem);
    return nullptr;
  }

  Items scratch_items() const {
    Items items = unit_ == Unit::image
                      ? image_items(from_)
                      : fragment_items(from_, static_cast<std::uint64_t>(kEnoughFragments));
    if (can_be_measured(items)) items.folds = folds_of(items, kFoldsFromScratch, request_.seed);
    return items;
  }

  double seconds_for_scratch() const { return seconds_ - seconds_to_prepare(workload()); }

  Trial trial_of(const Learned& learned) const {
    const std::vector<Item>& items = learned.items.all;
    Trial trial;
    trial.unit = name_of(learned.items.unit);
    trial.classes = catalog_.classes();
    trial.probabilities = learned.probabilities;
    trial.with_half = learned.with_half;
    trial.by_image = learned.by_image;
    trial.without_similar = learned.without_similar;
    trial.unknown_specimens = data_.unknown_specimens;
    trial.found_groups = !data_.image_groups.empty();
    trial.moments = learned.moments;
    trial.target_accuracy = request_.target_accuracy;
    if (!trial.probabilities.empty() && !learned.classifier.trained)
      trial.folds = learned.items.folds;
    for (const Item& item : items) {
      trial.sources.push_back(item.sources.front());
      trial.truth.push_back(item.label);
      if (learned.items.unit == Unit::fragment) trial.ids.push_back(item.fragment);
    }
    describe_sources(trial, catalog_);
    trial.group_names = data_.group_names;
    for (std::size_t i = 0; i < items.size(); ++i) {
      trial.groups[i] = items[i].group;
      if (learned.items.unit == Unit::group) trial.names[i] = data_.own_groups[trial.sources[i]];
    }
    for (const Column& column : data_.columns) {
      trial.columns.push_back({column.name, {}});
      for (const std::uint32_t source : trial.sources)
        trial.columns.back().values.push_back(column.values[source]);
    }
    trial.sketches = sketch_items(trial, *data_.folder);
    return trial;
  }

  Image shown(const Items& items, std::size_t item) const {
    const Item& one = items.all[item];
    if (items.unit != Unit::fragment) return data_.folder->picture_of(one.sources.front());
    return FragmentRenderer(*data_.folder).render(one.fragment);
  }

  const Prepared& prepared_;
  const AutoRequest& request_ = prepared_.request;
  const PreparedData& data_ = prepared_.data;
  const ItemSources& from_ = prepared_.from;
  const Catalog& catalog_ = from_.catalog;
  Grid* const grid_ = prepared_.grid;
  double seconds_ = 60 * request_.minutes;  // of two cores, with those of the grid's workers
  Unit unit_ = Unit::image;
  std::set<std::string> empty_classes_;
  std::unique_ptr<Encoder> encoder_;         // until it has learned
  std::optional<EncoderTask> with_encoder_;  // absent: from scratch
  std::optional<TuningStage> stage_;         // if the encoder may be tuned
  std::optional<Learned> learned_;
  std::optional<VerdictWarning> of_shares_;
};

}  // namespace

const TaskKind kTaskOfImages{
    .check = check_options_for_items,
    .takes_all_dyes = [](const AutoRequest&, const std::optional<Pretrained>&) { return false; },
    .make = [](const Prepared& prepared) -> std::unique_ptr<LearningTask> {
      return std::make_unique<TaskOfImages>(prepared);
    },
    .second_stage = "The encoder is tuned",
    .unfinished =
        "the tuning of the encoder has not finished, so this report is about the frozen encoder"};

}  // namespace frag::trainer
