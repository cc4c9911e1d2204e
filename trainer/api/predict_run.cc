// SPDX-License-Identifier: Apache-2.0
#include "trainer/commands/predict_run.h"

#include <cstdio>
#include <map>

#include "libfrag/base/text.h"
#include "trainer/model/predict/open_pictures.h"
#include "trainer/model/predict/predictor.h"
#include "trainer/model/predict/read_ahead.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

void require_own_files(const std::vector<std::pair<std::string, std::string>>& options) {
  std::map<std::filesystem::path, std::string> owners;
  for (const auto& [option, file] : options) {
    if (file.empty()) continue;
    const auto [owner, is_new] =
        owners.emplace(std::filesystem::weakly_canonical(std::filesystem::absolute(file)), option);
    if (!is_new) {
      throw Error(Errc::usage,
                  owner->second + " and " + option + " are both " + file + "; name two files");
    }
  }
}

}  // namespace

PredictRun::PredictRun(const PredictArguments& arguments, const ModelCard& card, bool of_pixels)
    : arguments_(arguments), card_(card) {
  PictureRules rules = rules_of(card, remarks_);
  rules.angles = arguments.angles;
  rules.split = arguments.split;
  rules.whole_paths = arguments.places.size() > 1;
  rules.pixel_size = arguments.pixel_size;
  rules.as_cut = arguments.as_cut;
  rules.fields = &fields_;
  rules.for_views = rules.for_views || of_pixels;
  if (!arguments.channel_files.empty())
    rules.recipe.channel_files = channel_marks_of(arguments.channel_files);
  if (arguments.pixel_size > 0 && (!rules.trained.pixel_sizes || rules.trained.tile == 0)) {
    remarks_.add({"--pixel-size scales nothing, because the weights record no pixel size of tiles",
                  !of_pixels});
  }
  for (const std::string& place : arguments.places) sources_.push_back(open_pictures(place, rules));
  require_own_files({{"--output", arguments.output},
                     {"--fragments", arguments.fragments},
                     {"--by-group", arguments.by_group},
                     {"--points", arguments.points}});
  if (!arguments.output.empty()) table_.emplace(arguments.output);
  if (arguments.maps.empty() && arguments.outlines.empty()) return;
  const bool joins = arguments.outline_form == kRegions;
  files_.emplace(PictureFiles::Wanted{arguments.maps, arguments.outlines,
                                      arguments.map_form == kOmeTiff,
                                      joins ? OutlineForm::regions : OutlineForm::tiles});
}

void PredictRun::read(bool side_by_side,
                      const std::function<void(std::span<const Picture>, Progress&)>& take) {
  std::uint64_t all = 0;
  for (const auto& source : sources_) all += source->size();
  Progress progress("predict", all, "images");
  read_ahead(
      sources_, side_by_side, [&](std::span<const Picture> pictures) { take(pictures, progress); },
      [&](const std::string& name, const std::string& reason) {
        left_out_.emplace_back(name, reason);
      },
      [&] { progress.add(1); });
}

void PredictRun::attempt(const Picture& picture, const std::function<void()>& work) {
  try {
    work();
  } catch (const NoNumbers&) {
    throw;
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    left_out_.emplace_back(picture.name, error.what());  // a slide shows its damage only now
  }
}

void PredictRun::write_row(const std::string& line) {
  if (table_) {
    table_->write(line);
  } else if (!arguments_.json) {
    std::fputs(line.c_str(), stdout);
  }
}

void PredictRun::finish(Json images, const Json& more, const std::string& summary,
                        std::uint64_t done) {
  if (table_) table_->commit();
  Json ignored = Json::array();
  for (const auto& source : sources_) {
    for (const auto& [name, reason] : source->ignored()) {
      ignored.push_back({{"image", name}, {"reason", reason}});
      remarks_.add(name, {"ignored: " + reason, true});
    }
  }
  if (arguments_.json) {
    Json left_out = Json::array();
    for (const auto& [name, reason] : left_out_)
      left_out.push_back({{"image", name}, {"reason", reason}});
    Json json{{"model", card_.model},           {"classes", card_.classes},
              {"images", std::move(images)},    {"left_out", std::move(left_out)},
              {"ignored", std::move(ignored)},  {"warnings", remarks_.lines(true)},
              {"notes", remarks_.lines(false)}, {"device", compute_device()}};
    json.update(more);
    std::printf("%s\n", json_text(json, 2).c_str());
  } else if (!arguments_.output.empty()) {
    tell_device();
    std::printf("%s\n", summary.c_str());
  }
  remarks_.print();
  for (const auto& [name, reason] : left_out_)
    std::fprintf(stderr, "fragtrain: %s: %s\n", name.c_str(), reason.c_str());
  if (left_out_.empty() || (arguments_.skip_bad && done > 0)) return;
  throw Error(done > 0 ? Errc::partial : Errc::bad_input, count_of(left_out_.size(), "image") +
                                                              " could not be classified, " +
                                                              format_count(done) + " could");
}

}  // namespace frag::trainer
