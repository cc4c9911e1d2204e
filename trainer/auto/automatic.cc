// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/automatic.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/notice.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/image/encode.h"
#include "libfrag/labels/scan_notes.h"
#include "libfrag/report/label_sheet.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/images/explaining.h"
#include "trainer/auto/images/fair_test.h"
#include "trainer/auto/images/image_task.h"
#include "trainer/auto/objects/object_task.h"
#include "trainer/auto/pixels/pixel_task.h"
#include "trainer/auto/plan/expected_time.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/auto/prepare/planned_table.h"
#include "trainer/auto/prepare/preparing.h"
#include "trainer/auto/task/learned_sources.h"
#include "trainer/evaluation/trials.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

const TaskKind& kind_of_task(Target target) {
  if (target == Target::object) return kTaskOfObjects;
  return target == Target::pixel ? kTaskOfPixels : kTaskOfImages;
}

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
    const ViewBudget budget = plan_views(work, default_encoder_costs(), seconds);
    needed = budget.seconds;
    expect_preparation(work);
    expect_views(work, default_encoder_costs(), budget, work.images.size());
  }
  if (const auto choice = explain_overtime(work, needed, seconds, is_known)) tell_choice(*choice);
}

DataRequest data_request(const AutoRequest& request, const std::optional<Pretrained>& named,
                         const std::filesystem::path& folder, bool may_train) {
  DataRequest data = request.data;
  data.keeps_groups = request.per_group;
  data.has_history = !request.history.empty();
  data.blends_dyes = !request.from_scratch && (!named || named->mean.size() <= 3);
  data.keeps_dyes = [&, may_train](Target target) {
    return may_train && kind_of_task(target).takes_all_dyes(request, named);
  };
  data.check_target = [&](Target target) { kind_of_task(target).check(request, named); };
  data.before_working = std::bind_front(tell_time, std::cref(request));
  data.before_writing = [folder, asked = data] { begin_model(folder, asked); };
  return data;
}

class AutoRun {
 public:
  // Prepares the images. A wrong --from or invitation is found before they are cut into `folder`.
  AutoRun(const AutoRequest& request, const std::filesystem::path& folder,
          std::optional<Choice> no_network)
      : request_(request),
        history_(request.history.empty() ? LabelHistory() : read_label_history(request.history)),
        grid_(request.invitation.empty()
                  ? nullptr
                  : std::make_unique<Grid>(request.invitation, request.workers_only)),
        named_(request.encoder.from.empty() ? std::nullopt
                                            : std::optional(read_encoder(request.encoder))),
        data_(prepare_data(data_request(request, named_, folder, !no_network), folder)),
        catalog_(data_.folder->catalog()),
        from_{catalog_, data_.groups, learned_sources(data_, request.split), data_.own_groups},
        prepared_{request,  told_,       data_,  from_,
                  history_, grid_.get(), named_, std::move(no_network)} {
    if (!request.history.empty() && catalog_.recipe().labels.within_sources())
      throw Error(Errc::usage,
                  "<history> is for the classes of whole images; leave it out"_spelled);
    if (const std::string note = FairTest(history_, catalog_).note_on_strangers(); !note.empty())
      tell_note(note);
  }

  // Absent if it can go on. Else why no network can be trained, for which the dyes were kept.
  std::optional<Choice> plan(bool is_dry) {
    tell_split();
    if (is_dry) tell_table(data_, request_.table_folder);
    show_labels(is_dry ? request_.table_folder : request_.model);
    return task_->plan() ? std::nullopt : std::optional(choices_in(told_).back());
  }

  Json end_dry_run() {
    task_->tell_outlook();
    return with_remarks({{"choices", to_json(choices_in(told_))}});
  }

  MadeClassifier learn() {
    if (grid_) grid_->record_training_in(request_.model / kModelTraining / kTrainingGridJob);
    task_->learn_first_model();
    tell_choice({"device", compute_device(), reason_for_device(), compute_device() == "cpu"});
    NetworkStage* const stage = task_->network_stage();
    if (stage != nullptr) {
      begin_training(request_.model, request_.data.key);
      if (kind_.unfinished == nullptr) {
        tell_status("if you stop the training, the same command continues it");
      } else {
        write_model(task_->judge(), kind_.unfinished);
        tell_status(request_.model.string() + " can be used now. " + kind_.second_stage +
                    " to improve it; if you stop that, the same command continues");
      }
      const auto train = [this](const NetworkJob& job) {
        run_job(job, request_.model / kModelTraining, grid_.get());
      };
      stage->hold_out(train);
      stage->compare();
      stage->go_on(train);
    }
    expect_phase("training", 0);
    MadeClassifier made = write_model(task_->judge());
    if (grid_) grid_->finish();
    end_training(request_.model, data_.folder->path(), stage != nullptr);
    return made;
  }

 private:
  void tell_split() const {
    if (!request_.split.empty())
      return tell_choice({"split", request_.split, "as <only_split> says"_spelled});
    std::vector<std::string> splits = catalog_.splits();
    if (std::erase(splits, "test") > 0) {
      const std::filesystem::path given = request_.data.places.front();
      const auto dataset = is_dataset_folder(given) ? given : request_.model / kModelDataset;
      tell_choice({"split", join(splits, ","),
                   "the split test is kept for: frag eval " + shell_word(request_.model.string()) +
                       " " + shell_word(dataset.string())});
    } else if (splits.size() > 1) {
      tell_choice({"split", join(splits, ", "),
                   "it learns from all images; <only_split> keeps the others for a test"_spelled});
    }
  }

  // Most mistakes in the labels are plain at a glance, so this comes before the long work.
  void show_labels(const std::filesystem::path& folder) const {
    const std::filesystem::path file = folder / kModelSheet;
    if (folder == request_.model) record_place(PlaceKind::model, folder, catalog_.id());
    if (folder != request_.model && !folder.empty())
      record_place(PlaceKind::pictures, file, catalog_.id());
    try {
      const LabelSheet sheet = draw_label_sheet(*data_.folder, from_.sources);
      const auto write = folder == request_.model ? write_file_atomic : write_output;
      if (!folder.empty()) write(file, encode_png(sheet.picture));
      tell_choice({"classes", sheet.shares,
                   folder.empty() ? "to see them and every row, add <write_table plan>"_spelled
                                  : "check them in " + file.string()});
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      tell_note(file.string() + " is not written: " + error.what());
    }
  }

  // The weights come last, since they mark the model as complete.
  MadeClassifier write_model(Judged judged, const char* unfinished = nullptr) const {
    const Progress writing("report", 0, "");
    Verdict& verdict = judged.verdict;
    warn_if_seen(verdict, seen_);
    Report facts{
        .title = request_.title.empty() ? request_.model.string() : request_.title,
        .card = judged.card,
        .record = {.choices = to_json(choices_in(told_)), .day = day_of(std::time(nullptr))},
        .verdict = &verdict,
        .warnings = remarks(),
        .trial = &judged.trial,
        .image_of = judged.image_of,
        .examples = judged.examples};
    if (unfinished != nullptr) {
      facts.warnings.push_back(std::string("Note: ") + unfinished +
                               ". If it was stopped, the same command continues it.");
    }
    const Json record = record_of(judged.card, verdict);
    const std::string report = write_report(facts);
    mark_unfinished(request_.model);
    write_file_atomic(request_.model / kModelRecord, json_text(record, 2) + "\n");
    write_file_atomic(request_.model / kModelHeldOut, trial_csv(judged.trial, verdict));
    write_file_atomic(request_.model / kModelReport, report);
    write_file_atomic(request_.model / kModelWeights, judged.weights(figures_of(verdict)));
    mark_finished(request_.model);
    end_model(request_.model);
    return {verdict, data_.skipped, record};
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

  Json with_remarks(Json record) const {
    record["skipped"] = skipped_json(data_.skipped);
    record.update(messages_json(told_, "skipped"));
    return record;
  }

  Json record_of(const ModelCard& card, const Verdict& verdict) const {
    Json copies = Json::array();
    for (const auto& [one, other] : data_.copies)
      copies.push_back(Json::array({catalog_.sources().name(one), catalog_.sources().name(other)}));
    Json record = with_remarks({{"model", request_.model.string()},
                                {"weights", (request_.model / kModelWeights).string()},
                                {"dataset", data_.folder->path().string()},
                                {"report", (request_.model / kModelReport).string()},
                                {"classes", card.classes},
                                {"device", compute_device()},
                                {"choices", to_json(choices_in(told_))},
                                {"views", card.views.empty() ? Json(nullptr) : to_json(card.views)},
                                {"verdict", to_json(verdict)},
                                {"verdict_text", format_verdict(verdict)}});
    record["copies"] = std::move(copies);
    return record;
  }

  const AutoRequest& request_;
  const Transcript told_{};
  const LabelHistory history_;
  const std::unique_ptr<Grid> grid_;
  std::optional<Pretrained> named_;
  const PreparedData data_;
  const Catalog& catalog_;
  const ItemSources from_;
  const Prepared prepared_;
  const SeenCounts seen_ = seen_by_encoder();
  const TaskKind& kind_ = kind_of_task(data_.target);
  const std::unique_ptr<LearningTask> task_ = kind_.make(prepared_);
};

// The first two steps.
std::unique_ptr<AutoRun> planned(const AutoRequest& request, const std::filesystem::path& folder,
                                 bool is_dry) {
  std::optional<Choice> no_network;
  if (request.frozen) no_network = {"network", "none", "as <frozen> says"_spelled};
  while (true) {
    auto run = std::make_unique<AutoRun>(request, folder, no_network);
    no_network = run->plan(is_dry);
    if (!no_network) return run;
    tell_status("it begins again, since without a network the dyes are blended for the encoder");
  }
}

}  // namespace

Json plan_classifier(AutoRequest request) {
  request.data.keeps_rows = true;
  const TemporaryFolder folder("fragtrain-plan");
  return planned(request, folder.path(), true)->end_dry_run();
}

MadeClassifier make_classifier(const AutoRequest& request) {
  check_model_folder(request.model, request.data);
  try {
    const WholeRun whole;
    return planned(request, request.model, false)->learn();
  } catch (const Error&) {
    const std::filesystem::path previous = request.model / kModelPrevious;
    if (std::filesystem::exists(previous / kModelWeights))
      tell_status("the earlier classifier is in " + previous.string());
    throw;
  }
}

}  // namespace frag::trainer
