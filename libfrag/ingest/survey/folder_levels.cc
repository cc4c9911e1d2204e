// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/folder_levels.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/labels/scan_notes.h"

namespace frag {
namespace {

constexpr const char* kSplitAsWord =
    "(?:[^/]*[-_. ])?(?P<split>(?i:train(?:ing)?|val(?:id(?:ation)?)?|test(?:ing)?))(?:[-_. "
    "0-9][^/]*)?";

using FolderPath = std::vector<std::string>;
using FolderNames = std::set<std::string>;
using ImageCounts = std::map<FolderPath, std::size_t>;

// The folders at one depth.
struct FolderLevel {
  FolderNames names;
  bool branches = false;  // some folder above has several

  bool all_match(const RE2& expression) const {
    return std::ranges::all_of(
        names, [&](const std::string& name) { return RE2::FullMatch(name, expression); });
  }
  // As classes are numbered, unlike patients.
  bool are_small_numbers() const {
    static const RE2 kNumber(R"(\d{1,3})");
    return all_match(kNumber);
  }
  bool are_called_classes() const {
    static const RE2 kClass("(?i)(class|label|category|grade|stage|score).*");
    return all_match(kClass);
  }
  // Whether they differ only by a counter: day1 and day2, 40X and 100X, labA and labB.
  bool differ_by_counter() const {
    static const RE2 kCounter(R"(\d+[A-Za-z]?|[-_ ][a-z]$|(\p{Ll}[-_ ]?)[A-Z]$)");
    FolderNames rests;
    for (std::string name : names) {
      RE2::GlobalReplace(&name, kCounter, "\\1#");
      rests.insert(without_case(name));
    }
    return 2 * rests.size() <= names.size() && !are_called_classes();
  }
  // One name is no evidence: a class may be called "train", or "test group".
  bool are_splits() const {
    FolderNames splits;
    std::size_t others = 0;
    for (const std::string& name : names) {
      if (const auto split = split_of_folder(name)) {
        splits.insert(*split);
      } else {
        ++others;
      }
    }
    return splits.size() > 1 &&
           (others == 0 || (splits.contains("train") && others <= splits.size()));
  }
};

// The levels that three quarters of the images have.
std::vector<FolderLevel> levels_among(const ImageCounts& folders) {
  std::vector<FolderLevel> levels;
  for (std::size_t depth = 0;; ++depth) {
    FolderLevel level;
    std::size_t all = 0, deep = 0;
    const FolderPath* last = nullptr;
    for (const auto& [path, images] : folders) {
      all += images;
      if (path.size() <= depth) continue;
      deep += images;
      level.names.insert(path[depth]);
      if (last != nullptr &&
          std::cmp_equal(std::ranges::mismatch(path, *last).in1 - path.begin(), depth))
        level.branches = true;
      last = &path;
    }
    if (deep == 0 || 4 * deep < 3 * all) return levels;
    levels.push_back(std::move(level));
  }
}

class LevelReader {
 public:
  LevelReader(const std::vector<std::string>& names, bool takes_splits)
      : takes_splits_(takes_splits) {
    for (const std::string& name : names) {
      if (const std::size_t slash = name.rfind('/'); slash != std::string::npos)
        ++folders_[split_text(normal_form(name.substr(0, slash)), '/')];
    }
    levels_ = levels_among(folders_);
    const auto splits = std::ranges::find_if(levels_, &FolderLevel::are_splits);
    if (splits != levels_.end()) take_splits(static_cast<std::size_t>(splits - levels_.begin()));
  }

  FolderLevels run(const std::vector<std::string>& classes) {
    const std::optional<std::size_t> depth = depth_of_classes(classes);
    if (split_ && depth && *depth > *split_) drop_unlabelled(*depth);
    FolderNames splits;
    for (const std::string& name : split_folders_) splits.insert(split_of_folder(name).value());
    if (takes_splits_) found_.splits.assign(splits.begin(), splits.end());
    if (depth) found_.readings.push_back(reading_at(*depth));
    if (depth) found_.differ_by_counter = levels_[*depth].differ_by_counter();
    if (depth && classes.empty()) seek_rival(*depth);
    return std::move(found_);
  }

 private:
  // The other levels are then those of the training images, because tests often have no classes.
  void take_splits(std::size_t depth) {
    split_ = depth;
    for (const std::string& name : levels_[depth].names) {
      if (split_of_folder(name)) split_folders_.insert(name);
    }
    ImageCounts trained = folders_;
    std::erase_if(trained, [depth](const auto& folder) {
      return folder.first.size() <= depth || split_of_folder(folder.first[depth]) != "train";
    });
    if (!trained.empty()) levels_ = levels_among(trained);
  }

  bool divides(std::size_t depth) const {
    return depth != split_ && levels_[depth].branches && !levels_[depth].are_splits();
  }

  std::optional<std::size_t> depth_of_classes(const std::vector<std::string>& classes) const {
    for (std::size_t depth = 0; depth < levels_.size(); ++depth) {
      const auto is_here = [&](const std::string& name) {
        return levels_[depth].names.contains(normal_form(name));
      };
      if (classes.empty() ? divides(depth) : std::ranges::any_of(classes, is_here)) return depth;
    }
    return std::nullopt;
  }

  // As test/1.png or test/unknown/1.png: folders next to train that have nothing like its classes.
  void drop_unlabelled(std::size_t depth) {
    const std::size_t split = split_.value();
    std::map<FolderPath, FolderNames> below;
    FolderNames known;
    for (std::size_t i = depth; i < levels_.size(); ++i)
      known.insert(levels_[i].names.begin(), levels_[i].names.end());
    for (const auto& [path, images] : folders_) {
      if (path.size() <= split) continue;
      FolderNames& names =
          below[{path.begin(), path.begin() + static_cast<std::ptrdiff_t>(split + 1)}];
      for (std::size_t i = depth; i < path.size(); ++i) names.insert(path[i]);
    }
    for (const auto& [path, names] : below) {
      if (names.size() > 1 || (names.size() == 1 && known.contains(*names.begin()))) continue;
      const std::string folder = join(path, "/") + "/";
      found_.unlabelled.push_back({"exclude", "^" + literal_expression(folder),
                                   "the images in " + folder + " are in no class folders"});
      split_folders_.erase(path.back());
    }
  }

  // Whether the same names return under several of the upper folders, so that neither level is a
  // part of the other.
  bool are_crossed(std::size_t upper, std::size_t lower) const {
    std::set<std::pair<std::string, std::string>> pairs;
    FolderNames names;
    for (const auto& [path, images] : folders_) {
      if (path.size() <= lower) continue;
      pairs.emplace(path[upper], path[lower]);
      names.insert(path[lower]);
    }
    return levels_[lower].names.size() > 1 && 2 * pairs.size() >= 3 * names.size();
  }

  // As data/a/ and data/b/ next to figures/: only one folder has subfolders, and most images.
  bool may_be_wrapper(std::size_t depth) const {
    const std::size_t next = depth + 1;
    if (next == levels_.size() || !divides(next) || levels_[next].differ_by_counter()) return false;
    FolderNames parents;
    for (const auto& [path, images] : folders_) {
      if (path.size() > next) parents.insert(path[depth]);
    }
    return parents.size() == 1;
  }

  void seek_rival(std::size_t depth) {
    const FolderLevel& upper = levels_[depth];
    if (upper.are_called_classes()) return;
    if (may_be_wrapper(depth)) return found_.readings.push_back(reading_at(depth + 1));
    std::size_t dividing = 0;
    for (std::size_t i = depth + 1; i < levels_.size(); ++i) dividing += divides(i) ? 1 : 0;
    for (std::size_t i = depth + 1; i < levels_.size(); ++i) {
      const FolderLevel& lower = levels_[i];
      if (i == split_ || lower.are_splits() || !are_crossed(depth, i)) continue;
      const bool is_much_coarser = 2 * lower.names.size() < upper.names.size();
      const bool is_series =
          upper.differ_by_counter() && (!upper.are_small_numbers() || is_much_coarser);
      const bool is_counter =
          lower.differ_by_counter() && !(is_series && lower.are_small_numbers() &&
                                         (is_much_coarser || lower.names.contains("0")));
      if (is_counter && !is_series) continue;
      const bool is_only_other = dividing == (divides(i) ? 1U : 0U);
      const Proposal rival = reading_at(i);
      if (!is_counter && (is_series || is_only_other || lower.are_called_classes())) {
        found_.readings.push_back(rival);
      } else {
        found_.doubt = "several classes have the folders " + some_of(lower.names) +
                       "; if those are the classes, give " + rival.option();
      }
      if (!is_counter) return;
    }
  }

  Proposal reading_at(std::size_t depth) const {
    std::string evidence = "the folders " + some_of(levels_[depth].names) + " are the classes";
    std::vector<std::string> parts(depth + 1, "[^/]+");
    parts[depth] = "(?P<class>[^/]+)";
    if (split_ && split_ != depth && takes_splits_) {
      parts.resize(std::max(depth, *split_) + 1, "[^/]+");
      parts[*split_] = capture_of_splits(split_folders_);
      evidence += ", and " + some_of(split_folders_) + " the splits";
    }
    return {"labels", parts.size() == 1 ? "folder" : "^" + join(parts, "/") + "/", evidence};
  }

  const bool takes_splits_;
  ImageCounts folders_;
  std::vector<FolderLevel> levels_;
  std::optional<std::size_t> split_;  // its depth
  FolderNames split_folders_;
  FolderLevels found_;
};

}  // namespace

std::optional<std::string> split_of_folder(const std::string& name) {
  static const RE2 kWord(kSplitAsWord);
  std::string word;
  return split_named(RE2::FullMatch(name, kWord, &word) ? word : name);
}

std::string capture_of_splits(const std::set<std::string>& folders) {
  std::vector<std::string> names;
  for (const std::string& name : folders) {
    if (!split_named(name)) return kSplitAsWord;
    names.push_back(literal_expression(name));
  }
  return "(?P<split>" + join(names, "|") + ")";
}

FolderLevels find_folder_levels(const std::vector<std::string>& names,
                                const std::vector<std::string>& classes, bool takes_splits) {
  return LevelReader(names, takes_splits).run(classes);
}

}  // namespace frag
