// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/withdraw/named_sources.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/groups/name_parts.h"
#include "libfrag/ingest/groups/specimen_rule.h"
#include "libfrag/ingest/read/early_split.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/labels/scan_notes.h"

namespace frag {

namespace {

bool bears(const PlacedFile& file, const std::string& word) {
  const std::string path = normal_form(file.name);
  return std::ranges::count(stretches_in(path), word) > 0;
}

// Whether the file has another word like this one, which may be another patient's. A found group
// can hold several.
bool bears_sibling(const PlacedFile& file, const std::string& word) {
  const std::string path = normal_form(file.name);
  return std::ranges::any_of(stretches_in(path), [&](std::string_view other) {
    return without_numbers(other) == without_numbers(word) ||
           (other.size() == word.size() && form_of(other) == form_of(word));
  });
}

// The rule may spell a specimen otherwise than its user: "12" for "O12". Several files must have
// the word, and all must be of one group.
std::optional<std::string> group_that_bears(const std::string& word,
                                            const std::vector<PlacedFile>& files) {
  std::optional<std::string> group;
  std::set<std::string> bearers;
  for (const PlacedFile& file : files) {
    if (!bears(file, word)) continue;
    if (group && group != file.group) return std::nullopt;
    group = file.group;
    bearers.insert(file.name);
  }
  return bearers.size() > 1 ? group : std::nullopt;
}

}  // namespace

NamedForWithdrawal::NamedForWithdrawal(const WithdrawOptions& options, const Recipe& recipe,
                                       const std::vector<ExaminedSource>& sources)
    : options_(options) {
  for (const std::string& group : options.groups) groups_[normal_form(group)] = false;
  for (const std::string& image : options.images) images_[normal_form(image)] = false;
  if (!options.groups.empty() && recipe.group.empty()) find_specimens(recipe, sources);
  if (options.folder.empty()) return;
  const GroupRule rule(recipe.group);
  SourceScan scan = scan_for_split(options.folder, recipe, nullptr);
  if (const auto bad = std::ranges::find(scan.left_out, LeftOutFor::bad_row, &LeftOut::reason);
      bad != scan.left_out.end())
    throw Error(Errc::bad_input,
                bad->why.text() + "; a withdrawal needs every row, to know whose image it is");
  for (LabelledFile& file : scan.files) {
    if (!file.group) file.group = rule.is_given() ? rule.group_of(file.name) : file.name;
    stated_[file.name].push_back(std::move(file));
  }
  for (const LeftOut& file : scan.left_out) {
    if (!file.group.empty()) missing_[file.name] = file.group;
  }
}

// A survey names a group after its first image, but users know the folder or word that it found.
void NamedForWithdrawal::find_specimens(const Recipe& recipe,
                                        const std::vector<ExaminedSource>& sources) {
  std::vector<PlacedFile> files;
  std::set<std::string> groups;
  for (const ExaminedSource& source : sources) {
    files.push_back({file_of_source(source.row.name), source.class_name, source.row.group});
    groups.insert(normal_form(source.row.group));
  }
  NamedColumns columns;
  if (!options_.folder.empty() && recipe.labels.has_rows())
    columns = columns_of_files(scan_for_split(options_.folder, recipe, nullptr, true), files);
  const std::vector<Specimen> specimens = specimens_by_names(files, columns);
  std::map<std::string, std::size_t> first_of;
  for (std::size_t i = 0; i < files.size(); ++i) {
    std::string name = normal_form(specimens[i].name);
    if (std::string last = name.substr(name.rfind('/') + 1); groups_.contains(last))
      name = std::move(last);
    if (name.empty() || groups.contains(name)) continue;
    specimens_[files[i].name] = name;
    const std::size_t first = first_of.emplace(name, i).first->second;
    if (!groups_.contains(name) || specimens[first] == specimens[i]) continue;
    throw Error(Errc::usage,
                in_quotes(name) + " stands for a specimen in each class, as " + files[first].name +
                    " and " + files[i].name +
                    " show; give the folder of one with --image, or its group, such as --group " +
                    shell_word(*files[i].group));
  }
  // Copies and overlapping images belong to the specimen of their group, whatever they are called.
  std::map<std::string, std::set<std::string>> of_group;
  for (const ExaminedSource& source : sources) {
    const auto own = specimens_.find(file_of_source(source.row.name));
    if (own != specimens_.end()) of_group[source.row.group].insert(own->second);
  }
  for (const ExaminedSource& source : sources) {
    const std::set<std::string>& names = of_group[source.row.group];
    if (names.size() == 1) specimens_.emplace(file_of_source(source.row.name), *names.begin());
  }
  for (const auto& [name, is_found] : groups_) {
    if (groups.contains(name) || first_of.contains(name)) continue;
    const std::optional<std::string> group = group_that_bears(name, files);
    for (const PlacedFile& file : files) {
      if (group && file.group == group &&
          (bears(file, name) || (of_group[*group].size() <= 1 && !bears_sibling(file, name))))
        specimens_[file.name] = name;
    }
  }
}

// nullopt if the folder no longer lists the source.
std::optional<std::string> NamedForWithdrawal::stated_group(const Source& row) const {
  const std::string name = file_of_source(row.name);
  if (missing_.contains(name)) return missing_.at(name);
  const auto file = stated_.find(name);
  if (file == stated_.end()) return std::nullopt;
  for (const LabelledFile& entry : file->second) {
    if (entry.box == row.box && entry.page.value_or(row.page) == row.page) return entry.group;
  }
  return std::nullopt;
}

bool NamedForWithdrawal::has(const Source& row) {
  const auto finds = [this](std::map<std::string, bool>& names, const std::string& name) {
    const auto found = names.find(normal_form(name));
    if (found == names.end()) others_.insert(name);
    return found != names.end() && (found->second = true);
  };
  const std::string file = file_of_source(row.name);
  const std::optional<std::string> stated = stated_group(row);
  if (stated && has_group(*stated)) joined_.insert(row.group);
  std::vector<std::string> groups{stated.value_or(row.group)};
  if (const auto specimen = specimens_.find(file); specimen != specimens_.end())
    groups.push_back(specimen->second);
  bool is_named = finds(images_, row.name);
  if (groups.size() > 1 && has_group(groups.back())) touched_.insert(row.group);
  for (const std::string& group : groups) is_named = finds(groups_, group) || is_named;
  for (auto& [place, is_found] : images_) {
    if (is_at_or_below(normal_form(file), place)) is_named = is_found = true;
  }
  others_.insert(file);
  if (is_named) return true;
  other_groups_.insert(groups.begin(), groups.end());
  staying_.emplace(row.group, row.name);
  if (!stated) unlisted_[row.group].insert(row.name);
  return false;
}

bool NamedForWithdrawal::has_group(const std::string& name) const {
  return groups_.contains(normal_form(name));
}

std::string NamedForWithdrawal::similar_to(const std::string& name) const {
  const std::string wanted = "/" + without_case(name);
  for (const std::string& other : others_) {
    const std::string its = "/" + without_case(other);
    if (other != name &&
        (its.ends_with(wanted) || wanted.ends_with(its) || bare_name(other) == bare_name(name)))
      return other;
  }
  return {};
}

std::vector<std::string> NamedForWithdrawal::notes(std::vector<std::string> notes) const {
  std::map<std::string, std::string> asked;
  for (const std::string& group : options_.groups) asked.emplace(bare_name(group), group);
  for (const std::string& other : other_groups_) {
    const auto near = asked.find(bare_name(other));
    if (near == asked.end()) continue;
    notes.push_back("the group " + in_quotes(other) + " stays, although it is spelled nearly as " +
                    in_quotes(near->second) + "; if it is the same, withdraw it too with --group " +
                    shell_word(other));
  }
  for (const std::string& group : touched_) {
    const auto left = staying_.find(group);
    if (left == staying_.end()) continue;
    notes.push_back(
        "images of the same group stay, because nothing names their specimen so, for example " +
        left->second + "; if they are of it, withdraw them too with --image");
  }
  for (const auto& [group, names] : unlisted_) {
    if (!joined_.contains(group)) continue;
    notes.push_back("images of the same group stay, because " + options_.folder.string() +
                    " no longer tells whose they are: " + some_of(names) +
                    "; if they are of that patient, withdraw them too with --image");
  }
  return notes;
}

void NamedForWithdrawal::require_found() const {
  for (const auto& [names, kind] : {std::pair(&groups_, "group "), {&images_, "image "}}) {
    for (const auto& [name, is_found] : *names) {
      if (is_found) continue;
      std::string text = options_.dataset.string() + " and its earlier versions have no " + kind +
                         in_quotes(name) + "; nothing was withdrawn now; ";
      if (const std::string similar = similar_to(name); !similar.empty()) {
        text += "did you mean " + in_quotes(similar) + "?";
      } else if (names == &groups_ && options_.folder.empty()) {
        text +=
            "it may have been joined to another group, so give the folder of images with --images";
      } else {
        text += "unless it was withdrawn before, check the name in its sources.jsonl";
        if (names == &groups_)
          text += "; names of --groups are not stored, so give its files with --image";
      }
      throw Error(Errc::not_found, text + ". To repeat earlier withdrawals, give no name");
    }
  }
}

}  // namespace frag
