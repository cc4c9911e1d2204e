// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/folder_survey.h"

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/cut/channel_files.h"
#include "libfrag/ingest/survey/companions.h"
#include "libfrag/ingest/survey/folder_levels.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/labels/scan_notes.h"
#include "libfrag/labels/tables/folder_tables.h"

namespace frag {
namespace {

class FolderSurveyor {
 public:
  FolderSurveyor(const std::filesystem::path& images, const AskedRecipe& asked,
                 const SurveyScope& scope)
      : images_(images), asked_(asked), scope_(scope), recipe_(asked.provisional()) {}

  FolderSurvey run() {
    const LabelsFrom from = recipe_.labels.from;
    if (from == LabelsFrom::set) return {};
    // A table says itself which files are images.
    if (from != LabelsFrom::csv) read_layout();
    if (scope_.pixels) read_pixels(*scope_.pixels);
    return std::move(found_);
  }

  std::vector<std::string> list_unlabelled(std::vector<std::string>& notes) {
    std::vector<std::string> names = images_in(walk_with_links());
    notes.insert(notes.end(), found_.notes.begin(), found_.notes.end());
    for (const Proposal& kind : excluded_) notes.push_back(kind.evidence + "; they are left out");
    return names;
  }

 private:
  std::vector<std::string> images_in(const FolderWalk& walk) {
    std::vector<std::string> names = images_among(images_, walk.files, recipe_.exclude);
    // The channels of a field would pass for companions, and their folders for classes.
    if (!recipe_.channel_files.empty()) names = first_files_of_fields(names);
    if (!asked_.states("exclude"))
      excluded_ = remove_companions(
          images_, names, scope_.classes.empty() ? recipe_.labels.classes : scope_.classes,
          found_.notes);
    return names;
  }

  void read_layout() {
    const FolderWalk walk = walk_with_links();
    if (recipe_.labels.within_sources()) return;
    const std::vector<std::string> names = images_in(walk);
    if (!asked_.states("labels")) read_levels(names, pattern_of_split_tables(walk.files));
    if (asked_.states("exclude") || excluded_.empty()) return;
    Proposal& all = found_.proposals.emplace_back(excluded_.front());
    for (std::size_t i = 1; i < excluded_.size(); ++i) {
      all.value += "|" + excluded_[i].value;
      all.evidence += "; " + excluded_[i].evidence;
    }
  }

  FolderWalk walk_with_links() {
    FolderWalk walk = walk_folder(images_, recipe_.labels.mask, recipe_.links == FolderLinks::all);
    std::set<std::string> links;
    for (const Passed& entry : walk.passed) {
      if (entry.why == Passed::linked_folder) links.insert(printable(entry.name));
    }
    if (links.empty() || asked_.states("links")) return walk;
    found_.proposals.push_back(
        {"links", "all",
         "there are links to folders below the first level (" + some_of(links) + ")"});
    return walk_folder(images_, recipe_.labels.mask, true);
  }

  std::vector<std::string> first_files_of_fields(const std::vector<std::string>& names) const {
    std::vector<std::string> first;
    for (const ChannelField& field : find_channel_fields(names, recipe_.channel_files).fields) {
      if (field.problem.empty()) first.push_back(field.files.front());
    }
    return first;
  }

  void read_levels(const std::vector<std::string>& names, const std::string& tables) {
    FolderLevels levels = find_folder_levels(names, scope_.classes, !asked_.states("split"));
    excluded_.insert(excluded_.end(), levels.unlabelled.begin(), levels.unlabelled.end());
    if (!levels.doubt.empty()) found_.notes.push_back(levels.doubt);
    if (levels.readings.empty() && !levels.splits.empty() && !tables.empty())
      levels.readings.push_back(
          {"labels", tables, "the folders are splits, and tables in them give the classes"});
    if (levels.readings.empty()) {
      if (!levels.splits.empty())
        found_.problem = "the folders are splits (" + join(levels.splits, ", ") +
                         "), and there are no folders of classes; give --labels a table, or an "
                         "expression for the file names";
      return;
    }
    if (std::erase(levels.splits, "test") > 0) found_.learned_splits = join(levels.splits, ",");
    if (levels.readings.size() > 1) {
      found_.problem = "two levels of folders can be the classes";
      found_.readings = std::move(levels.readings);
    } else if (levels.readings.front().value != name_of(LabelsFrom::folder)) {
      found_.proposals.push_back(levels.readings.front());
    }
  }

  void note_unused_splits(const std::vector<LabelledFile>& files) {
    std::vector<std::string> names;
    for (const LabelledFile& file : files) {
      if (file.split) return;
      names.push_back(file.name);
    }
    const std::vector<std::string> splits = find_folder_levels(names).splits;
    if (splits.size() < 2) return;
    found_.notes.push_back("the folders look like splits (" + join(splits, ", ") +
                           "), but your labels state none, so their images are mixed; to keep them "
                           "apart, add a column split or a capture (?P<split>...)");
  }

  void read_pixels(const PixelScope& scope) {
    std::vector<LabelledFile> files;
    try {
      files = scan_for_recipe(images_, asked_.with(found_.keys()).provisional()).files;
    } catch (const Error& error) {  // the cut reports it
      if (error.code() == Errc::interrupted) throw;
    }
    if (asked_.states("labels") && !asked_.states("split")) note_unused_splits(files);
    if (!found_.learned_splits.empty())
      std::erase_if(files, [](const LabelledFile& file) { return file.split == "test"; });
    for (Proposal& proposal : survey_pixels(files, asked_, scope))
      found_.proposals.push_back(std::move(proposal));
  }

  const std::filesystem::path& images_;
  const AskedRecipe& asked_;
  const SurveyScope& scope_;
  const Recipe recipe_;
  std::vector<Proposal> excluded_;
  FolderSurvey found_;
};

}  // namespace

std::vector<KeyText> FolderSurvey::keys() const {
  std::vector<KeyText> texts;
  texts.reserve(proposals.size());
  for (const Proposal& proposal : proposals) texts.emplace_back(proposal.key, proposal.value);
  return texts;
}

void FolderSurvey::require_clear(const std::string& command) const {
  if (problem.empty()) return;
  std::string text = problem;
  for (const Proposal& reading : readings)
    text += "\n  if " + reading.evidence + ":\n    " + command + " " + reading.option();
  throw Error(Errc::bad_input, text);
}

FolderSurvey survey_folder(const std::filesystem::path& images, const AskedRecipe& asked,
                           const SurveyScope& scope) {
  return FolderSurveyor(images, asked, scope).run();
}

std::vector<std::string> unlabelled_images(const std::filesystem::path& images,
                                           const AskedRecipe& asked,
                                           std::vector<std::string>& notes) {
  return FolderSurveyor(images, asked, {}).list_unlabelled(notes);
}

std::string options_text(const std::filesystem::path& recipe, std::span<const KeyText> keys) {
  std::string text = recipe.empty() ? "" : " --recipe " + shell_word(recipe.string());
  for (auto [name, value] : keys) {
    std::ranges::replace(name, '_', '-');
    text += " --" + name + " " + shell_word(value);
  }
  return text;
}

}  // namespace frag
