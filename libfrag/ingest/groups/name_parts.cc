// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/name_parts.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/random.h"
#include "libfrag/base/stop.h"

namespace frag {
namespace {

constexpr int kMostWords = 12;  // from each end of a path or name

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

// The letters and digits of a UUID or a digest mean nothing by themselves.
Texts with_whole_ids(std::string_view text, Texts words) {
  static const RE2 id(R"((?i)([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{32,}))");
  re2::StringPiece found;
  if (text.size() < 32 || !RE2::PartialMatch({text.data(), text.size()}, id, &found)) return words;
  const auto starts_before = [](const char* place) {
    return [place](std::string_view word) { return word.data() < place; };
  };
  const auto first = std::ranges::find_if_not(words, starts_before(found.data()));
  const auto end = std::ranges::find_if_not(words, starts_before(found.data() + found.size()));
  if (end - first < 2) return words;
  *first = {first->data(), (end - 1)->data() + (end - 1)->size()};
  words.erase(first + 1, end);
  return words;
}

// Negative numbers count from the end. Empty if there are too few words.
std::string_view stretch_of(const Texts& words, std::ptrdiff_t first, std::ptrdiff_t last) {
  if (first < 0) first += std::ssize(words);
  if (last < 0) last += std::ssize(words);
  if (first < 0 || first > last || last >= std::ssize(words)) return {};
  return {words[first].data(), words[last].data() + words[last].size()};
}

// Up to three words in a row, and all words before or after a place. Names differ in length, so
// places are counted from both ends. `seen` has a hash of the places of each visited part.
void visit_stretches(const std::vector<std::string>& names, const std::vector<Texts>& words,
                     NamePlace place, std::set<std::uint64_t>& seen, const NamePartVisitor& visit) {
  const auto take = [&](int first, int last) {
    throw_if_stopped();
    Texts values;
    values.reserve(words.size());
    std::uint64_t hash = 0;
    for (std::size_t i = 0; i < words.size(); ++i) {
      std::string_view& value = values.emplace_back(stretch_of(words[i], first, last));
      if (value.empty()) continue;
      if (place == NamePlace::name_in_folder)
        value = {names[i].data(), value.data() + value.size()};
      const auto start = static_cast<std::uint64_t>(value.data() - names[i].data());
      hash = mix64(hash + (i << 32U | start << 16U | value.size()));
    }
    if (seen.insert(hash).second) visit(place, std::move(values));
  };
  int most = 0;
  for (const Texts& some : words) most = std::max(most, static_cast<int>(some.size()));
  most = std::min(most, kMostWords);
  for (int more = 0; more < 3 && place != NamePlace::name_in_folder; ++more) {
    for (int first = 0; first + more < most; ++first) {
      take(first, first + more);
      take(-1 - first - more, -1 - first);
    }
  }
  for (int at = -most; at < most; ++at) {
    take(0, at);
    if (place != NamePlace::name_in_folder) take(at, -1);
  }
}

}  // namespace

void for_each_name_part(const std::vector<std::string>& names, const NamePartVisitor& visit) {
  std::vector<Texts> folders, words, runs;
  for (const std::string_view path : names) {
    const std::size_t begin = path.rfind('/') + 1;
    const std::string_view name = path.substr(begin), stem = name.substr(0, name.rfind('.'));
    folders.push_back(words_in(path.substr(0, begin), [](char c) { return c != '/'; }));
    words.push_back(
        with_whole_ids(stem, words_in(stem, [](char c) { return kind_of_character(c) != 0; })));
    runs.push_back(with_whole_ids(stem, words_in(stem, kind_of_character)));
  }
  std::set<std::uint64_t> seen;
  visit_stretches(names, folders, NamePlace::folders, seen, visit);
  for (const NamePlace place : {NamePlace::name, NamePlace::name_in_folder}) {
    visit_stretches(names, words, place, seen, visit);
    visit_stretches(names, runs, place, seen, visit);
  }
}

std::string without_numbers(std::string_view value) {
  std::string rest;
  for (const char c : value) {
    if (kind_of_character(c) != '9') {
      rest += c;
    } else if (!rest.ends_with('9')) {
      rest += '9';
    }
  }
  return rest;
}

std::vector<std::string_view> stretches_in(std::string_view path) {
  const Texts words =
      with_whole_ids(path, words_in(path.substr(0, path.rfind('.')), kind_of_character));
  Texts stretches;
  for (std::ptrdiff_t more = 3; more >= 0; --more) {
    for (std::ptrdiff_t first = 0; first + more < std::ssize(words); ++first) {
      const std::string_view text = stretch_of(words, first, first + more);
      if (form_of(text).find('a') != std::string::npos) stretches.push_back(text);
    }
  }
  return stretches;
}

std::string form_of(std::string_view value) {
  std::string form;
  for (const std::string_view word : words_in(value, kind_of_character))
    form += kind_of_character(word.front());
  return form;
}

}  // namespace frag
