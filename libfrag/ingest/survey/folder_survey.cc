// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/folder_survey.h"

#include <re2/re2.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/ingest/read/channel_files.h"
#include "libfrag/ingest/survey/companions.h"
#include "libfrag/ingest/survey/exclusion.h"
#include "libfrag/ingest/survey/folder_levels.h"
#include "libfrag/ingest/survey/given_labels.h"
#include "libfrag/ingest/survey/label_survey.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/ingest/survey/strays.h"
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
    if (scope_.labels.states("table")) {
      if (!scope_.labels.states("values")) take(survey_masks_of_table(images_, scope_.labels));
    } else if (!recipe_.labels.has_rows() || scope_.labels.states("labels")) {
      read_layout();
    } else if (scope_.unused && recipe_.labels.table.empty()) {
      complete_stated_table();
    }
    std::erase_if(found_.readings, [](const Proposal& one) { return one.value.empty(); });
    if (scope_.labels.masks == MaskSearch::always && !found_.has_other_labels &&
        !scope_.labels.states("labels") && !recipe_.labels.within_sources()) {
      found_.problem = "found no masks or outlines in " + images_.string();
      found_.readings.clear();
      found_.lacks_masks = true;
    }
    if (!found_.problem.empty() && found_.readings.empty() && !scope_.labels.states("labels"))
      name_files();
    if (scope_.pixels || scope_.unused) read_sources();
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
    files_ = walk.files;
    if (asked_.states("labels") && !scope_.labels.states("labels")) {
      if (!recipe_.labels.within_sources()) images_in(walk);
      return propose_exclusion();
    }
    const std::vector<std::string> all = images_among(images_, walk.files, recipe_.exclude);
    LabelSurvey signs(images_, walk.files, all, asked_, scope_.labels);
    if (scope_.labels.states("labels")) return take(signs.complete_stated());
    const FolderSurvey before = found_;
    std::vector<std::string> names = images_in(walk);
    // Known classes tell their own level.
    const bool is_settled =
        scope_.labels.only_folders ||
        (!scope_.classes.empty() && !find_folder_levels(names, scope_.classes).readings.empty());
    if (!is_settled) set_aside(names, signs.search());
    const FolderClasses folders =
        read_levels(all, std::move(names), pattern_of_split_tables(walk.files));
    FolderSurvey other = is_settled ? FolderSurvey() : signs.weigh(folders);
    if (other.proposals.empty() && other.problem.empty()) {
      found_.notes.insert(found_.notes.end(), other.notes.begin(), other.notes.end());
      return propose_exclusion();
    }
    found_ = before;
    found_.has_other_labels = true;
    found_.leaves_folders = !folders.readings.empty();
    take(std::move(other));
  }

  void take(FolderSurvey other) {
    std::ranges::move(other.proposals, std::back_inserter(found_.proposals));
    std::ranges::move(other.notes, std::back_inserter(found_.notes));
    found_.problem = std::move(other.problem);
    found_.readings = std::move(other.readings);
  }

  void complete_stated_table() {
    files_ = walk_folder(images_, {}, recipe_.links == FolderLinks::all).files;
    if (recipe_.labels.columns.contains("path") || names_several_tables(recipe_.labels.file))
      return;
    if (auto spelled = spelled_paths(images_, images_among(images_, files_, recipe_.exclude),
                                     recipe_.labels.file))
      found_.proposals.push_back(std::move(*spelled));
  }

  // One file of each kind. Masks that have the same name in each folder also give an answer.
  void name_files() {
    constexpr std::size_t kShownFiles = 6;
    static const RE2 kNumber(R"(\d+)");
    const std::vector<std::string> all = images_among(images_, files_, recipe_.exclude);
    std::map<std::string, std::string> kinds;
    std::map<std::string, std::size_t> counts;
    for (const std::string& name : all) {
      std::string kind = name;
      RE2::GlobalReplace(&kind, kNumber, "0");
      kinds.emplace(kind, name);
      ++counts[name.substr(name.rfind('/') + 1)];
    }
    std::vector<std::string> shown, patterns;
    for (const auto& [kind, name] : kinds) shown.push_back(name);
    if (shown.empty()) return;
    found_.problem += "\n  it saw " + count_of(all.size(), "image") + ", such as " +
                      join(evenly_chosen(shown, kShownFiles), ", ");
    for (const auto& [name, count] : counts) {
      if (count > 1 && names_mask_clearly(name)) patterns.push_back("{dir}/" + name);
    }
    LabelScope named = scope_.labels;
    named.stated.emplace_back("labels", join(patterns, "|"));
    if (named.masks != MaskSearch::never && !patterns.empty() &&
        pattern_problem(named.value_of("labels")).empty())
      found_.readings = LabelSurvey(images_, files_, all, asked_, named).readings_of_stated();
    if (found_.lacks_masks && found_.readings.empty())
      found_.problem +=
          "\n  name them with <labels>, as in 'masks/{stem}.png' or '{dir}/{stem}.geojson'; images "
          "that have none are mapped by a prediction"_spelled;
  }

  void propose_exclusion() {
    if (!asked_.states("exclude") && !excluded_.empty())
      found_.proposals.push_back(joined_exclusion(excluded_));
  }

  // Takes masks and figures out of `names`.
  void set_aside(std::vector<std::string>& names, const std::vector<std::string>& masks) {
    if (asked_.states("exclude") || !recipe_.channel_files.empty()) return;
    const auto keep = [&](std::vector<std::string> kept, const char* why) {
      if (auto exclusion = exclusion_beyond(names, kept, why))
        excluded_.push_back(std::move(*exclusion));
      names = std::move(kept);
      std::erase_if(found_.notes, [&](const std::string& doubt) {
        return std::ranges::any_of(
            masks, [&](const std::string& mask) { return is_doubt_about(doubt, mask); });
      });
    };
    std::vector<std::string> others;
    std::ranges::set_difference(names, masks, std::back_inserter(others));
    keep(std::move(others), "there are masks");
    if (recipe_.labels.classes.empty())
      keep(without_strays(images_, names), "there are images outside the folders of classes");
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

  FolderClasses read_levels(const std::vector<std::string>& all, std::vector<std::string> names,
                            const std::string& tables) {
    FolderLevels levels = find_folder_levels(names, scope_.classes, !asked_.states("split"));
    FolderClasses folders{std::move(names), levels.readings, {}, levels.differ_by_counter};
    const auto of_masks = std::ranges::find_if(excluded_, [](const Proposal& kind) {
      return kind.evidence.starts_with("there are masks");
    });
    if (of_masks != excluded_.end()) folders.unpaired_masks = of_masks->evidence;
    excluded_.insert(excluded_.end(), levels.unlabelled.begin(), levels.unlabelled.end());
    if (!levels.doubt.empty()) found_.notes.push_back(levels.doubt);
    if (levels.readings.empty() && !levels.splits.empty() && !tables.empty())
      levels.readings.push_back(
          {"labels", tables, "the folders are splits, and tables in them give the classes"});
    if (levels.readings.empty()) {
      if (!levels.splits.empty())
        found_.problem = "the folders are splits (" + join(levels.splits, ", ") +
                         "), and there are no folders of classes; give <labels> a table, or an "
                         "expression for the file names"_spelled;
      return folders;
    }
    complete_readings(all, folders);
    if (levels.readings.size() > 1) {
      found_.problem = "two levels of folders can be the classes";
      found_.readings = folders.readings;
    } else if (levels.readings.front().value != name_of(LabelsFrom::folder)) {
      found_.proposals.push_back(levels.readings.front());
    }
    return folders;
  }

  // A command that states the labels gets no other proposal for the layout than its companions.
  void complete_readings(const std::vector<std::string>& all, FolderClasses& folders) const {
    if (folders.readings.empty()) return;
    const PathRule rule(expression_of_reading(folders.readings.front()));
    for (const std::string& name : folders.images) {
      if (const auto parts = rule.match(name))
        folders.class_of.emplace_hint(folders.class_of.end(), name, parts->class_name);
    }
    for (Proposal& reading : folders.readings) {
      if (recipe_.channel_files.empty()) exclude_unmatched(all, folders.images, reading);
    }
  }

  // Returns the sources by its proposals; none if the scan fails, which the cut reports.
  std::vector<LabelledFile> check_unused(FolderSurvey& survey,
                                         std::optional<UnusedScope> scope) const {
    std::vector<LabelledFile> files;
    try {
      const Recipe recipe = asked_.with(scope_.labels.stated).with(survey.keys()).provisional();
      files = scan_for_recipe(images_, recipe).files;
      if (scope && survey.problem.empty() && recipe.labels.table.empty())
        ask_about_unused({images_, files_, asked_, scope_.labels, recipe, files}, *scope, survey);
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
    }
    return files;
  }

  // Once an answer has stated the labels, no second question could offer those that do not leak.
  void add_safer_readings(UnusedScope scope) {
    scope.takes_table = false;
    for (const Proposal& reading : std::vector(found_.readings)) {
      if (reading.key != "labels" || !expression_of_reading(reading).contains("(?P<class>"))
        continue;
      FolderSurvey trial;
      trial.proposals.push_back({reading.key, reading.value, ""});
      for (const auto& [key, value] : reading.more) trial.proposals.push_back({key, value, ""});
      check_unused(trial, scope);
      for (Proposal& safer : trial.readings) {
        const auto is_known = [&](const Proposal& one) {
          return one.value == safer.value &&
                 (!is_table_name(one.value) || one.evidence.starts_with(safer.evidence));
        };
        if (safer.key == "labels" && std::ranges::none_of(found_.readings, is_known))
          found_.readings.insert(found_.readings.begin(), std::move(safer));
      }
    }
  }

  void read_sources() {
    if (scope_.unused) add_safer_readings(*scope_.unused);
    std::vector<LabelledFile> files = check_unused(found_, scope_.unused);
    if (!scope_.pixels) return;
    const auto is_of_test = [](const LabelledFile& file) { return file.split == "test"; };
    if (!std::ranges::all_of(files, is_of_test)) std::erase_if(files, is_of_test);
    for (Proposal& proposal : survey_pixels(files, asked_, *scope_.pixels))
      found_.proposals.push_back(std::move(proposal));
  }

  const std::filesystem::path& images_;
  const AskedRecipe& asked_;
  const SurveyScope& scope_;
  const Recipe recipe_;
  std::vector<std::string> files_;  // once the layout is read
  std::vector<Proposal> excluded_;
  FolderSurvey found_;
};

}  // namespace

std::vector<KeyText> take_open_keys(const std::filesystem::path& recipe, std::vector<KeyText>& keys,
                                    MaskSearch masks) {
  const std::string labels = LabelScope{.stated = keys}.value_of("labels");
  const auto are_outlines = [&] {
    return with_keys({}, std::vector<KeyText>{{"labels", labels}}).labels.from ==
           LabelsFrom::geojson;
  };
  const bool are_open =
      LabelScope{.stated = keys}.states("table") ? labels == "mask" || is_mask_pattern(labels)
      : labels.empty()                           ? !AskedRecipe(recipe, {}).states("labels")
                       : is_mask_pattern(labels) || (masks == MaskSearch::always && are_outlines());
  if (!are_open) return {};
  const auto is_open = [](const KeyText& key) {
    return key.first != "expression" &&
           (key.first == "labels" || std::ranges::contains(kLabelOptions, key.first));
  };
  std::vector<KeyText> taken;
  std::ranges::copy_if(keys, std::back_inserter(taken), is_open);
  std::erase_if(keys, is_open);
  return taken;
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
  for (const auto& [key, value] : keys) text += " " + option_of(key) + " " + shell_word(value);
  return text;
}

}  // namespace frag
