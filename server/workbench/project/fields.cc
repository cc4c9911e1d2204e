// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/fields.h"

#include <re2/re2.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>

#include "libfrag/base/file.h"
#include "libfrag/base/scattered.h"
#include "libfrag/ingest/read/group_channels.h"
#include "libfrag/ingest/survey/proposal.h"
#include "libfrag/labels/file_walk.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;
using FieldsByFile = std::map<std::string, std::vector<fs::path>>;

std::vector<ChannelField> whole_fields(const std::vector<std::string>& names,
                                       const std::vector<std::string>& marks) {
  std::vector<ChannelField> fields = find_channel_fields(names, marks).fields;
  std::erase_if(fields, [](const ChannelField& one) { return !one.problem.empty(); });
  return fields;
}

// As in a_D.tif and a_F.tif, which may also be the parts of a specimen.
std::vector<std::string> last_letters(const std::string& image,
                                      const std::vector<std::string>& names) {
  constexpr std::size_t kMost = 6;
  static const RE2 kEnding(R"((.*)([-_ ][A-Za-z]\.)([^./]+))");
  std::string start, own_start, mark, ending, own_ending;
  std::vector<std::string> marks;
  if (!RE2::FullMatch(image, kEnding, &own_start, &mark, &own_ending)) return {};
  for (const std::string& name : names) {
    if (RE2::FullMatch(name, kEnding, &start, &mark, &ending) && start == own_start &&
        ending == own_ending)
      marks.push_back(mark);
  }
  return marks.size() > 1 && marks.size() <= kMost ? marks : std::vector<std::string>();
}

FieldsByFile fields_in(const fs::path& folder, const Settings& settings) {
  const Recipe recipe = settings.recipe();
  FieldsByFile fields;
  if (!recipe.labels.table.empty() && fs::exists(folder / recipe.labels.table)) {
    for (LabelledFile& row : settings.scan(folder).files)
      fields[row.name] = std::move(row.channel_files);
  }
  const FolderWalk walk = walk_folder(folder, "", recipe.links == FolderLinks::all);
  for (const ChannelField& field : fields_at_any_depth(walk.files, recipe.channel_files)) {
    if (!field.problem.empty()) continue;
    std::vector<fs::path> files;
    files.reserve(field.files.size());
    for (const std::string& name : field.files) files.push_back(folder / name);
    for (const std::string& name : field.files) fields.emplace(name, files);
  }
  return fields;
}

}  // namespace

std::vector<ChannelField> fields_at_any_depth(const std::vector<std::string>& names,
                                              const std::vector<std::string>& marks) {
  std::map<std::string, std::vector<std::string>> below;  // the rest of each name, by its folders
  for (const std::string& name : names) {
    std::size_t start = 0;
    do {
      below[name.substr(0, start)].push_back(name.substr(start));
      start = name.find('/', start) + 1;
    } while (start > 0);
  }
  std::vector<ChannelField> all;
  for (const auto& [folder, own] : below) {
    for (ChannelField& field : find_channel_fields(own, marks).fields) {
      for (std::string& file : field.files) file.insert(0, folder);
      all.push_back(std::move(field));
    }
  }
  return all;
}

// A page asks for many thumbnails at once, so one walk of the folder serves for a moment.
LabelledFile field_of(const fs::path& folder, const std::string& name, const Settings& settings) {
  using Clock = std::chrono::steady_clock;
  static std::mutex mutex;
  static std::string walked;
  static Clock::time_point until;
  static FieldsByFile fields;
  LabelledFile entry;
  entry.path = folder / name;
  entry.name = name;
  if (settings.recipe().channel_files.empty()) return entry;
  const std::string key = folder.string() + settings.keys.dump();
  const std::lock_guard lock(mutex);
  if (key != walked || Clock::now() > until || !fields.contains(name)) {
    fields = fields_in(folder, settings);
    walked = key;
    until = Clock::now() + std::chrono::seconds(3);
  }
  entry.channel_files = fields[name];
  return entry;
}

LabelledFile link_field(const fs::path& folder, const std::string& name, const Settings& settings,
                        const fs::path& to) {
  const auto link = [&](fs::path& file) {
    const fs::path made = to / file.lexically_relative(folder);
    make_folders(made.parent_path());
    if (!fs::is_symlink(made)) fs::create_symlink(file, made);
    file = made;
  };
  LabelledFile entry = field_of(folder, name, settings);
  link(entry.path);
  std::ranges::for_each(entry.channel_files, link);
  return entry;
}

Json propose_channel_files(const std::vector<std::string>& names) {
  constexpr std::uint64_t kTried = 8;
  constexpr const char* kRandomPart = "[0-9A-F-]{36}";  // MetaMorph's, which differs in every file
  for (const bool is_likely : {true, false}) {
    for (const std::uint64_t i : scattered(names.size(), kTried)) {
      std::vector marks = (is_likely ? marks_of_channels : last_letters)(names[i], names);
      for (std::string& mark : marks) {
        mark = literal_expression(mark);
        RE2::Replace(&mark, std::string(kRandomPart) + "$", kRandomPart);
      }
      const std::vector<ChannelField> fields = whole_fields(names, marks);
      if (fields.empty() || 2 * fields.size() * marks.size() < names.size()) continue;
      return {{"marks", marks},
              {"fields", fields.size()},
              {"files", fields.front().files},
              {"is_likely", is_likely}};
    }
  }
  return {};
}

}  // namespace frag::workbench
