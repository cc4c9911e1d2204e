// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/group_candidates.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/path_rule.h"

namespace frag {
namespace {

constexpr int kMostWords = 12;  // from each end of a path or name
constexpr std::size_t kMostCategories = 4, kMostSettings = 12;

using Texts = std::vector<std::string_view>;

// '9' for a digit, 'a' for a letter of any script, else 0.
char kind_of_character(char c) {
  if (c >= '0' && c <= '9') return '9';
  const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  return is_letter || static_cast<unsigned char>(c) >= 0x80 ? 'a' : '\0';
}

// The runs of characters of one kind, except those of kind 0.
template <class KindOf>
Texts words_in(std::string_view text, const KindOf& kind_of) {
  Texts words;
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    while (end < text.size() && kind_of(text[end]) == kind_of(text[begin])) ++end;
    if (kind_of(text[begin]) != 0) words.push_back(text.substr(begin, end - begin));
  }
  return words;
}

// "a9" for "P-17".
std::string form_of(std::string_view value) {
  std::string form;
  for (const std::string_view word : words_in(value, kind_of_character))
    form += kind_of_character(word.front());
  return form;
}

// Negative numbers count from the end. Empty if there are too few words.
std::string_view stretch_of(const Texts& words, std::ptrdiff_t first, std::ptrdiff_t last) {
  if (first < 0) first += std::ssize(words);
  if (last < 0) last += std::ssize(words);
  if (first < 0 || first > last || last >= std::ssize(words)) return {};
  return {words[first].data(), words[last].data() + words[last].size()};
}

bool names_setting(std::string_view value) {
  static const RE2 quantity(
      R"((?i)(x|mag[a-z]*|zoom)[ _-]?[\d.]+k?x?|[\d.]+[ _-]?(k?x|[nuµμm]m|kv))");
  return value.empty() || RE2::FullMatch({value.data(), value.size()}, quantity) ||
         split_named(value).has_value();
}

class CandidateList {
 public:
  explicit CandidateList(const NamedSources& sources) : sources_(sources) {}

  std::vector<GroupCandidate> all() && {
    for (const auto& [title, cells] : sources_.columns) add_column(title, cells);
    std::vector<Texts> folders, words, runs;
    for (const std::string_view path : sources_.names) {
      const std::size_t begin = path.rfind('/') + 1;
      const std::string_view name = path.substr(begin), stem = name.substr(0, name.rfind('.'));
      folders.push_back(words_in(path.substr(0, begin), [](char c) { return c != '/'; }));
      words.push_back(words_in(stem, [](char c) { return kind_of_character(c) != 0; }));
      runs.push_back(words_in(stem, kind_of_character));
    }
    add_stretches(folders, Place::folders);
    for (const Place place : {Place::name, Place::name_in_folder}) {
      add_stretches(words, place);
      add_stretches(runs, place);
    }
    return std::move(found_);
  }

 private:
  enum class Place { folders, name, name_in_folder };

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

  // Up to three words in a row, and all words before or after a place. Names differ in length, so
  // places are counted from both ends.
  void add_stretches(const std::vector<Texts>& words, Place place) {
    int most = 0;
    for (const Texts& some : words) most = std::max(most, static_cast<int>(some.size()));
    most = std::min(most, kMostWords);
    for (int more = 0; more < 3 && place != Place::name_in_folder; ++more) {
      for (int first = 0; first + more < most; ++first) {
        add_stretch(words, first, first + more, place);
        add_stretch(words, -1 - first - more, -1 - first, place);
      }
    }
    for (int at = -most; at < most; ++at) {
      add_stretch(words, 0, at, place);
      if (place != Place::name_in_folder) add_stretch(words, at, -1, place);
    }
  }

  void add_stretch(const std::vector<Texts>& words, int first, int last, Place place) {
    throw_if_stopped();
    Texts values;
    for (std::size_t i = 0; i < words.size(); ++i) {
      std::string_view& value = values.emplace_back(stretch_of(words[i], first, last));
      if (place == Place::name_in_folder && !value.empty())
        value = {sources_.names[i].data(), value.data() + value.size()};
    }
    if (place != Place::folders) forget_mere_prefixes(values);
    GroupCandidate* added = add(values);
    if (added == nullptr) return;
    const std::uint32_t example = pairs_of(added->groups).front().first;
    added->origin = (place == Place::folders ? "folders like " : "parts of names like ") +
                    in_quotes(values[example]) + " in " + sources_.names[example];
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
    Partition groups = partition_by(values.size(), [&](std::uint32_t i) {
      return std::pair(values[i], values[i].empty() ? i : 0);
    });
    Partition in_classes = intersected(groups, sources_.classes);
    if (count_parts(in_classes) == values.size() || in_classes == sources_.classes) return nullptr;
    const auto [known, is_new] = known_.emplace(std::move(in_classes), found_.size());
    GroupCandidate& candidate = is_new ? found_.emplace_back() : found_[known->second];
    // A patient with a slide in each class wins against the slides.
    if (!is_new && count_parts(groups) >= count_parts(candidate.groups)) return nullptr;
    candidate.groups = std::move(groups);
    if (std::ranges::all_of(values, names_setting) && are_few_and_shared(values, kMostSettings))
      candidate.is_setting = true;
    return &candidate;
  }

  const NamedSources& sources_;
  std::map<Partition, std::size_t> known_;  // places in found_, by their groups within classes
  std::vector<GroupCandidate> found_;
};

}  // namespace

std::vector<GroupCandidate> group_candidates(const NamedSources& sources) {
  return CandidateList(sources).all();
}

}  // namespace frag
