// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/surveyed_cut.h"

#include <algorithm>

#include <set>
#include <string_view>

#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "libfrag/ingest/groups/group_notes.h"
#include "libfrag/ingest/groups/source_groups.h"
#include "libfrag/ingest/groups/specimen_rule.h"
#include "libfrag/ingest/read/early_split.h"
#include "libfrag/ingest/split/splits.h"
#include "libfrag/ingest/survey/folder_survey.h"
#include "libfrag/ingest/survey/given_labels.h"
#include "libfrag/labels/image_table.h"

namespace frag {
namespace {

constexpr PixelScope kForAdvice{.images = 4, .converts = false};
constexpr std::size_t kMasksForAdvice = 8;

const std::filesystem::path& usable_place(const CutRequest& request) {
  if (request.storage == Storage::in_place && is_image_archive(request.images)) {
    throw Error(
        Errc::usage,
        "the images of an archive cannot be used in place; unpack it, or leave out --in-place");
  }
  return request.images;
}

bool adds_to_dataset(const CutRequest& request) {
  return request.on_existing == OnExisting::add && !request.dataset.empty() &&
         is_dataset_folder(request.dataset);
}

// Moves those out of `keys` that only the survey can make a recipe.
std::vector<KeyText> open_keys_of(const CutRequest& request, std::vector<KeyText>& keys) {
  const LabelScope stated{.stated = keys};
  if (!request.survey || adds_to_dataset(request) ||
      (stated.states("labels") && stated.states("values")))
    return {};
  return take_open_keys(request.recipe, keys, MaskSearch::without_classes);
}

// Those that can be checked before an archive is unpacked, or a table is read.
std::vector<KeyText> keys_besides_labels(std::vector<KeyText> keys) {
  std::erase_if(keys, [](const KeyText& key) {
    return key.first == "labels" || std::ranges::contains(kLabelOptions, key.first);
  });
  return keys;
}

// Pages and boxes are one group anyway, so the first row of their file stands for them.
NamedColumns columns_of_sources(const SourceScan& scan, const SourceTable& sources) {
  std::vector<PlacedFile> files(sources.size());
  for (std::size_t i = 0; i < files.size(); ++i) files[i].name = sources.group(i);
  return columns_of_files(scan, files);
}

std::vector<std::string> notes_on_division(const Catalog& catalog) {
  std::vector<std::string> notes = notes_on_groups(catalog);
  notes.push_back(note_on_splits(catalog));
  std::erase(notes, "");
  return notes;
}

}  // namespace

SurveyedCut::SurveyedCut(const CutRequest& request)
    : recipe_(request.recipe, keys_besides_labels(request.keys)),
      images_(usable_place(request)),
      notes_(images_.notes()) {
  std::vector<KeyText> keys = request.keys;
  for (std::string& note : settle_labels(keys, request.recipe, images_))
    notes_.push_back(std::move(note));
  const std::vector<KeyText> open = open_keys_of(request, keys);
  recipe_ = AskedRecipe(request.recipe, std::move(keys));
  images_.enter_top_folder(labels_text(recipe_.provisional().labels));
  if (adds_to_dataset(request)) {
    is_new_ = false;
    follow_dataset(request);
  } else {
    if (!request.dataset.empty()) earlier_ = EarlierGroups(request.dataset);
    survey_new(request, open);
  }
}

void SurveyedCut::survey_new(const CutRequest& request, const std::vector<KeyText>& open) {
  // The surround of a round field would pass for the specimen, and the specimen be left out.
  const bool needs_field = recipe_.provisional().detail_rule().seeks_dark_foreground();
  const FolderSurvey survey = survey_folder(
      images(), recipe_,
      {.pixels = request.survey ? PixelScope() : kForAdvice,
       .labels = {.stated = open, .most_masks = request.survey ? SIZE_MAX : kMasksForAdvice},
       .offers_groups = request.groups.empty() && !images_.is_unpacked()});
  if (request.survey) survey.require_clear(options_text({}, request.keys));
  std::vector<KeyText> keys = open;
  for (const Proposal& proposal : survey.proposals) {
    const bool applies = request.survey || (needs_field && proposal.key == "field");
    if (applies) keys.emplace_back(proposal.key, proposal.value);
    std::string effect = "; a cut ignores this unless you add --survey or ";
    if (proposal.key == "labels" && is_mask_pattern(proposal.value))
      effect = "; a cut takes masks for further images unless you add --survey or ";
    notes_.push_back(proposal.evidence + (applies ? ", so the recipe has " : effect) +
                     proposal.option());
  }
  recipe_ = recipe_.with(keys);
  notes_.insert(notes_.end(), survey.notes.begin(), survey.notes.end());
  if (!survey.problem.empty()) notes_.push_back(survey.problem);
  for (const Proposal& reading : survey.readings)
    notes_.back() += "; if " + reading.evidence + ", give " + reading.option();
}

void SurveyedCut::group_sources(const CutRequest& request, CutResult& result) const {
  std::vector<std::string>& notes = result.notes;
  if (!request.survey) {
    if (std::string note = note_on_lost_groups(request); !note.empty())
      notes.push_back(std::move(note));
    return;
  }
  if (!is_new_) return;  // its images have followed the dataset's groups
  if (request.anonymous) {
    notes.emplace_back(
        "groups are searched only in a new dataset that is not anonymous; state them with --group "
        "or --groups");
    return;
  }
  const DatasetFolder folder(request.dataset);
  const SourceTable& sources = folder.catalog().sources();
  const SourceScan scan = scan_for_split(images(), folder.catalog().recipe(), nullptr, true);
  const Transcript repeated(Transcript::Mode::holds_back);  // the cut has read the same table
  const SourceGroups groups = survey_groups(
      folder, {request.groups, columns_of_sources(scan, sources),
               !states_all_specimens(scan, folder.catalog().recipe().labels), earlier_});
  if (sources.size() > kMostCompared)
    notes.push_back("only exact copies are recognised of " + count_of(sources.size(), "image") +
                    ", because they are too many; frag check compares them all");
  for (const Notice& doubt : doubts_about(groups.hidden))
    notes.push_back(result.notices.add(doubt));
  if (groups.united == groups.given) return;
  const Partition parts = partition_of(groups.united);
  const std::string found =
      "the survey has found " + count_of(count_parts(parts), "group") + ", " +
      (groups.inferred
           ? evidence_for(groups.hidden) + "; if each image is a specimen, give --group '(.*)'"
           : "because copies stay together");
  notes.push_back(found);
  if (std::ranges::any_of(scan.files,
                          [](const LabelledFile& file) { return file.split.has_value(); })) {
    const auto split_of = [&](std::uint32_t source) { return sources.split(source); };
    if (!refines(parts, partition_by(parts.size(), split_of)))
      notes.emplace_back(
          "the stated splits divide some of these groups, so a test will promise too much; frag "
          "split with --split 70/15/15 divides the dataset again");
    result.id = regroup(folder, groups.united, true);
    return;
  }
  try {
    result.id = regroup(folder, groups.united, false);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    throw Error(error.code(),
                error.what() + ("\n  " + found) +
                    "\n  the dataset is split by image until you cut it again with --force");
  }
  for (const std::string& note : notes_on_division(folder.catalog())) std::erase(notes, note);
  for (std::string& note : notes_on_division(DatasetFolder(request.dataset).catalog()))
    notes.push_back(std::move(note));
}

std::string SurveyedCut::note_on_lost_groups(const CutRequest& request) const {
  if (earlier_.empty()) return {};
  const DatasetFolder folder(request.dataset);
  const SourceTable& sources = folder.catalog().sources();
  const SourceScan scan = scan_for_split(images(), folder.catalog().recipe(), nullptr, true);
  for (const auto& [one, other] :
       earlier_.pairs_in(folder.catalog(), columns_of_sources(scan, sources))) {
    if (sources.split(one) == sources.split(other)) continue;
    return "the replaced dataset kept specimens together that are now in several splits, such as "
           "that of " +
           std::string(sources.name(one)) + " and " + std::string(sources.name(other)) +
           "; to find them again, cut with --force --survey";
  }
  return {};
}

// A dataset keeps what the survey of its first images has chosen.
void SurveyedCut::follow_dataset(const CutRequest& request) {
  std::set<std::string_view> surveyed{"field"};
  if (request.survey) surveyed.insert({"labels", "exclude", "links", "channels", "range"});
  const Recipe its = DatasetFolder(request.dataset).catalog().recipe();
  images_.enter_top_folder(labels_text(its.labels));
  const Json all = to_json(its);
  std::vector<KeyText> kept;
  for (const auto& [key, value] : all.items()) {
    if (surveyed.contains(key) && !recipe_.states(key))
      kept.emplace_back(key, value.is_string() ? value.get<std::string>() : value.dump());
  }
  recipe_ = recipe_.with(kept);
  for (const Proposal& proposal : survey_folder(images(), AskedRecipe::of_toml(to_toml(its)),
                                                {.labels = {.masks = MaskSearch::never}})
                                      .proposals) {
    if (proposal.key == "exclude") continue;  // see new_companions()
    notes_.push_back(
        proposal.evidence +
        ", but the dataset keeps its recipe; to act on that, cut all images again with --force " +
        proposal.option());
  }
}

}  // namespace frag
