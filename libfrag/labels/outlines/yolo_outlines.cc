// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/outlines/yolo_outlines.h"

#include <re2/re2.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/outlines/saved_outlines.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostBytesOfNames = std::size_t{1} << 20;

YoloClasses yolo_classes_in(const fs::path& folder) {
  std::set<fs::path> files;
  std::error_code unlisted;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, unlisted)) {
    const std::string ending = lower_extension(entry.path().string());
    if ((ending == ".yaml" || ending == ".yml" || entry.path().filename() == "classes.txt") &&
        entry.is_regular_file(unlisted) && may_read(entry))
      files.insert(entry.path());
  }
  YoloClasses found;
  for (const fs::path& file : files) {
    const std::string bytes = FileReader(file).first(kMostBytesOfNames);
    const std::string_view text = trimmed(without_mark(bytes));
    YoloClasses own = parse_yolo_classes(text);
    if (file.extension() == ".txt" && !text.empty()) {
      for (const std::string& line : split_text(text, '\n'))
        own.names.emplace(std::ssize(own.names), trimmed(line));
    }
    own.file = file;
    if (own.names.empty()) continue;
    if (!std::ranges::all_of(own.names, [](const auto& one) { return is_utf8(one.second); }))
      throw Error(Errc::bad_input, file.string() + " is not UTF-8; save it as UTF-8");
    if (file.stem() == "data") return own;
    // Configurations of other data sets may lie next to it.
    if (!found.names.empty() && found.names != own.names) return {};
    found = std::move(own);
  }
  return found;
}

}  // namespace

YoloClasses parse_yolo_classes(std::string_view yaml) {
  static const RE2 kComment(R"((?m)(?:^|[ \t])#.*$)");
  static const RE2 kNames(
      R"((?m)^names[ \t]*:(?:\s*[\[{]([^\]}]*)[\]}]|[ \t]*((?:\n(?:[ \t-].*)?$)+)))");
  static const RE2 kEntry(R"re([\s,]*(?:-[ \t]+)?(?:["']?(\d+)["']?[ \t]*:[ \t]*)?)re"
                          R"re((?:"([^"]*)"|'([^']*)'|([^,\n]+)))re");
  static const RE2 kPoses("(?m)^kpt_shape");
  std::string text(yaml), in_brackets, in_lines;
  std::erase(text, '\r');
  RE2::GlobalReplace(&text, kComment, "");
  YoloClasses found{.has_key_points = RE2::PartialMatch(text, kPoses)};
  if (!RE2::PartialMatch(text, kNames, &in_brackets, &in_lines)) return found;
  // Without brackets, a comma is part of a name.
  std::ranges::replace(in_lines, ',', '\x1f');
  const std::string entries(trimmed(in_brackets + in_lines));
  re2::StringPiece rest(entries);
  for (std::string number, doubly, singly, bare;
       RE2::Consume(&rest, kEntry, &number, &doubly, &singly, &bare);) {
    std::string name = doubly + singly + std::string(trimmed(bare));
    std::ranges::replace(name, '\x1f', ',');
    found.names.emplace(parse_integer(number).value_or(std::ssize(found.names)), std::move(name));
  }
  return found;
}

YoloClasses yolo_classes_of(const fs::path& labels) {
  if (lower_extension(labels.string()) != ".txt") return {};
  // Listing the folder for each of its files would take quadratic time.
  using Clock = std::chrono::steady_clock;
  thread_local std::tuple<fs::path, Clock::time_point, YoloClasses> last;
  auto& [of, until, classes] = last;
  if (of == labels.parent_path() && Clock::now() < until) return classes;
  classes = {};
  until = {};  // in case of an error
  fs::path folder = labels.has_parent_path() ? labels.parent_path() : ".";
  for (int level = 0; level < 4 && classes.names.empty(); ++level, folder /= "..")
    classes = yolo_classes_in(folder);
  of = labels.parent_path();
  until = Clock::now() + std::chrono::seconds(1);
  return classes;
}

bool starts_like_yolo(std::string_view text) {
  static const RE2 kLine(R"(\d+(\.0*)?([ \t]+[\d.eE-]+){4,}[ \t\r]*(\n|$))");
  re2::StringPiece start = trimmed(text);
  return RE2::Consume(&start, kLine);
}

void read_yolo_outlines(std::string_view text, const YoloClasses& classes, OutlineList& list) {
  static const RE2 kWord(R"(\s*(\S+))");
  constexpr std::size_t kNumbersOfBox = 6;  // with the class, and perhaps a confidence
  constexpr double kFarOutside = 2;
  list.found.format = OutlineFormat::yolo;
  list.found.width = list.found.height = kYoloEdge;
  std::size_t lines = 0, boxes = 0;
  for (std::size_t number = 0; const std::string& line : split_text(text, '\n')) {
    std::vector<std::string> words;
    re2::StringPiece rest(line);
    for (std::string word; RE2::Consume(&rest, kWord, &word);) words.push_back(word);
    ++number;
    if (words.empty()) continue;
    ++lines;
    boxes += words.size() <= kNumbersOfBox ? 1 : 0;
    list.attempt("line " + std::to_string(number), [&] {
      if (words.size() <= kNumbersOfBox) throw InvalidOutline("it is a box, not a polygon");
      OutlineCorners corners;
      for (std::size_t i = 1; i + 1 < words.size(); i += 2) {
        const double x = coordinate_in(words[i]), y = coordinate_in(words[i + 1]);
        if (std::max(x, y) > kFarOutside)
          throw InvalidOutline("its coordinates must be shares of the image's edges, from 0 to 1");
        corners.push_back({x * kYoloEdge, y * kYoloEdge});
      }
      const auto name =
          classes.names.find(parse_integer(words[0].substr(0, words[0].find('.'))).value_or(-1));
      if (name == classes.names.end())
        throw InvalidOutline(classes.file.filename().string() + " names no class " + words[0]);
      list.add(name->second, corners);
    });
  }
  if (lines > 0 && (boxes == lines || classes.has_key_points)) {
    list.refuse_format(std::string("a file of YOLO with ") +
                       (boxes == lines ? "boxes" : "key points") +
                       ", which outline no area; export polygons or masks instead");
  }
  if (classes.names.empty()) {
    list.refuse_format(
        "a file of YOLO, which names no classes; put its data.yaml, with the key names, into the "
        "folder above");
  }
}

}  // namespace frag
