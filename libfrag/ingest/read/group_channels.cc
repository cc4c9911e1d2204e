// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/group_channels.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/read/group_rule.h"

namespace frag {
namespace {

// The part of a name that differs between the channels of a field.
struct ChannelMark {
  const char* text;
  const char* after = "";  // what precedes it; so "patch1" and "pic1" have no mark
};
constexpr const char* kNoLetterBefore = "(?:^|[^A-Za-z])";
constexpr auto kChannelMarks = std::to_array<ChannelMark>({
    {R"((?i:ch|chan|channel)[-_ ]?\d+)", kNoLetterBefore},  // Opera, Leica, Keyence, Micro-Manager
    {R"(_w\d(?:[0-9A-F-]{36}|[A-Za-z][^_./]*)?)"},  // MetaMorph, with a random id or a filter
    {R"(C\d-)", "(?:^|/)"},                         // Fiji
    {R"(c0?\d)", R"((?:[-_ ]|[stzmy]\d+))"},        // ZEN, NIS
    {R"(C(?:=|00)\d)", "[-_ ]"},                    // Bio-Formats, Olympus
    {R"(d\d\.)", R"(f\d\d)"},                       // Cellomics
    {R"(A\d\dZ\d+C\d\d)"},                          // Yokogawa
    {R"(wv [^)]+)"},                                // IN Cell
    {R"((?i:dapi|hoechst|fitc|tritc|e?[gyrc]fp|mcherry|cy[2357]|tx?red|(?:af|alexa)\d{3}|\d{3}nm|)"
     R"(red|green|blue|yellow|bf|brightfield|phase|dic|dna|actin|tubulin)[-_ ./])",
     kNoLetterBefore},
});

using Field = std::vector<std::uint32_t>;  // its sources

// The fields that `mark` makes within each class. A quarter of the sources must be in fields,
// because running numbers and words also match a mark now and then.
std::vector<Field> fields_by(const ChannelMark& mark, std::span<const std::string> names,
                             std::span<const std::uint32_t> classes) {
  const RE2 pattern(std::string("(") + mark.after + ")" + mark.text);
  std::map<std::pair<std::uint32_t, std::string>, Field> by_name;
  for (std::uint32_t i = 0; i < names.size(); ++i) {
    if (!RE2::PartialMatch(names[i], pattern)) continue;
    std::string name = names[i];
    RE2::GlobalReplace(&name, pattern, "\\1\n");
    by_name[{classes[i], name}].push_back(i);
  }
  constexpr std::size_t kMostFilesOfField = 64;
  std::vector<Field> fields;
  std::size_t members = 0;
  for (const auto& [name, field] : by_name) {
    std::set<std::string_view> files;  // the pages of a file may have one name
    for (const std::uint32_t i : field) files.insert(names[i]);
    if (files.size() < 2 || files.size() > kMostFilesOfField) continue;
    members += fields.emplace_back(field).size();
  }
  if (4 * members < names.size()) fields.clear();
  return fields;
}

// The number of groups that `expression` makes of the fields; 0 if it divides one.
std::size_t groups_of_fields(const std::string& expression, const SourceTable& sources,
                             const std::vector<Field>& fields) {
  const GroupRule rule("(?s)" + expression);  // a name may have a line end
  std::set<std::string> groups;
  for (const Field& field : fields) {
    const std::string group = rule.group_of(std::string(sources.name(field[0])));
    for (const std::size_t i : field) {
      if (rule.group_of(std::string(sources.name(i))) != group) return 0;
    }
    groups.insert(group);
  }
  return groups.size();
}

// Captures the text before the mark or that after it, whichever tells more fields apart. Both
// expressions match every name.
std::string advice_on_fields(const std::string& mark, const SourceTable& sources,
                             const std::vector<Field>& fields) {
  const std::string before = "^(.+?)(?:" + mark + "|$)";
  const std::string after = "^(?:.*" + mark + ")?(.+)";
  const std::size_t by_start = groups_of_fields(before, sources, fields);
  const std::size_t by_end = groups_of_fields(after, sources, fields);
  if (std::max(by_start, by_end) < std::min<std::size_t>(2, fields.size())) return spelled("group");
  return spelled("group", by_start >= by_end ? before : after);
}

}  // namespace

std::vector<std::string> marks_of_channels(const std::string& image,
                                           const std::vector<std::string>& names) {
  std::vector<ChannelMark> kinds(kChannelMarks.begin(), kChannelMarks.end());
  kinds.push_back({R"(_00[01]\d\.)"});  // nnU-Net; by itself, it would be any running number
  for (const ChannelMark& kind : kinds) {
    const RE2 pattern(std::string("(.*") + kind.after + ")(" + kind.text + ")(.*)");
    std::string before, mark, after;
    if (!RE2::FullMatch(image, pattern, &before, &mark, &after)) continue;
    std::vector<std::string> marks;
    for (auto at = std::ranges::lower_bound(names, before);
         at != names.end() && at->starts_with(before); ++at) {
      std::string start, end;
      if (RE2::FullMatch(*at, pattern, &start, &mark, &end) && start == before && end == after)
        marks.push_back(mark);
    }
    if (marks.size() > 1 && std::ssize(marks) <= kMostChannels) return marks;
  }
  return {};
}

std::vector<SourcePair> pairs_of_channel_files(std::span<const std::string> names,
                                               std::span<const std::uint32_t> classes) {
  std::vector<SourcePair> pairs;
  for (const ChannelMark& mark : kChannelMarks) {
    const std::vector<Field> fields = fields_by(mark, names, classes);
    // If a class had only one field, its mark would more likely be a running number.
    std::map<std::uint32_t, int> of_class;
    for (const Field& field : fields) ++of_class[classes[field[0]]];
    for (const Field& field : fields) {
      for (std::size_t k = 1; k < field.size() && of_class[classes[field[0]]] > 1; ++k)
        pairs.emplace_back(field[0], field[k]);
    }
  }
  return pairs;
}

std::string note_on_channel_files(const SourceTable& sources) {
  std::vector<std::string> names;
  std::vector<std::uint32_t> classes;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    names.emplace_back(sources.name(i));
    classes.push_back(sources[i].class_number);
  }
  for (const ChannelMark& mark : kChannelMarks) {
    std::vector<Field> fields = fields_by(mark, names, classes);
    std::erase_if(fields, [&](const Field& field) {
      return std::ranges::all_of(
          field, [&](std::uint32_t i) { return sources.group(i) == sources.group(field[0]); });
    });
    if (fields.empty()) continue;
    return "files such as " + std::string(sources.name(fields[0][0])) + " and " +
           std::string(sources.name(fields[0][1])) +
           " look like channels of one field, but are different groups, so a field can be in "
           "several splits (" +
           count_of(fields.size(), "field") + "); keep them together with " +
           advice_on_fields(mark.text, sources, fields) +
           ", or join them with <channel_files>"_spelled;
  }
  return {};
}

}  // namespace frag
