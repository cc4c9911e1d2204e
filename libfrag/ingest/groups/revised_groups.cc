// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/revised_groups.h"

#include <map>
#include <set>

#include "libfrag/base/unicode.h"

namespace frag {
namespace {

class GroupReviser {
 public:
  GroupReviser(const std::vector<GroupFacts>& sources, bool has_rule)
      : sources_(sources), has_rule_(has_rule) {
    for (const GroupFacts& source : sources) {
      if (!source.before) continue;
      old_names_.insert(normal_form(*source.before));
      if (source.stated) origins_[*source.stated].insert(*source.before);
    }
  }

  RevisedGroups run(bool divides) {
    RevisedGroups revised;
    if (!divides) revised.undivided = keep_joined();
    if (!has_rule_) follow_files();
    for (const GroupFacts& source : sources_) {
      if (source.before && !source.stated && !leaves_by_rule(source))
        meant_.emplace(source.implied, kept_name(source));
    }
    for (const GroupFacts& source : sources_) revised.groups.push_back(group_of(source));
    return revised;
  }

 private:
  bool leaves_by_rule(const GroupFacts& source) const {
    return has_rule_ && source.implied != source.implied_before;
  }

  // True if the table names a part of the source's old group, and no other group.
  bool states_a_part(const GroupFacts& source) const {
    const std::string name = normal_form(*source.stated);
    return name == normal_form(*source.before) ||
           (!old_names_.contains(name) && origins_.at(*source.stated).size() == 1);
  }

  // A group with several stated parts looks the same whether it was joined or the table was
  // corrected. Only keeping it whole cannot cause a leak.
  std::vector<std::string> keep_joined() {
    std::map<std::string, std::set<std::string>> parts;
    for (const GroupFacts& source : sources_) {
      if (!source.before) continue;
      if (!source.stated) {
        parts[*source.before].insert(*source.before);
      } else if (states_a_part(source)) {
        parts[*source.before].insert(*source.stated);
      }
    }
    std::vector<std::string> whole;
    for (const auto& [group, names] : parts) {
      if (names.size() < 2) continue;
      whole.push_back(group);
      for (const std::string& name : names) meant_[name] = group;
    }
    return whole;
  }

  // A group that is just one file follows that file's name, unless another group keeps that name.
  void follow_files() {
    std::set<std::string> staying;
    for (const GroupFacts& source : sources_) {
      if (source.stated) staying.insert(*source.stated);
      if (!source.before) continue;
      const bool is_file = !source.stated && *source.before == source.implied_before &&
                           source.implied != source.implied_before;
      if (!is_file ||
          renamed_.emplace(*source.before, source.implied).first->second != source.implied)
        staying.insert(*source.before);
    }
    const auto must_stay = [&staying](const auto& rename) {
      if (!staying.contains(rename.first) && !staying.contains(rename.second)) return false;
      staying.insert(rename.first);
      return true;
    };
    while (std::erase_if(renamed_, must_stay) > 0) continue;
  }

  const std::string& kept_name(const GroupFacts& source) const {
    const auto renamed = renamed_.find(*source.before);
    return renamed == renamed_.end() ? *source.before : renamed->second;
  }

  const std::string& group_of(const GroupFacts& source) const {
    if (source.before && !source.stated && !leaves_by_rule(source)) return kept_name(source);
    const std::string& name = source.stated ? *source.stated : source.implied;
    const auto meant = meant_.find(name);
    return meant == meant_.end() ? name : meant->second;
  }

  const std::vector<GroupFacts>& sources_;
  const bool has_rule_;
  std::set<std::string> old_names_;                       // in normal form
  std::map<std::string, std::set<std::string>> origins_;  // old groups, by stated group
  std::map<std::string, std::string> renamed_;            // new names of groups, by old name
  std::map<std::string, std::string> meant_;              // groups, by stated or implied name
};

}  // namespace

RevisedGroups revise_groups(const std::vector<GroupFacts>& sources, bool has_rule, bool divides) {
  return GroupReviser(sources, has_rule).run(divides);
}

}  // namespace frag
