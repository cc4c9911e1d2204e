// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/automatic.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/notice.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/image/encode.h"
#include "libfrag/labels/scan_notes.h"
#include "libfrag/report/label_sheet.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/images/explaining.h"
#include "trainer/auto/images/fair_test.h"
#include "trainer/auto/images/fragment_shares.h"
#include "trainer/auto/images/item_map.h"
#include "trainer/auto/images/scratch/from_scratch.h"
#include "trainer/auto/images/scratch/scratch_plan.h"
#include "trainer/auto/images/sketches.h"
#include "trainer/auto/images/tuning/first_stage.h"
#include "trainer/auto/images/tuning/tuning_stage.h"
#include "trainer/auto/images/with_encoder.h"
#include "trainer/auto/pixels/network/map_stage.h"
#include "trainer/auto/pixels/pixel_learning.h"
#include "trainer/auto/plan/budget.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/plan/expected_time.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/auto/prepare/planned_table.h"
#include "trainer/auto/prepare/preparing.h"
#include "trainer/evaluation/trials.h"
#include "trainer/nn/compute.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/report/report.h"

namespace frag::trainer {
namespace {

// Cutting and grouping many images takes minutes, so this comes before them. Unless the usual
// encoder sees all of them, only that time is known.
void tell_time(const AutoRequest& request, const Workload& work, const Recipe& recipe) {
  if (work.images.empty() || !request.invitation.empty()) return;
  const double seconds = 60 * request.minutes;
  const EncoderRequest& encoder = request.encoder;
  const bool is_known = encoder.from.empty() && !encoder.input && encoder.depths.empty() &&
                        !request.from_scratch && request.split.empty() &&
                        !recipe.labels.within_sources();
  double needed = seconds_to_prepare(work);
  if (is_known) {
    const ViewBudget budget = plan_views(work, usual_encoder_costs(), seconds);
    needed = budget.seconds;
    expect_preparation(work);
    expect_views(work, usual_encoder_costs(), budget, work.images.size());
  }
  if (const auto choice = explain_overtime(work, needed, seconds, is_known)) tell_choice(*choice);
}

// For pixels, these options concern the network.
void check_options_for_items(const AutoRequest& request) {
  if (request.from_scratch && request.frozen) {
    throw Error(
        Errc::usage,
        "--frozen keeps an encoder as it is, and --from-scratch uses none; give one of them");
  }
  if (request.from_scratch && !request.invitation.empty()) {
    throw Error(Errc::usage,
                "--invitation needs an encoder; leave out --from-scratch, or use fragtrain submit");
  }
}

// Whether it is `folder`, or lies within it.
bool is_part_of(const std::filesystem::path& folder, const std::filesystem::path& file) {
  const std::filesystem::path way = std::filesystem::relative(file, folder);
  return std::filesystem::exists(file) && !way.empty() && *way.begin() != "..";
}

void check_options_for_pixels(const AutoRequest& request, const std::optional<Pretrained>& named) {
  if (request.encoder.model == models::kUnet)
    throw Error(
        Errc::usage,
        "--model names the encoder; leave it out, since auto trains the model unet by itself");
  if (named && named->maps_pixels() && is_part_of(request.model, request.encoder.from))
    throw Error(Errc::usage,
                "the new model would replace the weights of --from before its network reads them; "
                "name another folder with -o, or give --warm-start instead of --from");
  if (request.frozen && !request.invitation.empty())
    throw Error(Errc::usage,
                "a grid trains only the network of pixels, which --frozen leaves out; give one of "
                "--frozen and --invitation");
  if (!request.natural_frequencies && request.encoder.depths.empty()) return;
  throw Error(Errc::usage,
              "a classifier of pixels chooses its features, and how often it sees each class; "
              "leave out --frequencies and --depths");
}

void warn_of_encoder_options(const EncoderRequest& given) {
  warn_of_unused({{"--model", given.model.has_value()},
                  {"--input", given.input.has_value()},
                  {"--pooling", !given.pooling.empty()},
                  {"--depths", !given.depths.empty()},
                  {"--precision", given.precision != Precision::automatic},
                  {"--features", !given.features.empty()}},
                 "this classifier has no encoder");
}

DataRequest data_request(const AutoRequest& request, const std::optional<Pretrained>& named,
                         const std::filesystem::path& folder, bool may_train) {
  DataRequest data = request.data;
  data.keeps_groups = request.per_group;
  data.has_history = !request.history.empty();
  data.blends_dyes = !request.from_scratch && (!named || named->mean.size() <= 3);
  data.keeps_dyes_of_pixels = may_train && (request.has_time || !named || can_begin_unet(*named));
  data.before_writing = [folder, command = data.command] { begin_model(folder, command); };
  const auto is_for_pixels = std::make_shared<bool>(false);
  data.before_working = [&, is_for_pixels](const Workload& work, const Recipe& recipe) {
    if (!*is_for_pixels) check_options_for_items(request);
    tell_time(request, work, recipe);
  };
  data.before_pixels = [&, is_for_pixels] {
    *is_for_pixels = true;
    check_options_for_pixels(request, named);
  };
  return data;
}

class AutoRun {
 public:
  // A wrong --from or invitation is found before the images are cut into `folder`.
  AutoRun(const AutoRequest& request, const std::filesystem::path& folder,
          std::optional<Choice> no_network)
      : request_(request),
        no_network_(std::move(no_network)),
        history_(request.history.empty() ? LabelHistory() : read_label_history(request.history)),
        grid_(request.invitation.empty()
                  ? nullptr
                  : std::make_unique<Grid>(request.invitation, request.workers_only)),
        named_(request.encoder.from.empty() ? std::nullopt
                                            : std::optional(read_encoder(request.encoder))),
        data_(prepare_data(data_request(request, named_, folder, !no_network_), folder)),
        catalog_(data_.folder->catalog()),
        from_{catalog_, data_.groups,
              sources_in(catalog_, request.split.empty() ? data_.learned_splits : request.split),
              data_.own_groups} {
    if (!request.history.empty() && catalog_.recipe().labels.within_sources())
      throw Error(Errc::usage, "--history is for the classes of whole images; leave it out");
    if (const std::string note = FairTest(history_, catalog_).note_on_strangers(); !note.empty())
      tell_note(note);
  }

  // Both give nothing if the images were cut for a network of pixels, and none can be trained.
  // The last choice then says why.
  std::optional<MadeClassifier> run() {
    tell_split();
    show_labels(request_.model);
    seen_ = seen_by_encoder();
    if (data_.per_pixel) return run_for_pixels();
    warn_of_unused({{"--warm-start", request_.warm_start}}, "only a network of pixels has one");
    const Unit unit = choose_unit();
    check_classes_present();
    Learned learned = learn(unit);
    if (catalog_.has_masks())
      of_shares_ = test_fragment_shares(learned.classifier, {data_, from_.sources});
    tell_choice({"device", compute_device(), reason_for_device()});
    const double seconds = seconds_to_train(learned);
    const bool trains = seconds > 0;
    if (!trains) expect_phase("training", 0);
    if (trains) begin_training(request_.model, request_.data.command);
    MadeClassifier made = write_model(learned, all_rows(learned.items.all.size()), trains);
    if (trains) {
      tell_status(
          request_.model.string() +
          " can be used now. The encoder is tuned to improve it; if you stop that, the same "
          "command continues");
      made = write_model(learned, stage_->run(learned, seconds, key_));
    }
    if (grid_) grid_->finish();
    end_training(request_.model, data_.folder->path(), trains);
    return made;
  }

  // The steps of run() that decide, without those that learn or write.
  std::optional<Json> plan() {
    tell_split();
    tell_table(data_, request_.table_folder);
    show_labels(request_.table_folder);
    if (data_.per_pixel) {
      const LabelledImages images(data_, from_.sources);
      const std::unique_ptr<MapStage> stage = consider_network(images);
      if (!stage && data_.has_kept_dyes) return std::nullopt;
      double seconds = plan_pixels(pixel_task(images, encoder_for_pixels(stage != nullptr).get(),
                                              stage ? stage->seconds_before() : seconds_));
      if (stage) seconds += stage->plan(seconds);
      tell_choice({"time", "about " + format_seconds(std::round(seconds)) + " on two cores",
                   "estimated from the number of pixels"});
    } else {
      const Unit unit = choose_unit();
      check_classes_present();
      if (const auto encoder = encoder_for(unit)) {
        tell_plan(*encoder, encoder_task(*encoder, unit));
      } else {
        tell_choice(
            plan_scratch(catalog_, scratch_items(unit), seconds_for_scratch(), request_.seed)
                .choice);
      }
    }
    return Json{{"choices", to_json(choices_in(told_))},
                {"skipped", skipped_json(data_.skipped)},
                {"warnings", told_.texts(Event::Kind::warning)},
                {"notes", told_.texts(Event::Kind::note)},
                {"notices", to_json(told_.notices())}};
  }

  Choice last_choice() const { return choices_in(told_).back(); }

 private:
  // Most mistakes in the labels are plain at a glance, so this comes before the long work.
  void show_labels(const std::filesystem::path& folder) const {
    const std::filesystem::path file = folder / kModelSheet;
    if (folder == request_.model) record_place(PlaceKind::model, folder, catalog_.id());
    if (folder != request_.model && !folder.empty())
      record_place(PlaceKind::pictures, file, catalog_.id());
    try {
      const LabelSheet sheet = draw_label_sheet(*data_.folder, from_.sources);
      if (!folder.empty()) write_file_atomic(file, encode_png(sheet.picture));
      tell_choice({"classes", sheet.shares,
                   folder.empty()
                       ? "to see them and every row, add " + spelled("--write-table", "plan")
                       : "check them in " + file.string()});
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      tell_note(file.string() + " is not written: " + error.what());
    }
  }

  std::unique_ptr<Encoder> encoder_for_pixels(bool before_network) {
    if (named_ && named_->maps_pixels() && !request_.frozen)
      named_.reset();  // it is for the network
    const bool has_many_channels =
        natural_channels(catalog_) > 3 && (!named_ || named_->mean.size() <= 3);
    if (request_.from_scratch || (has_many_channels && before_network)) {
      tell_choice({"encoder", "none",
                   request_.from_scratch
                       ? "as --from-scratch says, so it uses filters alone"
                       : "it takes at most three channels, whereas the network takes all"});
      warn_of_encoder_options(request_.encoder);
      return nullptr;
    }
    EncoderRequest wanted = request_.encoder;
    wanted.depths = "none";
    std::string problem;
    auto encoder = open_encoder(wanted, std::exchange(named_, {}), catalog_, problem);
    if (encoder) {
      warn_of_unused(
          {{"--pooling", !wanted.pooling.empty()}, {"--features", !wanted.features.empty()}},
          "a classifier of pixels reads the maps of its encoder, and keeps none");
    } else {
      tell_warning("it uses filters alone; " + problem);
      warn_of_encoder_options(request_.encoder);
    }
    return encoder;
  }

  std::unique_ptr<MapStage> consider_network(const LabelledImages& images) {
    tell_choice({"unit", "one class per pixel",
                 request_.data.per_pixel ? "as --per says" : "the images have masks or outlines"});
    warn_of_unused({{"--target-accuracy", request_.target_accuracy != kUsualTargetAccuracy}},
                   "a classifier of pixels marks no answers to check");
    if (grid_) grid_->expect_features(Precision::full);
    std::unique_ptr<MapStage> stage;
    if (no_network_) {
      tell_choice(*no_network_);
    } else {
      stage = MapStage::consider({images, request_.model / kModelTraining, seconds_,
                                  request_.has_time, request_.encoder.from,
                                  named_ ? &*named_ : nullptr, request_.from_scratch,
                                  request_.warm_start, request_.seed, grid_.get()});
    }
    warn_of_unused(
        {{"--invitation", !stage && grid_}, {"--warm-start", !stage && request_.warm_start}},
        "no network is trained");
    return stage;
  }

  PixelTask pixel_task(const LabelledImages& images, const Encoder* encoder, double seconds) const {
    return {images, encoder, request_.encoder.precision == Precision::automatic, seconds,
            request_.seed};
  }

  std::optional<MadeClassifier> run_for_pixels() {
    const LabelledImages images(data_, from_.sources);
    const std::unique_ptr<MapStage> stage = consider_network(images);
    if (!stage && data_.has_kept_dyes) return std::nullopt;
    if (stage) stage->expect();
    const std::unique_ptr<Encoder> encoder = encoder_for_pixels(stage != nullptr);
    const auto learn_in = [&](double seconds) {
      return learn_pixels(pixel_task(images, encoder.get(), seconds));
    };
    PixelsLearned learned = learn_in(stage ? stage->seconds_before() : seconds_);
    tell_choice({"device", compute_device(), reason_for_device()});
    const bool trains = stage && stage->is_worth(learned);
    if (trains) begin_training(request_.model, request_.data.command);
    MadeClassifier made = write_model(learned, trains);
    if (trains) {
      tell_status(request_.model.string() +
                  " can be used now. A network is trained to improve it; if you stop that, the "
                  "same command continues");
      if (grid_) tell_workers();
      stage->plan(learned.seconds);
      stage->run(learned, learn_in);
      if (encoder && learned.classifier.network) {
        warn_of_unused({{"--input", request_.encoder.input.has_value()}},
                       "the network has replaced the encoder; keep that with --frozen");
      }
      made = write_model(learned, false);
    }
    if (grid_) grid_->finish();
    end_training(request_.model, data_.folder->path(), trains);
    return made;
  }

  MadeClassifier write_model(PixelsLearned& learned, bool awaits_network) {
    PixelClassifier& classifier = learned.classifier;
    classifier.card.colours = colour_numbers_for(classifier.card.classes, request_.colours);
    Report facts = report_of(classifier.card, learned.test.trial);
    facts.examples = learned.test.examples;
    if (awaits_network) {
      facts.warnings.emplace_back(
          "Note: the training of the network has not finished, so this report is about the "
          "classifier before it. "
          "If it was stopped, the same command continues it.");
    }
    Verdict verdict = learned.test.verdict;
    return write_results(facts, verdict, [&classifier](Json figures) {
      classifier.card.verdict = std::move(figures);
      return classifier.weights();
    });
  }

  Report report_of(const ModelCard& card, const Trial& trial) const {
    return {.title = request_.title.empty() ? request_.model.string() : request_.title,
            .card = card,
            .record = {.choices = to_json(choices_in(told_)), .day = day_of(std::time(nullptr))},
            .warnings = remarks(),
            .trial = &trial};
  }

  // The files that every model has. The weights come last, since they mark it as complete.
  MadeClassifier write_results(Report& facts, Verdict& verdict,
                               const std::function<std::string(Json figures)>& weights) const {
    warn_if_seen(verdict, seen_);
    facts.verdict = &verdict;
    const Json record = record_of(facts.card, verdict);
    const std::string report = write_report(facts);
    write_file_atomic(request_.model / kModelRecord, json_text(record, 2) + "\n");
    write_file_atomic(request_.model / kModelHeldOut, trial_csv(*facts.trial, verdict));
    write_file_atomic(request_.model / kModelReport, report);
    write_file_atomic(request_.model / kModelWeights, weights(figures_of(verdict)));
    end_model(request_.model);
    return {verdict, data_.skipped, record};
  }

  // The verdict rests on those rows.
  MadeClassifier write_model(Learned& learned, const ItemRows& rows, bool awaits_tuning = false) {
    const Progress writing("report", 0, "");
    learned.classifier.network.set_colours(
        colour_numbers_for(learned.classifier.card().classes, request_.colours));
    const Trial all = trial_of(learned);
    FairVerdict judged = FairTest(history_, catalog_).judge(all, rows);
    Verdict& verdict = judged.verdict;
    verdict.seconds_per_image = learned.seconds_per_image;
    warn_of_flawed_data(verdict);
    if (of_shares_) verdict.warnings.push_back(*of_shares_);
    Report facts = report_of(learned.classifier.card(), judged.trial);
    if (awaits_tuning) {
      facts.warnings.emplace_back(
          "Note: the tuning of the encoder has not finished, so this report is about the frozen "
          "encoder. If it was stopped, the same command continues it.");
    }
    facts.image_of = [&](std::size_t item) { return shown(learned.items, judged.rows[item]); };
    write_file_atomic(request_.model / kModelMap, map_csv(learned, all, *data_.folder));
    return write_results(facts, verdict,
                         [&](const Json& figures) { return learned.classifier.weights(figures); });
  }

  // What it has learned of these images is in every fold.
  SeenCounts seen_by_encoder() const {
    if (!named_ || named_->seen().trainings.empty()) return {};
    ModelCard card;
    card.seen = named_->seen();
    return count_seen(from_.sources, card, catalog_);
  }

  std::vector<std::string> remarks() const {
    constexpr std::size_t kNamedImages = 10;
    std::vector<std::string> all = told_.texts(Event::Kind::warning);
    const std::vector<SkippedImage>& skipped = data_.skipped;
    for (std::size_t i = 0; i < std::min(skipped.size(), kNamedImages); ++i)
      all.push_back("Left out " + skipped[i].name + ": " + skipped[i].reason);
    if (skipped.size() > kNamedImages)
      all.push_back("Left out " + format_count(skipped.size() - kNamedImages) +
                    " more; auto.json lists all");
    for (const std::string& note : told_.texts(Event::Kind::note)) all.push_back("Note: " + note);
    return all;
  }

  void tell_split() {
    if (!request_.split.empty()) {
      tell_choice({"split", request_.split, "as --only-split says"});
    } else if (!data_.learned_splits.empty()) {
      const std::string& table = catalog_.recipe().labels.table;
      tell_choice({"split", data_.learned_splits,
                   std::string(table.empty() ? "the test folder" : "the split test") +
                       " is kept for: fragtrain eval " + shell_word(request_.model.string()) + " " +
                       shell_word(data_.per_pixel ? request_.data.places.front()
                                                  : (request_.model / kModelDataset).string()) +
                       (data_.per_pixel && !table.empty() ? " --table " + shell_word(table) : "") +
                       " --split test"});
    } else if (catalog_.splits().size() > 1) {
      tell_choice({"split", join(catalog_.splits(), ", "),
                   "it learns from all images; --only-split keeps the others for a test"});
    }
  }

  Unit choose_unit() {
    const bool within = catalog_.recipe().labels.within_sources();
    if (request_.per_group && (within || !data_.stated_groups)) {
      throw Error(Errc::usage,
                  within ? "masks and outlines give classes to fragments; leave out --per group"
                         : "--per group needs groups of several images; name them with --group or "
                           "with a column of the table of labels");
    }
    if (within && request_.natural_frequencies) {
      throw Error(Errc::usage,
                  "fragments of masks and outlines are drawn evenly over the classes; leave out "
                  "--frequencies");
    }
    if (within) {
      warn_of_unused({{"--per image", request_.per_image}},
                     "masks and outlines give classes to fragments");
      tell_choice({"unit", "one class per fragment",
                   "for maps and area fractions that are right to the pixel, use --per pixel"});
      return Unit::fragment;
    }
    if (request_.per_group) {
      tell_choice({"unit", "one class per group", "as --per says"});
    } else if (data_.stated_groups) {
      tell_choice({"unit", "one class per image",
                   "if only some images of a group show its class, use --per group"});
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
    const std::string problem = "there are no fragments of " +
                                join({absent.begin(), absent.end()}, ", ") +
                                (request_.split.empty() ? "" : " in the split " + request_.split);
    if (absent.size() + 2 > catalog_.classes().size())
      throw Error(Errc::bad_input, problem + "; a classifier needs images of two classes");
    tell_warning(problem + ", so the classifier cannot learn them");
    empty_classes_ = std::move(absent);
  }

  AskedViews asked_views(Unit unit) {
    const bool upright = catalog_.angles() == std::vector{Angle()};
    if (data_.stated_angles && !upright && unit != Unit::fragment) {
      tell_note("views are rotated by quarter turns; other --angles shape only the dataset");
    }
    return {data_.stated_tile ? catalog_.recipe().tile : 0, data_.stated_angles && upright,
            request_.encoder.input.has_value()};
  }

  EncoderRequest for_features() const {
    EncoderRequest wanted = request_.encoder;
    if (grid_) wanted.precision = grid_->expect_features(wanted.precision);
    return wanted;
  }

  // If the images do not allow tuning, only a user who has given time is told why.
  void consider_training(const Encoder& encoder, Unit unit, AskedViews asked) {
    const auto decline = [&](const std::string& why) {
      stage_.reset();
      if (request_.has_time) tell_choice({"training", "none", why});
    };
    if (request_.frozen) return tell_choice({"training", "none", "as --frozen says"});
    if (unit != Unit::image) return decline("the encoder is tuned only for one class per image");
    if (!grid_ && !catalog_.in_place().empty())
      return decline("tuning would copy the slides, which stay in their place");
    Items items = image_items(from_);
    items.folds = folds_of_heads(items, request_.seed);
    if (!can_be_measured(items) || !hold_back(items, request_.seed)) {
      return decline(
          "there are too few images or groups to test a tuned encoder; that needs at least " +
          count_of(kLeastHeldBackImages, "image") + " of " +
          count_of(kLeastHeldBackGroups, "group") + ", and twice as many images to learn from");
    }
    const TunedFragments fragments = fragments_to_tune(*data_.folder, items, asked);
    const auto leaves_enough = [&](const ItemRows& rows) {
      return has_enough_to_tune(fragments, items.all.size() - rows.size());
    };
    const FairTest fair(history_, catalog_);
    std::optional<HeldBack> held = hold_back(items, request_.seed, [&](const ItemRows& rows) {
      std::vector<std::uint32_t> tested;
      for (const std::uint32_t row : rows) tested.push_back(items.all[row].sources.front());
      return leaves_enough(rows) && fair.stays_fair(from_.sources, tested);
    });
    if (!held && hold_back(items, request_.seed, leaves_enough)) {
      return decline(
          "too little of the random sample, or of the labels given without a prediction, would be "
          "left to test a tuned encoder");
    }
    if (!held) {
      return decline("tuning needs " + format_fixed(kLeastToTune, 0) +
                     " images or tiles to learn from, besides the whole groups that test it; add "
                     "images, or state the groups if they are larger than your specimens");
    }
    stage_.emplace(NetworkTask{*data_.folder, std::move(items), std::move(*held), fragments,
                               request_.model / kModelTraining, request_.seed, asked,
                               request_.natural_frequencies, grid_.get(),
                               request_.encoder.precision != Precision::full},
                   encoder);
    key_ = key_of(encoder, asked);
  }

  // 0: the encoder is not tuned.
  double seconds_to_train(const Learned& learned) const {
    if (!stage_ || !learned.wants_tuning) return 0;
    const TuningOffer offer = stage_->offer(request_.has_time, request_.minutes);
    const double share_here = grid_ && grid_->has_failed() ? 60 * request_.minutes / seconds_ : 1;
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

  void count_workers() {
    if (grid_) seconds_ *= std::max(1.0, static_cast<double>(tell_workers()) / 2);
  }

  std::int64_t tell_workers() {
    const std::int64_t workers = grid_->workers();
    tell_choice(
        {"grid",
         count_of(static_cast<std::uint64_t>(workers), "worker") + " at " + grid_->address(),
         workers > 1 ? "each counts as one core for --minutes"
                     : "the time is planned for two cores, so it takes longer"});
    return workers;
  }

  Workload workload() const {
    return {sizes_of(from_), catalog_.classes().size(), data_.searched_groups};
  }

  EncoderTask encoder_task(const Encoder& encoder, Unit unit) {
    if (request_.natural_frequencies)
      tell_choice({"expect", "classes as frequent as here", "as --frequencies says"});
    const AskedViews asked = asked_views(unit);
    count_workers();
    consider_training(encoder, unit, asked);
    EncoderTask task{*data_.folder,      from_,
                     workload(),         unit,
                     seconds_,           request_.seed,
                     for_features(),     asked,
                     data_.image_groups, request_.natural_frequencies,
                     grid_.get()};
    task.work.measures_similar = data_.unknown_specimens && unit == Unit::image;
    if (stage_) {
      task.tuning = stage_->offer(request_.has_time, request_.minutes);
      task.trial_rows = stage_->training_rows();
    }
    return task;
  }

  Learned learn_heads(std::unique_ptr<Encoder> encoder, Unit unit) {
    EncoderTask task = encoder_task(*encoder, unit);
    if (stage_ && task.tuning) {
      if (auto kept = kept_first_stage(request_.model, key_, stage_->items())) {
        for (const char* done : {"embed", "validate"}) expect_phase(done, 0);
        expect_tuning(*task.tuning);
        return std::move(*kept);
      }
      if (stage_->has_begun(key_)) task.tuning->least = 0;  // however many workers there are now
    }
    std::optional<GridData> copy;
    if (grid_ && stage_) {
      task.on_grid = &stage_->data();
    } else if (grid_) {
      std::vector<CopiedSource> sources;
      for (const std::uint32_t source : from_.sources) sources.push_back({source});
      task.on_grid = &copy.emplace(*data_.folder, sources, std::nullopt);
    }
    const std::size_t earlier_choices = choices_in(told_).size();
    Learned learned = learn_with_encoder(std::move(encoder), task);
    if (learned.wants_tuning) {
      const std::vector<Choice> all = choices_in(told_);
      keep_first_stage(request_.model, key_, learned, std::span(all).subspan(earlier_choices));
    }
    return learned;
  }

  // Null if a network must learn from random weights.
  std::unique_ptr<Encoder> encoder_for(Unit unit) {
    std::string problem = "leave out --from-scratch";
    if (request_.from_scratch) {
      tell_choice({"encoder", "none", "as --from-scratch says"});
    } else if (auto encoder =
                   open_encoder(for_features(), std::exchange(named_, {}), catalog_, problem)) {
      return encoder;
    }
    if (grid_) throw Error(Errc::usage, "--invitation needs an encoder; " + problem);
    if (unit == Unit::group) throw Error(Errc::usage, "--per group needs an encoder; " + problem);
    if (request_.natural_frequencies)
      throw Error(Errc::usage, "--frequencies natural needs an encoder; " + problem);
    warn_of_encoder_options(request_.encoder);
    if (!request_.from_scratch) tell_warning(problem);
    return nullptr;
  }

  Items scratch_items(Unit unit) const {
    Items items = unit == Unit::image
                      ? image_items(from_)
                      : fragment_items(from_, static_cast<std::uint64_t>(kEnoughFragments));
    if (can_be_measured(items)) items.folds = folds_of(items, kFoldsFromScratch, request_.seed);
    return items;
  }

  double seconds_for_scratch() const { return seconds_ - seconds_to_prepare(workload()); }

  Learned learn(Unit unit) {
    if (auto encoder = encoder_for(unit)) return learn_heads(std::move(encoder), unit);
    for (const char* phase : {"embed", "validate"}) expect_phase(phase, 0);
    const auto access = open_access({data_.folder->path().string()});
    return learn_from_scratch(*access, scratch_items(unit), seconds_for_scratch(), request_.seed,
                              request_.model / kModelCurves);
  }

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

  Json record_of(const ModelCard& card, const Verdict& verdict) const {
    Json copies = Json::array();
    for (const auto& [one, other] : data_.copies)
      copies.push_back(Json::array({catalog_.sources().name(one), catalog_.sources().name(other)}));
    return {{"model", request_.model.string()},
            {"weights", (request_.model / kModelWeights).string()},
            {"dataset", data_.folder->path().string()},
            {"report", (request_.model / kModelReport).string()},
            {"classes", card.classes},
            {"device", compute_device()},
            {"choices", to_json(choices_in(told_))},
            {"views", card.views.empty() ? Json(nullptr) : to_json(card.views)},
            {"verdict", to_json(verdict)},
            {"verdict_text", format_verdict(verdict)},
            {"skipped", skipped_json(data_.skipped)},
            {"warnings", told_.texts(Event::Kind::warning)},
            {"notes", told_.texts(Event::Kind::note)},
            {"notices", to_json(told_.notices())},
            {"copies", copies}};
  }

  const AutoRequest& request_;
  const std::optional<Choice> no_network_;  // why pixels get none, if that is known beforehand
  const Transcript told_{};
  const LabelHistory history_;
  const std::unique_ptr<Grid> grid_;
  std::optional<Pretrained> named_;
  PreparedData data_;
  const Catalog& catalog_;
  const ItemSources from_;
  std::set<std::string> empty_classes_;
  SeenCounts seen_;
  std::optional<VerdictWarning> of_shares_;
  double seconds_ = 60 * request_.minutes;  // of two cores, with those of the grid's workers
  std::optional<NetworkStage> stage_;       // if the encoder may be tuned
  std::string key_;                         // of the first stage, then
};

template <class Result>
Result carried_out(std::optional<Result> (AutoRun::*work)(), const AutoRequest& request,
                   const std::filesystem::path& folder) {
  std::optional<Choice> no_network;
  if (request.frozen) no_network = {"network", "none", "as --frozen says"};
  while (true) {
    AutoRun run(request, folder, no_network);
    if (std::optional<Result> result = (run.*work)()) return std::move(*result);
    no_network = run.last_choice();
    tell_status("it begins again, since without a network the dyes are blended for the encoder");
  }
}

}  // namespace

Json plan_classifier(AutoRequest request) {
  request.data.keeps_rows = true;
  const TemporaryFolder folder("fragtrain-plan");
  return carried_out(&AutoRun::plan, request, folder.path());
}

MadeClassifier make_classifier(const AutoRequest& request) {
  check_model_folder(request.model, request.data);
  try {
    const WholeRun whole;
    return carried_out(&AutoRun::run, request, request.model);
  } catch (const Error&) {
    const std::filesystem::path previous = request.model / kModelPrevious;
    if (std::filesystem::exists(previous / kModelWeights))
      tell_status("the earlier classifier is in " + previous.string());
    throw;
  }
}

}  // namespace frag::trainer
