// SPDX-License-Identifier: Apache-2.0
#include "libfrag/surveying/surveyed_cut.h"

#include <set>
#include <string_view>

#include "libfrag/base/error.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/recipe/recipe_toml.h"
#include "libfrag/surveying/folder_survey.h"

namespace frag {
namespace {

constexpr PixelScope kForAdvice{.images = 4, .converts = false};

const std::filesystem::path& usable_place(const CutRequest& request) {
  if (request.storage == Storage::in_place && is_image_archive(request.images)) {
    throw Error(
        Errc::usage,
        "the images of an archive cannot be used in place; unpack it, or leave out --in-place");
  }
  return request.images;
}

std::string command_of_request(const CutRequest& request) {
  const std::string images = shell_word(request.images.string());
  std::string command = request.dataset.empty()
                            ? "frag plan " + images
                            : "frag cut " + images + " " + shell_word(request.dataset.string());
  if (request.on_existing == OnExisting::replace) command += " --force";
  if (request.on_bad_image == OnBadImage::stop) command += " --strict";
  if (request.storage == Storage::strip) command += " --strip";
  if (request.storage == Storage::in_place) command += " --in-place";
  if (request.anonymous) command += " --anonymous";
  if (!request.groups.empty()) command += " --groups " + shell_word(request.groups.string());
  return command + options_text(request.recipe, request.keys) + " --survey";
}

}  // namespace

SurveyedCut::SurveyedCut(const CutRequest& request)
    : recipe_(request.recipe, request.keys),
      images_(usable_place(request)),
      notes_(images_.notes()) {
  if (request.on_existing == OnExisting::add && !request.dataset.empty() &&
      std::filesystem::exists(request.dataset / kDatasetFile)) {
    follow_dataset(request);
  } else {
    survey_new(request);
  }
}

void SurveyedCut::survey_new(const CutRequest& request) {
  // The surround of a round field would pass for the specimen, and the specimen be left out.
  const bool needs_field = recipe_.provisional().detail_rule().seeks_dark_foreground();
  const FolderSurvey survey =
      survey_folder(images(), recipe_, {.pixels = request.survey ? PixelScope() : kForAdvice});
  if (request.survey) survey.require_clear(command_of_request(request));
  std::vector<KeyText> keys;
  for (const Proposal& proposal : survey.proposals) {
    const bool applies = request.survey || (needs_field && proposal.key == "field");
    if (applies) keys.emplace_back(proposal.key, proposal.value);
    notes_.push_back(
        proposal.evidence +
        (applies ? ", so the recipe has " : "; a cut ignores this unless you add --survey or ") +
        proposal.option());
  }
  recipe_ = recipe_.with(keys);
  notes_.insert(notes_.end(), survey.notes.begin(), survey.notes.end());
  if (!survey.problem.empty()) notes_.push_back(survey.problem);
  for (const Proposal& reading : survey.readings)
    notes_.back() += "; if " + reading.evidence + ", give " + reading.option();
}

// A dataset keeps what the survey of its first images has chosen.
void SurveyedCut::follow_dataset(const CutRequest& request) {
  std::set<std::string_view> surveyed{"field"};
  if (request.survey) surveyed.insert({"labels", "exclude", "links", "channels", "range"});
  const Recipe its = DatasetFolder(request.dataset).catalog().recipe();
  const Json all = to_json(its);
  std::vector<KeyText> kept;
  for (const auto& [key, value] : all.items()) {
    if (surveyed.contains(key) && !recipe_.states(key))
      kept.emplace_back(key, value.is_string() ? value.get<std::string>() : value.dump());
  }
  recipe_ = recipe_.with(kept);
  for (const Proposal& proposal :
       survey_folder(images(), AskedRecipe::of_toml(to_toml(its))).proposals) {
    notes_.push_back(
        proposal.evidence +
        ", but the dataset keeps its recipe; to act on that, cut all images again with --force " +
        proposal.option());
  }
}

}  // namespace frag
