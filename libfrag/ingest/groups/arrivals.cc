// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/arrivals.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/groups/hidden_groups.h"
#include "libfrag/ingest/groups/specimen_rule.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/ingest/survey/folder_levels.h"
#include "libfrag/ingest/survey/partition.h"

namespace frag {
namespace {

struct Tie {
  std::uint32_t arrival = 0, other = 0;
  std::string relation;  // "is a copy of"
};

class ArrivalPlacer {
 public:
  ArrivalPlacer(const DatasetFolder& old, const std::vector<NextSource>& next,
                const ArrivalRequest& request)
      : old_(old),
        next_(next),
        request_(request),
        scan_(request.scan),
        stated_(next.size()),
        specimens_(next.size()) {}

  Arrivals run(Comparison& comparison) {
    read_stated_groups();
    if (!request_.is_literal) require_no_test_folder();
    if (!request_.follows_moves) require_no_moves();
    const bool has_unstated =
        any_source([this](std::uint32_t i) { return arrives(i) && !stated_[i]; });
    const bool was_joined = find_specimens(has_unstated) && has_unstated;
    tie_equal(stated_, [](const auto& group) { return group.has_value(); });
    tie_equal(specimens_, [](const Specimen& one) { return !one.name.empty(); });
    note_ties("shares its specimen with another", "share their specimens with others");
    const Resemblances similar = compare(comparison, has_unstated);
    tie_pairs(similar.copies, "is a copy of");
    tie_pairs(similar.overlaps, "shows the same place as");
    tie_hidden(similar);
    note_ties("shares the group of a similar one", "share the groups of similar ones");
    require_one_split();
    if (was_joined && !request_.has_table_of_groups) note_unplaced(similar.copies);
    Arrivals placed{{}, std::move(notes_)};
    for (const Tie& tie : ties_) placed.ties.emplace_back(tie.other, tie.arrival);
    return placed;
  }

 private:
  bool arrives(std::uint32_t i) const { return !next_[i].stored || next_[i].has_moved; }
  bool has_new_pixels(std::uint32_t i) const { return !next_[i].stored || next_[i].is_replaced; }

  template <class Test>
  bool any_source(const Test& test) const {
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      if (test(i)) return true;
    }
    return false;
  }

  // Stored groups that were united have lost their names, but the table or expression has them.
  void read_stated_groups() {
    std::map<std::string_view, std::optional<std::string>> of_file;
    for (const LabelledFile& file : scan_.files) {
      std::optional<std::string>& group = of_file.emplace(file.name, file.group).first->second;
      if (group != file.group) group = "";  // its pages or boxes have their own
    }
    const GroupRule rule(old_.catalog().recipe().group);
    for (std::size_t i = 0; i < next_.size(); ++i) {
      const auto listed = of_file.find(file_of_source(next_[i].name));
      if (listed != of_file.end() && listed->second) {
        stated_[i] = listed->second->empty() ? next_[i].group : *listed->second;
      } else if (rule.is_given()) {
        stated_[i] = rule.group_if_any(next_[i].name).value_or(next_[i].group);
      }
    }
  }

  // If the folder has none of the dataset's files, it is another one, and may have copies.
  void require_no_moves() const {
    const auto is_there = [this](const NextSource& one) {
      std::error_code unknown;
      return std::filesystem::exists(request_.images / file_of_source(one.name), unknown);
    };
    std::multimap<std::string_view, const NextSource*> stored;
    for (const NextSource& one : next_) {
      if (one.stored) stored.emplace(one.pixels, &one);
    }
    std::optional<bool> is_same_folder;
    for (const NextSource& one : next_) {
      const auto [first, last] = stored.equal_range(one.pixels);
      for (auto at = first; at != last && !one.stored; ++at) {
        if (is_there(*at->second)) continue;
        if (!is_same_folder)
          is_same_folder =
              std::ranges::any_of(stored, [&](const auto& some) { return is_there(*some.second); });
        if (!*is_same_folder && normal_form(one.class_name) == normal_form(at->second->class_name))
          continue;
        throw Error(Errc::usage, one.name + " is the image that the dataset has as " +
                                     at->second->name +
                                     ", so it would be there twice; nothing was added. To follow "
                                     "moved files and corrected labels, run frag update");
      }
    }
  }

  Partition classes() const {
    return partition_by(next_.size(), [this](std::uint32_t i) { return next_[i].class_name; });
  }

  Resemblances compare(Comparison& comparison, bool has_unstated) {
    if (!any_source([this](std::uint32_t i) { return has_new_pixels(i); })) return {};
    const Partition numbers = classes();
    std::vector<ComparedSource> sources;
    for (std::uint32_t i = 0; i < next_.size(); ++i)
      sources.push_back({next_[i].name, next_[i].pixels, numbers[i], has_new_pixels(i)});
    const bool searches = has_unstated && next_.size() <= kMostCompared;
    return comparison.compare(sources, searches ? Sought::overlaps : Sought::copies, notes_);
  }

  // If the stored groups follow no rule, the new images may be the first to show the specimens.
  void tie_hidden(const Resemblances& similar) {
    const auto is_placed = [this](std::uint32_t i) {
      return stated_[i] || !specimens_[i].name.empty();
    };
    if (similar.appearances.empty() || any_source(is_placed)) return;
    std::vector<std::string> units;
    for (std::uint32_t i = 0; i < next_.size(); ++i) units.push_back(unit_of(i));
    const Partition copies = partition_of(unite_groups(units, similar.copies));
    const HiddenGroups hidden = find_hidden_groups(
        {units, classes(), columns_of_files(scan_, units)}, similar.appearances, copies, copies);
    if (hidden.taken.empty()) return;
    std::map<std::uint32_t, std::uint32_t> first_of;  // by specimen, a stored source
    std::set<std::uint32_t> divided;
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      if (!next_[i].stored) continue;
      const NextSource& first = next_[first_of.emplace(hidden.groups[i], i).first->second];
      if (first.split == next_[i].split || !divided.insert(hidden.groups[i]).second ||
          divided.size() > 1)
        continue;
      notes_.push_back(
          first.name + " and " + next_[i].name +
          " seem to show one specimen, but lie in two splits; sources keep their splits, because "
          "models may have seen them; to divide all images again, run <cut.force>"_spelled);
    }
    // A stated split stands if the specimen is divided anyway.
    std::vector<std::optional<std::uint32_t>> specimens(hidden.groups.begin(), hidden.groups.end());
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      if (!next_[i].stored && next_[i].split && divided.contains(hidden.groups[i]))
        specimens[i].reset();
    }
    tie_equal(specimens, [](const auto& specimen) { return specimen.has_value(); });
  }

  // The labels of the dataset know nothing of such a folder, so its images would be learned.
  void require_no_test_folder() const {
    const auto is_in_test = [this](std::uint32_t i) {
      return std::ranges::any_of(
          std::filesystem::path(file_of_source(next_[i].name)).parent_path(),
          [](const std::string& folder) { return split_of_folder(folder) == "test"; });
    };
    if (old_.catalog().recipe().split == "test") return;
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      if (next_[i].split || !is_in_test(i)) continue;
      if (any_source([&](std::uint32_t k) { return next_[k].stored && is_in_test(k); })) return;
      throw Error(
          Errc::bad_input,
          next_[i].name +
              " seems to be a test image, but the labels of the dataset state no splits, so it "
              "could be learned; nothing was changed. Cut all images again with <cut.force>; if "
              "that folder is no split, add its images with <cut.no_survey>"_spelled);
    }
  }

  // The images of a set merely share their file.
  std::string unit_of(std::uint32_t i) const {
    const bool is_set = old_.catalog().recipe().labels.from == LabelsFrom::set;
    return is_set ? next_[i].name : file_of_source(next_[i].name);
  }

  // Returns whether stored files share a group that nothing states.
  bool find_specimens(bool of_arrivals) {
    std::vector<PlacedFile> files;
    std::vector<std::uint32_t> sources;
    std::map<std::string_view, std::string> file_of_group;
    bool was_joined = false;
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      if (stated_[i]) continue;
      const NextSource& one = next_[i];
      sources.push_back(i);
      files.push_back({unit_of(i), normal_form(one.class_name),
                       one.stored ? std::optional(one.group) : std::nullopt, one.has_moved});
      if (one.stored && file_of_group.emplace(one.group, unit_of(i)).first->second != unit_of(i))
        was_joined = true;
    }
    if (!was_joined) return false;
    const NamedColumns columns = columns_of_files(scan_, files);
    for (const auto& [first, second] : parted_by_groups(files, columns)) {
      const NextSource &one = next_[sources[first]], &two = next_[sources[second]];
      if (one.split == two.split) continue;
      notes_.push_back("the table now gives one specimen to " + one.name + " in " +
                       one.split.value_or("") + " and " + two.name + " in " +
                       two.split.value_or("") +
                       "; sources keep their splits, because models may have seen them; to follow "
                       "the table, divide all images again with <cut.force>"_spelled);
      break;
    }
    if (!of_arrivals) return true;
    std::vector<Specimen> found = specimens_by_names(files, columns);
    for (std::size_t k = 0; k < found.size(); ++k) specimens_[sources[k]] = std::move(found[k]);
    return true;
  }

  // Ties each arrival to the first source with its key; one that has stayed, if there is any.
  template <class Key, class Counts>
  void tie_equal(const std::vector<Key>& keys, const Counts& counts) {
    std::map<Key, std::uint32_t> first_of;
    for (const bool of_arrivals : {false, true}) {
      for (std::uint32_t i = 0; i < next_.size(); ++i) {
        if (arrives(i) != of_arrivals || !counts(keys[i])) continue;
        const std::uint32_t first = first_of.emplace(keys[i], i).first->second;
        if (of_arrivals) tie(i, first, "is of one specimen with");
      }
    }
  }

  void tie_pairs(const std::vector<SourcePair>& pairs, const char* relation) {
    for (const auto& [first, second] : pairs) {
      if (has_new_pixels(second)) {
        tie(second, first, relation);
      } else if (has_new_pixels(first)) {
        tie(first, second, relation);
      }
    }
  }

  void tie(std::uint32_t arrival, std::uint32_t other, const char* relation) {
    if (normal_form(next_[arrival].group) != normal_form(next_[other].group))
      ties_.push_back({arrival, other, relation});
  }

  std::string text_of(const Tie& tie) const {
    return next_[tie.arrival].name + " " + tie.relation + " " + next_[tie.other].name;
  }

  // On those since the last call.
  void note_ties(const char* of_one, const char* of_several) {
    std::set<std::uint32_t> arrivals;
    for (std::size_t k = noted_; k < ties_.size(); ++k) arrivals.insert(ties_[k].arrival);
    if (arrivals.empty()) return;
    notes_.push_back(count_of(arrivals.size(), "image") + " " +
                     (arrivals.size() == 1 ? of_one : of_several) + ": " + text_of(ties_[noted_]));
    noted_ = ties_.size();
  }

  void require_one_split() const {
    std::vector<std::uint32_t> parent =
        partition_by(next_.size(), [this](std::uint32_t i) { return normal_form(next_[i].group); });
    std::map<std::uint32_t, std::uint32_t> witness;  // by root: a source that has a split
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      if (next_[i].split) witness.emplace(parent[i], i);
    }
    const auto root_of = [&parent](std::uint32_t i) {
      while (parent[i] != i) i = parent[i] = parent[parent[i]];
      return i;
    };
    for (const Tie& tie : ties_) {
      const std::uint32_t own = root_of(tie.arrival), other = root_of(tie.other);
      parent[own] = other;
      if (!witness.contains(own)) continue;
      const NextSource& one = next_[witness.at(own)];
      const NextSource& two = next_[witness.emplace(other, witness.at(own)).first->second];
      if (one.split == two.split) continue;
      throw Error(
          Errc::bad_input,
          text_of(tie) + ", and so would join two splits: " + one.name + " is in " +
              one.split.value_or("") + ", and " + two.name + " in " + two.split.value_or("") +
              "; nothing was changed. Take " + next_[tie.arrival].name +
              " out of the folder or table, or divide all images again with <cut.force>"_spelled);
    }
  }

  // Copies account for a group as well as names do.
  void note_unplaced(const std::vector<SourcePair>& copies) {
    std::vector<std::string> units;
    std::vector<SourcePair> pairs = copies;
    std::map<Specimen, std::uint32_t> first_of;
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      units.push_back(unit_of(i));
      if (!specimens_[i].name.empty())
        pairs.emplace_back(first_of.emplace(specimens_[i], i).first->second, i);
    }
    const std::vector<std::string> explained = unite_groups(units, pairs);
    std::map<std::string_view, std::string_view> part_of_group;
    const bool is_unexplained = any_source([&](std::uint32_t i) {
      return next_[i].stored && !stated_[i] &&
             part_of_group.emplace(next_[i].group, explained[i]).first->second != explained[i];
    });
    std::set<std::uint32_t> alone;
    for (std::uint32_t i = 0; i < next_.size(); ++i) {
      if (!next_[i].stored && !stated_[i] && specimens_[i].name.empty()) alone.insert(i);
    }
    for (const Tie& tie : ties_) alone.erase(tie.arrival);
    if ((!is_unexplained && first_of.empty()) || alone.empty()) return;
    notes_.push_back(
        "the dataset has joined groups, but by folders, names and columns the specimen of " +
        count_of(alone.size(), "new image") + " is unknown, for example of " +
        next_[*alone.begin()].name +
        "; each counts as a new one. If it is not, state its group with <groups TABLE>"_spelled);
  }

  const DatasetFolder& old_;
  const std::vector<NextSource>& next_;
  const ArrivalRequest& request_;
  const SourceScan& scan_;
  std::vector<std::optional<std::string>> stated_;  // groups, by source
  std::vector<Specimen> specimens_;                 // by source
  std::vector<Tie> ties_;
  std::size_t noted_ = 0;
  std::vector<std::string> notes_;
};

}  // namespace

Arrivals place_arrivals(const DatasetFolder& old, const std::vector<NextSource>& next,
                        const ArrivalRequest& request, Comparison& comparison) {
  const auto is_as_stored = [](const NextSource& one) {
    return one.stored && !one.has_moved && !one.is_replaced;
  };
  const bool has_table = old.catalog().recipe().labels.has_rows();
  if (!has_table && std::ranges::all_of(next, is_as_stored)) return {};
  return ArrivalPlacer(old, next, request).run(comparison);
}

}  // namespace frag
