// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/exclusion.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/labels/scan_notes.h"

namespace frag {
namespace {

constexpr std::size_t kMostAlternatives = 100;

// The last word with what follows it, as "_flows.tif"; or the extension, after a number.
std::string ending_of_name(const std::string& name) {
  const std::size_t start = name.rfind('/') + 1, dot = name.rfind('.');
  if (dot == std::string::npos || dot <= start) return {};
  const std::size_t gap = name.find_last_of("-_. 0123456789", dot - 1);
  if (gap == std::string::npos || gap < start) return name.substr(dot);
  return name.substr(name[gap] >= '0' && name[gap] <= '9' ? gap + 1 : gap);
}

std::string beginning_of_name(const std::string& name) {
  const std::string own = name.substr(name.rfind('/') + 1);
  return own.substr(0, own.find_first_of("-_. 0123456789"));
}

class KeptNames {
 public:
  KeptNames(const std::vector<std::string>& names, const std::vector<std::string>& dropped)
      : names_(names),
        endings_(own_words(
            dropped, ending_of_name,
            [](const std::string& name, const std::string& word) { return name.ends_with(word); })),
        beginnings_(own_words(dropped, beginning_of_name,
                              [](const std::string& name, const std::string& word) {
                                return name.compare(name.rfind('/') + 1, word.size(), word) == 0;
                              })) {
    for (const std::string& name : names) {
      const std::string folder = folder_of_name(name);
      if (!folders_.insert(folder).second) continue;
      for (std::string& part : split_text(folder, '/')) levels_.insert(std::move(part));
    }
  }

  // For `name` and others like it; empty if they cannot be told from the kept ones.
  std::string expression_for(const std::string& name) const {
    for (std::size_t start = 0, end = name.find('/'); end != std::string::npos;
         start = end + 1, end = name.find('/', start)) {
      const std::string path = name.substr(0, end + 1), own = name.substr(start, end - start);
      const auto next = std::ranges::lower_bound(names_, path);
      if (next != names_.end() && next->starts_with(path)) continue;
      return levels_.contains(own) ? "^" + plain(path) : "(^|/)" + plain(own) + "/";
    }
    const std::string folder = folder_of_name(name);
    if (!folders_.contains(folder)) return "^" + plain(folder) + "[^/]+$";
    if (const std::string ending = ending_of_name(name); endings_.contains(ending))
      return plain(ending) + "$";
    const std::string beginning = beginning_of_name(name);
    return beginnings_.contains(beginning) ? "(^|/)" + plain(beginning) + "[^/]*$" : "";
  }

 private:
  static std::string plain(const std::string& text) {
    return literal_expression(normal_form(text));
  }

  // The words that several dropped files have, and no kept one.
  template <class WordOf, class Has>
  std::set<std::string> own_words(const std::vector<std::string>& dropped, const WordOf& word_of,
                                  const Has& has) const {
    std::map<std::string, std::size_t> counts;
    for (const std::string& name : dropped) ++counts[word_of(name)];
    std::set<std::string> words;
    std::size_t tried = 0;
    for (const auto& [word, count] : counts) {
      if (word.empty() || count < 2 || ++tried > kMostAlternatives) continue;
      if (std::ranges::none_of(names_,
                               [&, own = word](const std::string& name) { return has(name, own); }))
        words.insert(word);
    }
    return words;
  }

  const std::vector<std::string>& names_;
  const std::set<std::string> endings_, beginnings_;
  std::set<std::string> folders_, levels_;
};

}  // namespace

std::optional<Proposal> exclusion_beyond(const std::vector<std::string>& all,
                                         const std::vector<std::string>& kept,
                                         const std::string& why) {
  std::vector<std::string> dropped;
  std::ranges::set_difference(all, kept, std::back_inserter(dropped));
  const KeptNames names(kept, dropped);
  std::map<std::string, std::string> examples;  // by expression
  std::uint64_t count = 0;
  for (const std::string& name : dropped) {
    const std::string expression = names.expression_for(name);
    if (expression.empty() ||
        (examples.size() == kMostAlternatives && !examples.contains(expression)))
      continue;
    examples.emplace(expression, name);
    ++count;
  }
  if (examples.empty()) return std::nullopt;
  std::vector<std::string> expressions;
  std::set<std::string> shown;
  for (const auto& [expression, name] : examples) {
    expressions.push_back(expression);
    shown.insert(name);
  }
  return Proposal{"exclude", join(expressions, "|"),
                  why + " (" + count_of(count, "file") + ", such as " + some_of(shown) + ")"};
}

std::string expression_of_reading(const Proposal& reading) {
  return reading.value == "folder" ? "^(?P<class>[^/]+)/" : reading.value;
}

void exclude_unmatched(const std::vector<std::string>& all, const std::vector<std::string>& images,
                       Proposal& reading) {
  const PathRule rule(expression_of_reading(reading));
  const auto class_of = [&](const std::string& name) {
    return rule.match(name).value_or(PathParts()).class_name;
  };
  std::map<std::string, std::size_t> counts;
  for (const std::string& name : images) ++counts[class_of(name)];
  counts.erase("");
  std::vector<std::string> kept;
  std::ranges::copy_if(images, std::back_inserter(kept),
                       [&](const std::string& name) { return counts[class_of(name)] > 1; });
  if (std::ranges::count_if(counts, [](auto& one) { return one.second > 1; }) < 2)
    reading.value = "";
  if (const auto exclusion = exclusion_beyond(all, kept, ""))
    reading.more.emplace_back("exclude", exclusion->value);
}

Proposal joined_exclusion(const std::vector<Proposal>& parts) {
  Proposal all = parts.front();
  for (std::size_t i = 1; i < parts.size(); ++i) {
    all.value += "|" + parts[i].value;
    all.evidence += "; " + parts[i].evidence;
  }
  return all;
}

}  // namespace frag
