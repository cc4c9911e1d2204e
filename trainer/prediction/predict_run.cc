// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/predict_run.h"

#include <algorithm>
#include <map>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/notice.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/privacy.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/export/threads.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/masks/mask_stacks.h"
#include "libfrag/operations/tables.h"
#include "trainer/data/compute_threads.h"
#include "trainer/data/settings/class_colours.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/prediction/input/open_pictures.h"
#include "trainer/prediction/input/read_ahead.h"
#include "trainer/prediction/objects/given_masks.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {
namespace {

void require_own_files(const PredictOptions& options) {
  std::map<std::filesystem::path, std::string> owners;
  for (const auto& [option, file] : {std::pair{"output", options.table},
                                     {"fragments", options.fragments_table},
                                     {"by_group", options.groups_table},
                                     {"objects", options.objects_table},
                                     {"points", options.points_table},
                                     {"output", KeptResults(folder_to_resume(options)).table()}}) {
    if (file.empty()) continue;
    const auto [owner, is_new] =
        owners.emplace(std::filesystem::weakly_canonical(std::filesystem::absolute(file)), option);
    if (is_new) continue;
    throw Error(Errc::usage, spelled(owner->second) + " and " + spelled(option) + " are both " +
                                 file.string() + "; name two files");
  }
}

MeasuredImage with_areas(const Picture& picture, const ImageOutcome& outcome,
                         const ModelCard& card) {
  MeasuredImage image = measured_image_of(picture);
  image.is_trained_on = has_trained_on(card, picture);
  for (const std::uint64_t count : outcome.more.get<std::uint64_t>("pixels"))
    image.pixels.push_back(static_cast<double>(count));
  return image;
}

}  // namespace

Json json_of_skipped(const std::vector<SkippedImage>& images) {
  Json all = Json::array();
  for (const auto& [name, reason] : images) all.push_back({{"image", name}, {"reason", reason}});
  return all;
}

PredictRun::PredictRun(const ModelCard& card, const PredictInput& input,
                       const PredictOptions& options, WayOfPredicting way)
    : card_(card), input_(input), options_(options), way_(std::move(way)) {
  operations::Table(options).check();
  require_own_files(options);
  for (const std::string& place : input.places) note_source(place);
  const auto refuse_if = [](bool is_wrong, const std::string& why) {
    if (is_wrong) throw Error(Errc::usage, why);
  };
  refuse_if(!task_of(card.target).has_maps &&
                (!options.separate.empty() || !options.objects_table.empty() ||
                 options.ring != kDefaultRing || options.least_area != 0),
            "only a model of pixels or objects finds objects; leave out <objects>, <separate>, "
            "<least_area> and <ring>"_spelled);
  const bool has_grid = !options.invitation.empty(), has_part = !options.part.empty();
  refuse_if(has_grid && has_part,
            "a grid divides the work itself; leave out <part> or <invitation>"_spelled);
  refuse_if(has_part && folder_to_resume(options).empty(),
            "<part> keeps its results beside the table; name that with <output>"_spelled);
}

void PredictRun::open_files() {
  if (!options_.table.empty()) table_.emplace(options_.table);
  if (options_.map_folder.empty() && options_.outline_folder.empty()) return;
  const bool joins = options_.outline_form == "regions";
  files_.emplace(PictureFiles::Wanted{options_.map_folder, options_.outline_folder,
                                      options_.map_form == "ome-tiff",
                                      joins ? OutlineForm::regions : OutlineForm::tiles,
                                      xxh3_128_hex(key_of_places(input_.places))});
}

Json PredictRun::compute_rest(const PredictReader& reader) {
  open_files();
  const std::string header = begin();
  if (!options_.invitation.empty()) compute_ahead(reader);
  write_line(header);
  {
    PredictProgress progress("predict", reader.files(), options_, way_.to_shorten);
    reader.read(kept_ ? &*kept_ : nullptr,
                {.take = [&](std::span<Picture> pictures) { take(pictures, progress); },
                 .left_out = std::bind_front(&PredictRun::leave_out, this),
                 .file_done = [&] { progress.end_file(); },
                 .take_kept = std::bind_front(&PredictRun::take_kept, this)});
  }
  reader.heed_withdrawals();
  remark_on_verdict();
  Json more = finish();
  if (table_) {
    table_->write(lines_);
    table_->commit();
  }
  if (!measured_.folder.empty()) finish_for_study();
  if (files_) files_->finish();
  if (kept_) kept_->results().remove();
  return more;
}

Predictions PredictRun::run() {
  const ThreadLimit threads(0);
  const OpenMaskStacks masks;
  const PredictReader reader(card_, input_, options_, way_);
  if (!measured_.folder.empty()) begin_result(measured_.folder, input_.places);
  const bool resumes = !folder_to_resume(options_).empty() && way_.can_resume;
  if (resumes || !options_.invitation.empty()) {
    const Computing how = computing();
    kept_.emplace(Json{input_.weights, name_of(how.precision), how.options}, options_,
                  input_.places);
  }
  has_regions_ = reader.has_regions();
  measured_.options = Json::object();
  if (reader.deep_white() > 0)
    measured_.options["range"] = "0:" + std::to_string(reader.deep_white());
  measured_.ignored = reader.ignored();
  for (const auto& [name, reason] : measured_.ignored)
    remarks_.add(name, {reason == kOfMask ? Notice("ignored_masks", "ignored: " + reason)
                                          : Notice("ignored: " + reason),
                        reason != kOfResult && reason != kOfByProduct && reason != kHasNoMask});
  Json more = Json::object();
  try {
    if (options_.part.empty()) {
      more = compute_rest(reader);
    } else {
      compute_ahead(reader);
      reader.heed_withdrawals();
    }
  } catch (const Error& error) {
    if (error.code() != Errc::interrupted || !resumes || !keeps_outcomes()) throw;
    throw Error(error.code(), "stopped; the same command goes on with what " +
                                  kept_.value().results().folder().string() + " has kept");
  }
  remarks_.tell();
  result_.notes = told_.texts(Event::Kind::note);
  result_.warnings = told_.texts(Event::Kind::warning);
  if (options_.json) {
    Json json{{"model", card_.model},
              {"classes", card_.classes},
              {"images", std::move(rows_)},
              {"left_out", json_of_skipped(result_.left_out)},
              {"ignored", json_of_skipped(measured_.ignored)}};
    json.update(messages_json(told_, "left_out"));
    json["device"] = compute_device();
    json.update(more);
    result_.json = json_text(json, 2);
  }
  return std::move(result_);
}

std::optional<Notice> PredictRun::attempt(const std::function<void()>& step) {
  try {
    step();
    return std::nullopt;
  } catch (const NoNumbers&) {
    throw;
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    return error.notice();  // a slide shows it only now
  }
}

void PredictRun::compute(const Picture& picture, ImageParts& parts, PredictProgress& progress) {
  take_parts(parts, [&](std::size_t part) {
    const std::string key = kept_ ? kept_->key_of(picture, parts.name_of(part)) : "";
    std::optional<ComputedPart> result = kept_ ? kept_->part(key) : std::nullopt;
    if (!result) {
      result = parts.compute(part, nullptr);
      if (kept_) kept_->keep(key, picture.marks, *result);
    }
    progress.advance(picture, 1 / static_cast<double>(parts.size()));
    return std::move(*result);
  });
}

bool PredictRun::take_kept(const std::string& file_key, const std::string& name) {
  std::optional<ImageOutcome> outcome = kept_.value().outcome(file_key, name);
  if (!outcome || (files_ && !files_->claim(outcome->files.stem))) return false;
  count(std::move(*outcome));
  return true;
}

void PredictRun::count(ImageOutcome outcome) {
  for (const PictureRemark& remark : outcome.remarks) remarks_.add(outcome.prediction.name, remark);
  if (!measured_.folder.empty() && card_.views.per_group) {
    const Json image = parse_json(outcome.more.blobs.at("measured"), "a kept result");
    marks_of_groups_[outcome.prediction.group] += image.value("marks", "") + " ";
  }
  add(std::move(outcome));
}

void PredictRun::take(std::span<Picture> pictures, PredictProgress& progress) {
  std::vector<ImageWork> works(pictures.size());
  std::vector<std::optional<Notice>> damage(pictures.size());
  std::vector<bool> is_kept(pictures.size());  // a page of a stack is read all the same
  double seconds = 0;
  for (std::size_t i = 0; i < pictures.size(); ++i) {
    damage[i] = attempt([&] { works[i] = work_on(pictures[i]); });
    is_kept[i] = kept_ && kept_->has_outcome(pictures[i].file_key, pictures[i].name);
    for (std::size_t part = 0; !damage[i] && !is_kept[i] && part < works[i].parts->size(); ++part) {
      if (!kept_ ||
          !kept_->results().has(kept_->key_of(pictures[i], works[i].parts->name_of(part))))
        seconds += works[i].parts->seconds_of(part);
    }
  }
  progress.announce(pictures, seconds, compute_threads());
  const auto compute_new = [&](std::size_t i) {
    if (!damage[i] && !is_kept[i])
      damage[i] = attempt([&] { compute(pictures[i], *works[i].parts, progress); });
  };
  const auto conclude = [&](std::size_t i) {
    ImageParts& parts = *works[i].parts;
    if (is_kept[i] && take_kept(pictures[i].file_key, pictures[i].name)) return;
    if (is_kept[i]) compute(pictures[i], parts, progress);
    if (is_kept[i] && works[i].analyse) works[i].analyse();
    ImageOutcome outcome = works[i].conclude();
    if (!measured_.folder.empty())
      outcome.more.blobs["measured"] = json_text(to_json(with_areas(pictures[i], outcome, card_)));
    outcome.row["passed_over"] = parts.passed_over();
    if (parts.passed_over() > 0) {
      outcome.remarks.push_back(
          {{"passed_over",
            "its even regions have the class that the model surely gives to samples of them",
            {"to compute them too, give {}", {{"compute-all"}}}}});
    }
    if (keeps_outcomes()) kept_.value().keep(pictures[i], outcome);
    count(std::move(outcome));
  };
  for_each_picture(pictures, compute_new, way_.side_by_side_up_to);
  // Larger images would need too much memory together, and share their own squares among threads.
  constexpr std::int64_t kMostPixelsSideBySide = 1 << 23;
  const auto analyse = [&](std::size_t i) {
    if (!damage[i] && !is_kept[i] && works[i].analyse) damage[i] = attempt(works[i].analyse);
  };
  // An analysed image holds its objects and their table until it is concluded, so only few may
  // wait.
  const auto at_once = 2 * static_cast<std::size_t>(compute_threads());
  for (std::size_t i = 0; i < pictures.size(); ++i) {
    if (i % at_once == 0) {
      for_each_picture(
          pictures.subspan(i, std::min(at_once, pictures.size() - i)),
          [&](std::size_t k) { analyse(i + k); }, kMostPixelsSideBySide);
    }
    if (!damage[i]) damage[i] = attempt([&] { conclude(i); });
    if (const std::optional<Notice>& reason = damage[i]) leave_out(pictures[i].name, *reason);
    // These two hold the image's file, with all blocks that were decoded to measure its levels.
    pictures[i].levels = nullptr;
    pictures[i].draw = nullptr;
  }
}

void PredictRun::remark_on_verdict() const {
  if (card_.verdict.is_null()) return;
  const Verdict verdict = verdict_of_figures(card_.verdict, card_.classes, "the model card");
  if (verdict.no_better_than_chance)
    tell_warning("in its test, this model was no better than chance; do not rely on it");
  if (verdict.warns_of("small_test"))
    tell_warning(
        "the test of this model was too small to tell it from guessing; check its answers");
}

void PredictRun::leave_out(const std::string& name, const Notice& reason) {
  const Notice found = for_prediction(reason);
  result_.left_out.push_back({name, found.text()});
  if (found.kind == kWithdrawnImages) {
    ++measured_.withdrawn;
  } else {
    measured_.images.push_back(
        {.name = name, .left_out = found.text(), .lacks_mask = found.kind == "no_mask"});
  }
  tell_left_out(name, found);
}

void PredictRun::keep_for_study(const ImageOutcome& outcome) {
  const Prediction& made = outcome.prediction;
  const std::string what = "a kept result";
  MeasuredImage& image = measured_.images.emplace_back(
      card_.views.per_group
          ? MeasuredImage{.name = made.name, .key = xxh3_128_hex(outcome.line)}
          : measured_image_from_json(parse_json(outcome.more.blobs.at("measured"), what), what));
  if (card_.views.per_group) image.marks = trimmed(marks_of_groups_[made.group]);
  image.label = made.label;
  image.unfamiliar = made.unfamiliar;
}

void PredictRun::finish_for_study() {
  measured_.model = input_.weights;
  measured_.unit = way_.unit;
  measured_.classes = card_.classes;
  measured_.leave_out = options_.leave_out;
  measured_.colours = class_colours(card_);
  measured_.verdict = card_.verdict;
  measured_.options.update({{"views", options_.views},
                            {"angles", options_.angles},
                            {"precision", name_of(computing().precision)},
                            {"tile", options_.tile.value_or(-1)},
                            {"region", has_regions_}});
  for (const auto& [key, value] : options_.reading) measured_.options[key] = value;
  if (options_.ring != kDefaultRing) measured_.options["ring"] = options_.ring;
  measured_.separated = separated();
  measured_.methods = input_.methods;
  measured_.shrink = shrink();
  {
    const Transcript held(Transcript::Mode::holds_back);
    remarks_.tell();
    measured_.warnings = held.texts(Event::Kind::warning);
    measured_.notes = held.texts(Event::Kind::note);
  }
  finish_result(measured_);
}

void PredictRun::add_row(ImageOutcome outcome) {
  if (!measured_.folder.empty()) keep_for_study(outcome);
  if (keeps_outcomes() && table_ && !partial_table_)
    partial_table_.emplace(kept_.value().results().table()).write(lines_);
  write_line(outcome.line);
  if (options_.json) rows_.push_back(std::move(outcome.row));
  result_.images.push_back(std::move(outcome.prediction));
}

void PredictRun::write_line(const std::string& line) {
  if (table_ && kept_) lines_ += line;
  if (table_ && !kept_) table_->write(line);
  if (partial_table_) {
    partial_table_->write(line);
    partial_table_->flush();
  }
  if (options_.on_line) options_.on_line(line);
}

void PredictRun::warn_of_unfamiliar(const std::string& answers, const std::string& unit) {
  const auto is_unfamiliar = [](const Prediction& one) { return one.unfamiliar > 1; };
  const auto count =
      static_cast<std::uint64_t>(std::ranges::count_if(result_.images, is_unfamiliar));
  result_.unfamiliar_batch = is_foreign_batch(count, result_.images.size());
  if (result_.unfamiliar_batch) {
    tell_warning("the verdict does not hold for this batch: " + format_count(count) + " of " +
                 count_of(result_.images.size(), unit) +
                 " are unlike the training images, so trust none of its " + answers +
                 ". Label some, and train again with them");
  } else if (count > 0) {
    // Chance marks some images of any batch, so the marks stay a doubt unless they are most.
    const bool are_most = 2 * count > result_.images.size();
    const std::string text = std::ranges::find_if(result_.images, is_unfamiliar)->name +
                             (count > 1 ? " and " + format_count(count - 1) + " more are" : " is") +
                             " unlike the training images, so " +
                             (are_most ? "do not trust " : "check ") +
                             (count > 1              ? "their " + answers
                              : answers == "classes" ? "its class"
                                                     : "its " + answers);
    are_most ? tell_warning(text) : tell_note(text);
  }
}

}  // namespace frag::trainer
