// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/split/found_groups.h"

#include <algorithm>
#include <format>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/split/assign.h"
#include "libfrag/ingest/groups/group_table.h"
#include "libfrag/ingest/read/group_channels.h"
#include "libfrag/ingest/survey/proposal.h"
#include "libfrag/labels/image_table.h"

namespace frag {
namespace {

// Two sources of one part whose stated splits differ.
std::optional<SourcePair> pair_across(const Partition& parts, const StatedSplits& stated) {
  std::map<std::uint32_t, std::uint32_t> first_of;
  for (std::uint32_t i = 0; i < parts.size(); ++i) {
    if (!stated[i]) continue;
    const std::uint32_t first = first_of.emplace(parts[i], i).first->second;
    if (stated[first] != stated[i]) return SourcePair(first, i);
  }
  return std::nullopt;
}

std::string text_of(SourcePair pair, const SourceGroups& groups, const StatedSplits& stated) {
  return groups.names[pair.first] + " in " + in_quotes(*stated[pair.first]) + " and " +
         groups.names[pair.second] + " in " + in_quotes(*stated[pair.second]);
}

// Each part goes to the one of its splits that is learned last. Returns how many sources move.
std::size_t move_to_held_out(const Partition& parts, StatedSplits& stated) {
  const auto rank = [](const std::optional<std::string>& split) {
    return std::tuple(split == "test", split == "val", split.has_value());
  };
  StatedSplits of_part = stated;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (rank(stated[i]) > rank(of_part[parts[i]])) of_part[parts[i]] = stated[i];
  }
  std::size_t moved = 0;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (stated[i] && std::exchange(stated[i], of_part[parts[i]]) != of_part[parts[i]]) ++moved;
  }
  return moved;
}

// Another table may hold the user's corrections, so this one then gets a number. Returns its name.
std::string write_beside_others(const std::filesystem::path& wanted, const std::string& text) {
  std::filesystem::path file = wanted;
  for (int number = 2; exists(file) && read_file(file) != text; ++number)
    file.replace_filename(std::format("{}-{}.csv", wanted.stem().string(), number));
  write_file_atomic(file, text);
  return file;
}

Notice::Answer answer_by_image() {
  return {"each image is a specimen of its own", {{"group", "(.*)"}}};
}

Notice::Answer answer_by_new_split(const Recipe& recipe) {
  Notice::Answer answer{"divide all images anew, and keep each specimen whole",
                        {{"split", Recipe().split}}};
  if (recipe.labels.has_rows()) answer.settings.push_back({"columns", "split="});
  return answer;
}

}  // namespace

Partition reconcile_splits(const Tables& tables, bool asks, StatedSplits& stated,
                           SourceGroups& groups) {
  const Partition given = partition_of(groups.given), copies = partition_of(groups.with_copies),
                  found = partition_of(groups.united);
  if (pair_across(given, stated)) return given;  // assign_splits() refuses that
  // An evaluation cuts its images for a test alone, and leaves out what its model has seen.
  const bool is_for_test = tables.recipe.split == "test";
  if (const auto pair = pair_across(copies, stated)) {
    const std::string problem =
        "copies lie in several splits, for example " + text_of(*pair, groups, stated);
    const auto learned_classes = [&] {
      std::set<std::uint32_t> classes;
      for (std::size_t i = 0; i < stated.size(); ++i) {
        if (stated[i].value_or("train") == "train")
          classes.insert_range(classes_of(tables.sources[i]));
      }
      return classes;
    };
    const std::set<std::uint32_t> before = learned_classes();
    const std::size_t moved = move_to_held_out(copies, stated);
    if (!is_for_test && learned_classes() != before) {
      Notice question("specimens_in_two_splits",
                      problem + ", and of some class no other image is left to train on");
      if (asks) question.answers = {answer_by_new_split(tables.recipe)};
      throw Error(Errc::bad_input, question);
    }
    groups.warnings.push_back(Notice{"copies_in_two_splits",
                                     problem + "; so that a test is never learned, " +
                                         count_of(moved, "image") + " went to the held-out split",
                                     {},
                                     {{"moved", moved}}});
  }
  const auto pair = pair_across(found, stated);
  if (!pair) return found;
  Notice doubt("specimens_in_two_splits",
               "images of one specimen lie in several splits, for example " +
                   text_of(*pair, groups, stated) + ", so a test would promise too much");
  if (asks && !is_for_test) {
    doubt.statement += "; the specimens are " + groups.origin;
    doubt.answers = {answer_by_new_split(tables.recipe), answer_by_image()};
    throw Error(Errc::bad_input, doubt);
  }
  doubt.remedy.words = "the splits stay as you have stated them";
  groups.warnings.push_back(doubt);
  return united(copies, intersected(found, partition_of(stated)));
}

// Names cannot tell channels from wells or dishes, whose images must not be joined by their number.
void require_channels_together(const Tables& tables, const SourceGroups& groups) {
  if (groups.sought != Sought::overlaps || tables.recipe.labels.within_sources() ||
      tables.recipe.split == "test")
    return;
  std::optional<TornChannels> torn =
      find_torn_channels(groups.names, groups.united, tables.sources);
  if (!torn || torn->fields < 2) return;
  Notice question("channel_files", torn->statement);
  for (std::string& mark : torn->marks) mark = literal_expression(mark);
  if (!torn->marks.empty()) {
    question.answers.push_back({"join the files of each field into one image",
                                {{"channel-files", join(torn->marks, ",")}}});
  }
  if (!torn->expression.empty())
    question.answers.push_back({"each field is a specimen", {{"group", torn->expression}}});
  question.answers.push_back(answer_by_image());
  question.answers.push_back(answer_by_table());
  throw Error(Errc::bad_input, question);
}

void require_classes_in_splits(const Tables& tables, const SourceGroups& groups,
                               const std::filesystem::path& table) {
  struct Spread {
    std::set<std::string> splits, specimens, images;
  };
  std::map<std::uint32_t, Spread> spreads;  // by class
  for (std::size_t i = 0; i < tables.sources.size(); ++i) {
    const Source source = tables.sources[i];
    for (const std::uint32_t number : classes_of(source)) {
      spreads[number].splits.insert(source.split);
      spreads[number].specimens.insert(groups.united[i]);
      spreads[number].images.insert(groups.with_copies[i]);
    }
  }
  const std::vector<SplitShare> splits = parse_split(tables.recipe.split);
  for (const auto& [number, spread] : spreads) {
    if (number == kNoClass || spread.specimens.size() == spread.images.size()) continue;
    for (const SplitShare& split : splits) {
      if ((split.name != "train" && split.name != "test") || spread.splits.contains(split.name))
        continue;
      ask_about_groups(
          "the class " + in_quotes(tables.classes[number]) + " would be missing from " +
              split.name + ", because its " + count_of(spread.images.size(), "image") +
              " seem to show only " + count_of(spread.specimens.size(), "specimen"),
          groups,
          {{"the specimens in this table are right, or you have corrected them there",
            {{"groups",
              write_beside_others(table, table_of_groups(groups.names, groups.united))}}}});
    }
  }
}

void ask_about_groups(const std::string& problem, const SourceGroups& groups,
                      std::vector<Notice::Answer> answers) {
  Notice question("too_few_specimens", problem + "; the specimens are " + groups.origin);
  question.answers = std::move(answers);
  question.answers.push_back(answer_by_image());
  question.answers.push_back(
      {"make no test, and use all images for training", {{"split", "train"}}});
  question.answers.push_back(answer_by_table());
  throw Error(Errc::bad_input, question);
}

}  // namespace frag
