// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/name_question.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/ingest/survey/partition.h"
#include "libfrag/labels/scan_notes.h"

namespace frag {
namespace {

// One place in every name. Its expression is `before`, a capture of `itself`, and `after`.
struct NamePart {
  std::string gaps;  // the characters between the parts of a name
  std::string title;
  std::string before, itself, after;
  std::vector<std::string> values{};  // by image; empty if the name has no such part
  std::map<std::string, std::size_t> counts{};

  std::string expression(const std::string& role) const {
    return before + "(?P<" + role + ">" + itself + ")" + after;
  }
  void read(const std::vector<std::string>& images) {
    const RE2 rule(expression("class"));
    values.assign(images.size(), "");
    counts.clear();
    for (std::size_t i = 0; i < images.size(); ++i) {
      if (RE2::PartialMatch(normal_form(images[i]), rule, &values[i])) ++counts[values[i]];
    }
  }
  std::size_t images() const { return values.size() - std::ranges::count(values, ""); }
  std::string some_values() const {
    std::set<std::string> names;
    for (const auto& [name, count] : counts) names.insert(name);
    return some_of(names);
  }
};

// Underscores most often divide the parts, while hyphens and blanks occur within them.
std::vector<NamePart> parts_of_names() {
  constexpr int kMostParts = 6;
  std::vector<NamePart> parts;
  for (const std::string gaps : {"_", "-_ .", "-", " "}) {
    const std::string gap = "[" + gaps + "]", word = "[^" + gaps + "/]+";
    for (int i = 0; i < kMostParts; ++i) {
      const std::string earlier = "(?:" + word + gap + "+){" + std::to_string(i) + "}";
      parts.push_back({gaps, "part " + std::to_string(i + 1), "(?:^|/)" + (i > 0 ? earlier : ""),
                       word + "?", "(?:" + gap + R"([^/]*)?\.[^/.]+$)"});
    }
    parts.push_back({gaps, "the last part", gap, word, R"(\.[^/.]+$)"});
    if (gaps == "_") parts.push_back({"", "", "(?:^|/)", R"(\pL[^/\d]*?)", R"([-_ .(]*\d[^/]*$)"});
  }
  return parts;
}

// A stray file gives a class of one image. If these are few, the reading leaves them out.
bool divide_into_classes(NamePart& part) {
  constexpr std::size_t kMostClasses = 50;
  const std::size_t matched = part.images();
  const std::size_t strays = std::erase_if(part.counts, [](const auto& one) {
    return one.second == 1 || !class_name_problem(one.first).empty();
  });
  if (part.counts.size() < 2 || part.counts.size() > kMostClasses || 10 * strays > matched ||
      3 * part.counts.size() > matched || 2 * matched < part.values.size())
    return false;
  if (strays == 0) return true;
  std::vector<std::string> names;
  for (const auto& [name, count] : part.counts) names.push_back(literal_expression(name));
  part.itself = join(names, "|");
  return true;
}

std::string divided_name(const std::string& image, const std::string& gaps) {
  std::string stem = image.substr(image.rfind('/') + 1);
  stem.resize(std::min(stem.size(), stem.rfind('.')));
  if (gaps.empty()) {
    RE2::Replace(&stem, R"([-_ .(]*(\d))", R"( | \1)");
  } else {
    RE2::GlobalReplace(&stem, "[" + gaps + "]+", " | ");
  }
  return one_line(stem, 200);
}

}  // namespace

NameQuestion ask_about_names(const std::vector<std::string>& images) {
  constexpr std::size_t kTriedImages = 2000, kMostAnswers = 4, kShownNames = 3;
  constexpr std::size_t kLeastSpecimens = 3;
  const std::vector<std::string> tried = evenly_chosen(images, kTriedImages);
  std::vector<NamePart> classes, specimens;
  std::set<Partition> seen;
  for (NamePart& part : parts_of_names()) {
    part.read(tried);
    // "pitted_surface" names a class better than its first part does.
    if (part.gaps.empty() && !classes.empty() && tried.size() == images.size() &&
        part.values != classes.front().values &&
        std::ranges::any_of(
            part.counts, [&](auto& one) { return classes.front().counts.contains(one.first); }) &&
        partition_of(part.values) == partition_of(classes.front().values) &&
        divide_into_classes(part)) {
      part.gaps = classes.front().gaps;
      classes.front() = part;
    }
    if (part.counts.size() < 2 || !seen.insert(partition_of(part.values)).second) continue;
    if (tried.size() < images.size()) part.read(images);
    if (part.images() == images.size() && part.counts.size() >= kLeastSpecimens &&
        2 * part.counts.size() <= images.size())
      specimens.push_back(part);
    if (classes.size() < kMostAnswers && divide_into_classes(part)) classes.push_back(part);
  }
  if (classes.empty()) return {};
  const NamePart& first = classes.front();
  const auto says = [&first](const NamePart& part, const std::string& role) {
    return part.gaps == first.gaps && !part.title.empty()
               ? part.title + " is the " + role + " (" + part.some_values() + ")"
               : "the " + role + " is one of " + part.some_values();
  };
  NameQuestion question{"The names have these parts:", {}};
  for (const std::string& image : evenly_chosen(images, kShownNames))
    question.text += "\n    " + divided_name(image, first.gaps);
  question.text += "\nWhich part is the class, and which the specimen?";
  for (const NamePart& part : classes)
    question.readings.push_back({"labels", part.expression("class"), says(part, "class")});
  // Without such an answer, the specimens are sought by the likeness of their images.
  for (std::size_t i = 0; i < classes.size(); ++i) {
    for (const NamePart& part : specimens) {
      if (question.readings.size() == 2 * kMostAnswers || part.gaps != first.gaps ||
          part.counts.size() <= classes[i].counts.size() ||
          count_parts(intersected(partition_of(part.values), partition_of(classes[i].values))) ==
              images.size())  // a running number
        continue;
      Proposal both = question.readings[i];
      both.evidence += ", and " + says(part, "specimen");
      both.more.emplace_back("group", part.expression("group"));
      question.readings.push_back(std::move(both));
    }
  }
  return question;
}

}  // namespace frag
