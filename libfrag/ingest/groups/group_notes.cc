// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/group_notes.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/read/group_channels.h"

namespace frag {
namespace {

constexpr const char* kButInMasks =
    "; this counts the class that dominates a fragment, and frag info counts those in the masks";

// The first 20 parts, and how many more there are.
std::string shortened(std::vector<std::string> parts, std::string_view separator) {
  const std::size_t more = parts.size() - std::min<std::size_t>(parts.size(), 20);
  parts.resize(parts.size() - more);
  return join(parts, separator) + (more > 0 ? " and " + format_count(more) + " more" : "");
}

std::string note_on_classes(const Catalog& catalog) {
  struct Spread {
    std::set<std::string_view> groups, splits;
  };
  std::vector<Spread> spreads(catalog.classes().size());
  for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
    for (const ClassRun& run : catalog.runs(i)) {
      spreads[run.class_number].groups.insert(catalog.sources().group(i));
      spreads[run.class_number].splits.insert(catalog.sources().split(i));
    }
  }
  // Classes, by the splits that lack them and the number of their groups.
  std::map<std::pair<std::vector<std::string>, std::size_t>, std::vector<std::string>> lacking;
  for (std::size_t number = 0; number < spreads.size(); ++number) {
    std::vector<std::string> without = catalog.splits();
    std::erase_if(without, [&spread = spreads[number]](const std::string& split) {
      return spread.splits.count(split) > 0;
    });
    const std::size_t groups = spreads[number].groups.size();
    if (groups > 0 && !without.empty())
      lacking[{without, groups}].push_back(in_quotes(catalog.classes()[number]));
  }
  std::vector<std::string> parts;
  for (const auto& [key, classes] : lacking) {
    const auto& [without, groups] = key;
    parts.push_back(shortened(without, ", ") + (without.size() == 1 ? " has no " : " have no ") +
                    shortened(classes, ", ") + " (" + count_of(groups, "specimen") + " for " +
                    count_of(catalog.splits().size(), "split") + ")");
  }
  return shortened(parts, "; ") + (catalog.has_masks() && !parts.empty() ? kButInMasks : "");
}

// Names of groups that a table or an expression gave.
std::set<std::string> named_groups(const SourceTable& sources) {
  std::set<std::string> names;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const std::string_view name = sources.name(i), group = sources.group(i);
    const bool is_file =
        name.starts_with(group) && (name.size() == group.size() || name[group.size()] == '#');
    if (!is_file) names.emplace(group);
  }
  return names;
}

std::string note_on_case(const std::string& what, const std::set<std::string>& names) {
  std::map<std::string, std::string> first_of;  // by what is equal in both
  std::vector<std::string> pairs;
  for (const std::string& name : names) {
    const auto [first, fresh] = first_of.emplace(without_case(name), name);
    if (!fresh) pairs.push_back(in_quotes(first->second) + " and " + in_quotes(name));
  }
  if (pairs.empty()) return {};
  return what + " that differ only by letter case: " + shortened(pairs, ", ") +
         "; if they mean the same, give them one spelling and cut again";
}

}  // namespace

std::string note_on_named_classes(const Catalog& catalog) {
  const LabelRule& rule = catalog.recipe().labels;
  if (rule.within_sources() && catalog.labels()->empty()) return {};
  std::set<std::string> found;
  for (const std::string& name : catalog.classes()) found.insert(normal_form(name));
  std::vector<std::string> missing;
  for (const std::string& name : named_classes(rule)) {
    if (!found.contains(normal_form(name))) missing.push_back(in_quotes(name));
  }
  if (missing.empty()) return {};
  return "the recipe names " + shortened(missing, ", ") + ", but no fragment has " +
         (missing.size() == 1 ? "this class" : "these classes") +
         (catalog.has_masks() ? kButInMasks : "");
}

std::vector<std::string> notes_on_groups(const Catalog& catalog) {
  std::vector<std::string> notes = {
      note_on_classes(catalog), note_on_named_classes(catalog),
      note_on_case("classes", {catalog.classes().begin(), catalog.classes().end()})};
  if (!catalog.anonymous()) {
    notes.push_back(note_on_case("groups", named_groups(catalog.sources())));
    notes.push_back(note_on_channel_files(catalog.sources()));
  }
  std::erase(notes, "");
  return notes;
}

void explain_groups(const SourceScan& scan, const std::function<void()>& split) {
  try {
    split();
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input || scan.about_groups.empty()) throw;
    throw Error(error.code(), error.what() + ("; " + scan.about_groups));
  }
}

}  // namespace frag
