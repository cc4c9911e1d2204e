// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/group_channels.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <format>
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
    {R"((?i:dapi|hoechst|fitc|tritc|e?[gyrc]fp|mcherry|cy[2357]|tx?red|(?:af|alexa)\d{3}|)"
     R"((?-i:\d{3}nm)|red|green|blue|yellow|bf|brightfield|phase|dic|dna|actin|tubulin)[-_ ./])",
     kNoLetterBefore},
});

using TornField = std::vector<std::string>;  // the names of its sources

// The fields whose files are in several groups. A quarter of the sources must be in fields, because
// running numbers and words also match a mark now and then.
std::vector<TornField> torn_fields(std::span<const std::string> names,
                                   std::span<const std::string> groups, const SourceTable& sources,
                                   const ChannelMark& mark) {
  const RE2 pattern(std::string("(") + mark.after + ")(" + mark.text + ")");
  std::map<std::pair<std::uint32_t, std::string>, std::vector<std::size_t>> fields;
  for (std::size_t i = 0; i < names.size(); ++i) {
    re2::StringPiece found;
    if (!RE2::PartialMatch(names[i], pattern, nullptr, &found)) continue;
    if (RE2::FullMatch({found.end() - 1, 2}, R"(\d\d)")) continue;  // the start of a longer number
    std::string name = names[i];
    RE2::GlobalReplace(&name, pattern, "\\1\n");
    fields[{sources[i].class_number, name}].push_back(i);
  }
  constexpr std::size_t kMostFilesOfField = 64;
  std::vector<TornField> torn;
  std::size_t members = 0;
  for (const auto& entry : fields) {
    const std::vector<std::size_t>& field = entry.second;
    if (field.size() < 2 || field.size() > kMostFilesOfField) continue;
    members += field.size();
    if (std::ranges::all_of(field, [&](std::size_t i) { return groups[i] == groups[field[0]]; }))
      continue;
    torn.emplace_back();
    for (const std::size_t i : field) torn.back().push_back(names[i]);
  }
  if (4 * members < names.size()) torn.clear();
  return torn;
}

// The number of groups that `expression` makes of the fields; 0 if it divides one.
std::size_t groups_of_fields(const std::string& expression, const std::vector<TornField>& fields) {
  const GroupRule rule("(?s)" + expression);  // a name may have a line end
  std::set<std::string> groups;
  for (const TornField& field : fields) {
    const std::string group = rule.group_of(field[0]);
    for (const std::string& name : field) {
      if (rule.group_of(name) != group) return 0;
    }
    groups.insert(group);
  }
  return groups.size();
}

// Captures the text before the mark or that after it, whichever tells more fields apart. Both
// expressions match every name.
std::string expression_of_fields(const std::string& mark, const std::vector<TornField>& fields) {
  const std::string before = "^(.+?)(?:" + mark + "|$)";
  const std::string after = "^(?:.*" + mark + ")?(.+)";
  const std::size_t by_start = groups_of_fields(before, fields);
  const std::size_t by_end = groups_of_fields(after, fields);
  if (std::max(by_start, by_end) < std::min<std::size_t>(2, fields.size())) return {};
  return by_start >= by_end ? before : after;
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

std::optional<TornChannels> find_torn_channels(std::span<const std::string> names,
                                               std::span<const std::string> groups,
                                               const SourceTable& sources) {
  for (const ChannelMark& mark : kChannelMarks) {
    std::vector<TornField> fields = torn_fields(names, groups, sources, mark);
    if (fields.empty()) continue;
    std::ranges::sort(fields[0]);
    return TornChannels{
        .statement = std::format("files such as {} and {} look like channels of one field, but are "
                                 "different groups, so a field can be in several splits ({})",
                                 fields[0][0], fields[0][1], count_of(fields.size(), "field")),
        .fields = fields.size(),
        .expression = expression_of_fields(mark.text, fields),
        .marks = marks_of_channels(fields[0][0], fields[0])};
  }
  return std::nullopt;
}

std::string note_on_channel_files(const SourceTable& sources) {
  std::vector<std::string> names, groups;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    names.emplace_back(sources.name(i));
    groups.emplace_back(sources.group(i));
  }
  const std::optional<TornChannels> torn = find_torn_channels(names, groups, sources);
  if (!torn) return {};
  return torn->statement + "; keep them together with " +
         (torn->expression.empty() ? spelled("group") : spelled("group", torn->expression)) +
         ", or join them with <channel_files>"_spelled;
}

}  // namespace frag
