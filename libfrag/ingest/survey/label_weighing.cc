// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/label_weighing.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/ingest/survey/folder_levels.h"
#include "libfrag/ingest/survey/glance.h"
#include "libfrag/ingest/survey/name_words.h"

namespace frag {
namespace {

constexpr std::size_t kMostCountedClasses = 5, kComparedClasses = 8;

using PairsByClass = std::map<std::string, std::vector<LabelledPair>>;

std::map<std::string, std::size_t> images_by_class(const FolderClasses& folders) {
  std::map<std::string, std::size_t> counts;
  for (const auto& [image, name] : folders.class_of) ++counts[name];
  return counts;
}

// As patient_1 and patient_2.
bool are_specimens(const FolderClasses& folders) {
  return folders.differ_by_counter && names_specimen(folders.class_of.begin()->second);
}

bool have_numbers(const PairsByClass& classes) {
  return classes.size() > kMostCountedClasses && std::ranges::all_of(classes, [](const auto& one) {
           return one.first.find_first_of("0123456789") != std::string::npos;
         });
}

// A collection of data sets has a folder for each, with its own images/ and masks/. Unlike classes,
// they differ in their formats, or have their own splits.
bool are_separate_sets(const std::filesystem::path& folder, const PairsByClass& classes) {
  std::set<std::string> formats;
  std::set<std::pair<std::int64_t, std::int64_t>> sizes;
  bool are_uniform = true;
  std::size_t compared = 0;
  for (const auto& [name, pairs] : classes) {
    const LabelledPair& first = pairs.front();
    const std::size_t at = ("/" + first.image).find("/" + name + "/");
    if (at == std::string::npos || ++compared > kComparedClasses) break;
    const std::size_t end = at + name.size() + 1;
    if (first.label.compare(0, end, first.image, 0, end) != 0 ||
        folder_of_name(first.label) == folder_of_name(first.image))
      return false;
    if (std::ranges::any_of(split_text(first.image.substr(end), '/'), [](const std::string& part) {
          return split_of_folder(part).has_value();
        }))
      return true;
    formats.insert(lower_extension(first.image));
    const Glance one = glance_at(folder / first.image),
                 last = glance_at(folder / pairs.back().image);
    are_uniform = are_uniform && one.width == last.width && one.height == last.height;
    sizes.emplace(one.width, one.height);
  }
  return formats.size() > 1 || (are_uniform && sizes.size() > 1);
}

bool lies_beside(const LabelledPair& pair) {
  return folder_of_name(pair.label) == folder_of_name(pair.image);
}

// Classes have one layout, but one without masks may do without its images/.
bool is_laid_out_alike(const std::pair<const std::string, std::vector<std::string>>& labelled,
                       const std::pair<const std::string, std::vector<std::string>>& other) {
  const auto below = [](const auto& one) {
    const std::string folder = "/" + folder_of_name(one.second.front());
    const std::size_t at = folder.find("/" + one.first + "/");
    return at == std::string::npos ? "" : folder.substr(at + one.first.size() + 2);
  };
  return below(labelled) == below(other) ||
         (below(other).empty() &&
          lower_extension(labelled.second.front()) == lower_extension(other.second.front()));
}

// Folders whose files are all named like the labelled images hold what was made from those.
bool are_made_from(const LabelSource& source, const FolderClasses& folders) {
  const auto own_name = [](const std::string& name) { return name.substr(name.rfind('/') + 1); };
  std::set<std::string> names;
  for (const LabelledPair& pair : source.pairs) names.insert(own_name(pair.image));
  return std::ranges::all_of(folders.class_of,
                             [&](const auto& one) { return names.contains(own_name(one.first)); });
}

// Only one of the folders has masks or outlines.
Likelier weigh_one_class(const std::filesystem::path& folder, const std::string& name,
                         const LabelledPair& pair, const FolderClasses& folders) {
  std::map<std::string, std::vector<std::string>> images;
  for (const auto& [image, own] : folders.class_of) images[own].push_back(image);
  const auto is_called_class = [&](const auto& one) {
    return one.first != name && !names_container(one.first) && !names_figures(one.first) &&
           !split_of_folder(one.first);
  };
  if (names_container(name) || std::ranges::none_of(images, is_called_class))
    return Likelier::source;
  if (lies_beside(pair) && folder_of_name(pair.image).ends_with(name + "/"))
    return Likelier::folders;
  const bool has_neighbour = std::ranges::any_of(images, [&](const auto& one) {
    return is_called_class(one) && is_laid_out_alike(*images.find(name), one) &&
           have_one_format(folder, images.at(name), one.second);
  });
  return has_neighbour ? Likelier::either : Likelier::source;
}

// Each folder has one class of the table, and no two have the same.
bool table_agrees(const PairsByClass& classes) {
  std::set<std::string> usual;
  std::size_t all = 0, agreeing = 0;
  for (const auto& [name, pairs] : classes) {
    std::map<std::string, std::size_t> counts;
    for (const LabelledPair& pair : pairs) ++counts[pair.label];
    const auto most = std::ranges::max_element(counts, {}, [](auto& one) { return one.second; });
    usual.insert(most->first);
    all += pairs.size();
    agreeing += most->second;
  }
  return usual.size() == classes.size() && 10 * agreeing >= 9 * all;
}

}  // namespace

bool has_only_figures_besides(const FolderClasses& folders) {
  const auto counts = images_by_class(folders);
  const auto is_of_figures = [&](const auto& one) {
    return names_figures(one.first) && 5 * one.second < folders.class_of.size();
  };
  return counts.size() > 1 &&
         std::ranges::count_if(counts, is_of_figures) == std::ssize(counts) - 1;
}

bool are_named_as_splits(const FolderClasses& folders) {
  constexpr std::size_t kMostSplits = 5;
  static const RE2 kTrain("(?i)(^|[^a-z])train"), kOther("(?i)(^|[^a-z])(test|val)");
  const auto counts = images_by_class(folders);
  const auto some_name_has = [&](const RE2& word) {
    return std::ranges::any_of(counts,
                               [&](auto& one) { return RE2::PartialMatch(one.first, word); });
  };
  return counts.size() <= kMostSplits && some_name_has(kTrain) && some_name_has(kOther);
}

bool may_be_classes(const FolderClasses& folders) {
  const auto counts = images_by_class(folders);
  if (counts.size() < 2) return false;
  const std::string& largest =
      std::ranges::max_element(counts, {}, [](auto& one) { return one.second; })->first;
  return !names_container(largest) && !names_figures(largest) &&
         !has_only_figures_besides(folders) && !are_named_as_splits(folders) &&
         folders.class_of.size() >= (counts.size() <= 3 ? counts.size() + 1 : 2 * counts.size());
}

Likelier weigh_source(const std::filesystem::path& folder, const LabelSource& source,
                      const FolderClasses& folders) {
  if (!may_be_classes(folders)) return Likelier::source;
  PairsByClass classes;
  for (const LabelledPair& pair : source.pairs) {
    if (const auto found = folders.class_of.find(pair.image); found != folders.class_of.end())
      classes[found->second].push_back(pair);
  }
  const bool is_minor = 4 * source.pairs.size() < folders.class_of.size();
  if (classes.empty() && source.is_sure && are_made_from(source, folders)) return Likelier::source;
  if (classes.empty()) return is_minor || !source.is_sure ? Likelier::folders : Likelier::either;
  if (source.kind == LabelSource::table) {
    if (is_minor || table_agrees(classes)) return Likelier::folders;
    if (are_specimens(folders)) return source.names_classes ? Likelier::source : Likelier::either;
    return source.names_classes ? Likelier::either : Likelier::folders;
  }
  if (are_specimens(folders)) return Likelier::source;
  const auto is_called_labels = [](const auto& one) { return names_mask_clearly(one.first); };
  if (std::ranges::any_of(classes, is_called_labels)) return Likelier::either;
  if (classes.size() == 1) {
    if (!source.is_sure) return is_minor ? Likelier::folders : Likelier::either;
    return weigh_one_class(folder, classes.begin()->first, source.pairs.front(), folders);
  }
  // Classes may be counted too, as day1 and day2. Then they are few, or masks lie among them.
  const bool may_be_specimens =
      classes.begin()->first.size() > 1 &&
      (folders.differ_by_counter
           ? !lies_beside(source.pairs.front()) || classes.size() > 2 * kMostCountedClasses
           : have_numbers(classes));
  return may_be_specimens || are_separate_sets(folder, classes) ? Likelier::either
                                                                : Likelier::folders;
}

}  // namespace frag
