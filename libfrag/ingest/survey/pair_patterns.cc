// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/pair_patterns.h"

#include <algorithm>
#include <filesystem>

#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/ingest/survey/proposal.h"

namespace frag {
namespace {

using PatternForms = std::vector<std::string>;

// `own` is before + old + after, and `theirs` is before + fresh + after; all are whole words.
struct NameDifference {
  NameDifference(const std::string& own, const std::string& theirs) {
    auto head = static_cast<std::size_t>(std::ranges::mismatch(own, theirs).in1 - own.begin());
    // "train" and "trainannot" have no border in common.
    while (head < own.size() && !(is_word_border(own, head) && is_word_border(theirs, head)))
      --head;
    std::size_t tail = 0;
    while (head + tail < std::min(own.size(), theirs.size()) &&
           own[own.size() - tail - 1] == theirs[theirs.size() - tail - 1])
      ++tail;
    while (!is_word_border(own, own.size() - tail) || !is_word_border(theirs, theirs.size() - tail))
      --tail;
    before = own.substr(0, head);
    after = own.substr(own.size() - tail);
    old = own.substr(head, own.size() - head - tail);
    fresh = theirs.substr(head, theirs.size() - head - tail);
  }

  void add_replacements(const std::string& field, const std::string& end,
                        PatternForms& forms) const {
    if (old.empty()) return;
    const std::string plain = literal_expression(old);
    const std::string anchored = (before.empty() ? "^" : "") + plain + (after.empty() ? "$" : "");
    for (const std::string& expression : {plain, anchored})
      forms.push_back("{" + field + ":" + expression + "=" + fresh + "}" + end);
  }

  std::string before, after, old, fresh;
};

void add_around(const std::string& text, const std::string& part, const std::string& field,
                PatternForms& forms) {
  if (const std::size_t at = text.find(part); !part.empty() && at != std::string::npos)
    forms.push_back(text.substr(0, at) + field + text.substr(at + part.size()));
}

PatternForms forms_of_folder(const std::filesystem::path& image,
                             const std::filesystem::path& label) {
  const std::string own = image.parent_path().string(), theirs = label.parent_path().string();
  PatternForms forms{theirs};
  if (own == theirs) {
    forms.emplace_back("{dir}");
    return forms;
  }
  if (!own.empty() && theirs.ends_with(own))
    forms.push_back(theirs.substr(0, theirs.size() - own.size()) + "{dir}");
  forms.push_back("{dir}" /
                  ("." / label.parent_path()).lexically_relative("." / image.parent_path()));
  add_around(theirs, own, "{dir}", forms);
  const NameDifference difference(own, theirs);
  difference.add_replacements("dir", "", forms);
  // As train/a and train_masks/a: something follows one level, whatever that is called.
  for (std::size_t end = own.find('/'), level = 0; end != std::string::npos;
       end = own.find('/', end + 1), ++level) {
    if (theirs.size() <= own.size()) break;
    std::string levels = "^[^/]+";
    for (std::size_t i = 0; i < level; ++i) levels += "/[^/]+";
    forms.push_back("{dir:" + levels + "=\\0" + theirs.substr(end, theirs.size() - own.size()) +
                    "}");
  }
  forms.push_back("{dir:^" + literal_expression(own.empty() ? "." : own) +
                  "$=" + (theirs.empty() ? "." : theirs) + "}");
  return forms;
}

// The longest run of whole words that both have: where it begins in `own`, and its length.
std::pair<std::size_t, std::size_t> common_words(const std::string& own,
                                                 const std::string& theirs) {
  std::pair<std::size_t, std::size_t> best;
  for (std::size_t first = 0; first < own.size(); ++first) {
    for (std::size_t end = own.size(); is_word_border(own, first) && end > first + best.second;
         --end) {
      if (is_word_border(own, end) &&
          theirs.find(own.c_str() + first, 0, end - first) != std::string::npos)
        best = {first, end - first};
    }
  }
  return best;
}

void add_forms_with_number(const std::string& image, const std::string& name, PatternForms& forms) {
  const std::string number = sidecar_name("{number:1}", image);
  for (std::size_t first = 0; !number.empty() && first < name.size();) {
    const std::size_t end = std::min(name.size(), name.find_first_not_of("0123456789", first));
    if (end > first && words_of_name(name.substr(first, end - first)).front() == number) {
      for (const std::string& field : {std::string("{number}"), std::string("{number:1}"),
                                       "{number:" + std::to_string(end - first) + "}"})
        forms.push_back(name.substr(0, first) + field + name.substr(end));
    }
    first = end + 1;
  }
}

PatternForms forms_of_name(const std::filesystem::path& image, const std::filesystem::path& label) {
  const std::string own = image.stem().string(), theirs = label.stem().string();
  const std::string name = label.filename().string(), ending = label.extension().string();
  PatternForms forms;
  add_around(name, own, "{stem}", forms);
  add_around(name, image.filename().string(), "{name}", forms);
  if (forms.empty()) {
    const NameDifference difference(own, theirs);
    difference.add_replacements("stem", ending, forms);
    if (difference.old.empty())
      forms.push_back("{stem:\\d+$=" + difference.fresh + "\\0}" + ending);
    const auto [first, length] = common_words(own, theirs);
    std::vector<std::string> ends;
    if (first > 0) ends.push_back("^" + literal_expression(own.substr(0, first)));
    if (first + length < own.size())
      ends.push_back(literal_expression(own.substr(first + length)) + "$");
    add_around(name, own.substr(first, length), "{stem:" + join(ends, "|") + "=}", forms);
    add_forms_with_number(image.string(), name, forms);
  }
  // For an image whose namesakes have other extensions.
  add_around(name, own, "{name:" + literal_expression(image.extension().string()) + "$=}", forms);
  add_around(name, image.parent_path().string(), "{dir}", forms);
  add_around(name, image.parent_path().filename().string(), "{dir:.*/=}", forms);
  forms.push_back(name);
  return forms;
}

}  // namespace

std::vector<std::string> patterns_between(const std::string& image, const std::string& label) {
  std::vector<std::string> patterns;
  for (const std::string& name : forms_of_name(image, label)) {
    for (const std::string& folder : forms_of_folder(image, label)) {
      const std::string pattern = folder + (folder.empty() ? "" : "/") + name;
      if (pattern_problem(pattern).empty() && sidecar_name(pattern, image) == label &&
          !std::ranges::contains(patterns, pattern))
        patterns.push_back(pattern);
    }
  }
  return patterns;
}

}  // namespace frag
