// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/group_candidates.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/ingest/groups/name_parts.h"
#include "libfrag/ingest/survey/name_words.h"

namespace frag {
namespace {

constexpr std::size_t kMostCategories = 4, kMostSettings = 12;
constexpr std::size_t kMostUnnamedSplits = 5;  // the usual number of folds

using Texts = std::vector<std::string_view>;

bool names_setting(std::string_view value) {
  static const RE2 quantity(
      R"((?i)(x|mag[a-z]*|zoom)[ _-]?[\d.]+k?x?|[\d.]+[ _-]?(k?x|[nuµμm]m|kv))");
  return value.empty() || RE2::FullMatch({value.data(), value.size()}, quantity) ||
         split_named(value).has_value();
}

// The paths with a slash for each character of a magnification; none if no path has one.
std::vector<std::string> without_magnifications(const std::vector<std::string>& names) {
  static const RE2 kPower(
      R"((?i)(?:^|[^\d])(\d+(?:\.\d+)?k?x|x(?:4|5|10|20|40|50|60|63|100|200|400|1000))[^a-z\d])");
  std::vector<std::string> rests = names;
  for (std::string& name : rests) {
    re2::StringPiece power;
    while (RE2::PartialMatch(name, kPower, &power))
      std::fill_n(name.begin() + (power.data() - name.data()), power.size(), '/');
  }
  return rests == names ? std::vector<std::string>() : rests;
}

// Whether these are the parts of a split. One for training makes all others parts too, whatever
// they are called, unless it has a number, which may be that of a specimen.
bool name_parts_of_split(const Texts& values) {
  constexpr std::size_t kMostTimesOfTraining = 5;  // a smaller one is a stray file
  static const RE2 kFold(R"((?i)(cv|k)?[-_ ]?(fold|split)[-_ ]?\d+)");
  const auto is_for_training = [](std::string_view value) {
    const auto says_so = [](const std::string& word) {
      return split_named(word) == "train" || word == "learn" || word == "learning";
    };
    return RE2::FullMatch({value.data(), value.size()}, kFold) ||
           (value.find_first_of("0123456789/") == std::string_view::npos &&
            std::ranges::any_of(words_of_name(value), says_so));
  };
  std::map<std::string_view, std::size_t> counts;
  for (const std::string_view value : values) ++counts[value];
  std::size_t training = 0;
  for (const auto& [value, count] : counts) training += is_for_training(value) ? count : 0;
  return kMostTimesOfTraining * training >= values.size();
}

// "set3" and "part_B" say nothing of a specimen.
bool names_mere_part(std::string_view value) {
  static const RE2 kPart(R"((?i)((sub)?set|part(ition)?|test|val)[-_ ]?(\d+|[a-z])?)");
  return RE2::FullMatch({value.data(), value.size()}, kPart);
}

// Splits are told by words of the paths, and by cells.
Partition classes_within_splits(const NamedSources& sources) {
  return partition_by(sources.names.size(), [&](std::uint32_t i) {
    std::vector<std::string> words = words_of_name(sources.names[i]);
    for (const auto& [title, cells] : sources.columns) words.push_back(without_case(cells[i]));
    std::erase_if(words, [](const std::string& word) { return !split_named(word); });
    return std::pair(sources.classes[i], std::move(words));
  });
}

class CandidateList {
 public:
  explicit CandidateList(const NamedSources& sources)
      : sources_(sources),
        of_splits_(classes_within_splits(sources)),
        rests_(without_magnifications(sources.names)) {}

  std::vector<GroupCandidate> all() && {
    for (const auto& [title, cells] : sources_.columns) add_column(title, cells);
    for_each_name_part(sources_.names, [this](NamePlace place, Texts values) {
      add_part(place, std::move(values));
    });
    return std::move(found_);
  }

 private:
  void add_column(const std::string& title, const std::vector<std::string>& cells) {
    GroupCandidate* added = add({cells.begin(), cells.end()});
    if (added == nullptr) return;
    added->origin = "the column " + in_quotes(title);
    if (are_few_and_shared({cells.begin(), cells.end()}, kMostCategories)) added->is_setting = true;
  }

  // Whether there are at most `most` values, of which most occur in several classes.
  bool are_few_and_shared(const Texts& values, std::size_t most) const {
    std::map<std::string_view, std::set<std::uint32_t>> classes;
    for (std::size_t i = 0; i < values.size(); ++i) classes[values[i]].insert(sources_.classes[i]);
    classes.erase("");
    const auto is_shared = [](const auto& value) { return value.second.size() > 1; };
    return classes.size() <= most &&
           2 * std::ranges::count_if(classes, is_shared) > std::ssize(classes);
  }

  void add_part(NamePlace place, Texts values) {
    if (place != NamePlace::folders) forget_mere_prefixes(values);
    const bool is_setting = forget_magnifications(values);
    GroupCandidate* added = add(values);
    if (added == nullptr) return;
    if (is_setting) added->is_setting = true;
    const auto is_bare = [](std::string_view value) {
      return value.find_first_of("0123456789") == std::string_view::npos;
    };
    added->is_word = place != NamePlace::folders &&
                     2 * std::ranges::count_if(values, is_bare) > std::ssize(values);
    const std::uint32_t example = pairs_of(added->groups).front().first;
    added->origin = (place == NamePlace::folders ? "folders like " : "parts of names like ") +
                    in_quotes(values[example]) + " in " + sources_.names[example];
  }

  // If the names of some classes have fewer parts, one place may be a magnification only in the
  // others, which then lose their values. True if it is one in all classes; they keep them then.
  bool forget_magnifications(Texts& values) const {
    if (rests_.empty()) return false;
    const Partition& classes = sources_.classes;
    std::vector<std::string> rests(values.size());
    std::vector<bool> says_more(values.size());  // by class
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (!values[i].empty())
        rests[i] = rests_[i].substr(values[i].data() - sources_.names[i].data(), values[i].size());
      const bool has_power = rests[i] != values[i];
      std::erase(rests[i], '/');
      if (!has_power || rests[i] != rests[classes[i]]) says_more[classes[i]] = true;
    }
    bool has_others = false;
    for (std::size_t i = 0; i < values.size(); ++i)
      has_others = has_others || (says_more[classes[i]] && !values[i].empty());
    for (std::size_t i = 0; i < values.size() && has_others; ++i) {
      if (!says_more[classes[i]]) values[i] = {};
    }
    return !has_others;
  }

  // "IMG" in all names of a class is no specimen. "P7" is one, if other classes have P1 to P6.
  void forget_mere_prefixes(Texts& values) const {
    const Partition& classes = sources_.classes;
    std::vector<bool> varies(values.size());  // by class
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (values[i] != values[classes[i]]) varies[classes[i]] = true;
    }
    std::set<std::string> forms;
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (varies[classes[i]]) forms.insert(form_of(values[i]));
    }
    forms.erase("a");
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (!varies[classes[i]] && !forms.contains(form_of(values[i]))) values[i] = {};
    }
  }

  // Null if these values tell nothing new.
  GroupCandidate* add(const Texts& values) {
    Partition groups = partition_of(values);
    for (std::uint32_t i = 0; i < values.size(); ++i) {
      if (values[i].empty()) groups[i] = i;
    }
    if (count_parts(groups) == values.size()) return nullptr;
    Partition in_classes = intersected(groups, sources_.classes);
    if (count_parts(in_classes) == values.size() || in_classes == sources_.classes) return nullptr;
    const auto [known, is_new] = known_.emplace(std::move(in_classes), found_.size());
    GroupCandidate& candidate = is_new ? found_.emplace_back() : found_[known->second];
    // A patient with a slide in each class wins against the slides.
    if (!is_new && count_parts(groups) >= count_parts(candidate.groups)) return nullptr;
    candidate.groups = std::move(groups);
    if (refines(of_splits_, candidate.groups)) candidate.is_setting = true;
    const std::set<std::string_view> distinct(values.begin(), values.end());
    const auto names_one = [](std::string_view value) {
      return names_specimen(std::string(value));
    };
    const bool are_specimens = std::ranges::any_of(distinct, names_one);
    if (!are_specimens && name_parts_of_split(values)) candidate.is_setting = true;
    const std::size_t parts = count_parts(candidate.groups);
    const bool mix_classes = count_parts(intersected(candidate.groups, sources_.classes)) >=
                             parts * std::min<std::size_t>(2, count_parts(sources_.classes));
    candidate.may_be_splits =
        !are_specimens && mix_classes &&
        (parts <= kMostUnnamedSplits || std::ranges::all_of(distinct, names_mere_part));
    if (std::ranges::all_of(values, names_setting) && are_few_and_shared(values, kMostSettings))
      candidate.is_setting = true;
    return &candidate;
  }

  const NamedSources& sources_;
  const Partition of_splits_;
  const std::vector<std::string> rests_;    // see without_magnifications()
  std::map<Partition, std::size_t> known_;  // places in found_, by their groups within classes
  std::vector<GroupCandidate> found_;
};

}  // namespace

std::vector<GroupCandidate> group_candidates(const NamedSources& sources) {
  return CandidateList(sources).all();
}

}  // namespace frag
