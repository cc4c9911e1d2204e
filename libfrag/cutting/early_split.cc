// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cutting/early_split.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/cutting/group_rule.h"
#include "libfrag/image/formats/bio_formats.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/split/assign.h"

namespace frag {
namespace {

// The group expression may distinguish the pages of such a file.
bool may_have_pages(const std::string& name) {
  static const std::vector<std::string> kOnePage = {".jpg", ".jpeg", ".png",
                                                    ".bmp", ".pgm",  ".ppm"};
  return std::find(kOnePage.begin(), kOnePage.end(), lower_extension(name)) == kOnePage.end();
}

// Why a file is not an image, judging by its first bytes; empty if it is one.
std::string problem_of(const LabelledFile& file) {
  if (!may_read(file.path)) return "no permission to read it";
  if (vendor_format_of(file.name) != nullptr) return obstacle_to_converting(file.name);
  const std::string start = FileReader(file.path).first(kSniffedBytes);
  return sniff_format(start, file.name) ? "" : unknown_format(start);
}

}  // namespace

void require_possible_split(const std::vector<LabelledFile>& files, const Recipe& recipe) {
  const std::vector<SplitShare> splits = parse_split(recipe.split);
  const bool all_stated =
      std::all_of(files.begin(), files.end(), [](const auto& file) { return !!file.split; });
  if (all_stated || recipe.labels.from == LabelsFrom::set) return;
  const GroupRule rule(recipe.group);
  std::vector<SplitItem> items;
  for (const LabelledFile& file : files) {
    if (rule.is_given() && !file.group && may_have_pages(file.name)) return;
    SplitItem item{file.group ? *file.group : rule.group_of(file.name), 0, 1, std::nullopt};
    if (file.split) {
      const auto split = std::find_if(splits.begin(), splits.end(), [&file](const SplitShare& one) {
        return one.name == *file.split;
      });
      if (split == splits.end()) return;
      item.split = static_cast<std::uint32_t>(split - splits.begin());
    }
    items.push_back(std::move(item));
  }
  try {
    require_possible(items, splits);
  } catch (const Error& error) {
    // Groups may be missing because a file is not an image; the message then begins with it.
    const auto is_bad = [](const LabelledFile& file) { return !problem_of(file).empty(); };
    const auto bad = std::find_if(files.begin(), files.end(), is_bad);
    if (bad == files.end()) throw;
    throw Error(error.code(), bad->name + ": " + problem_of(*bad) + "; " + error.what());
  }
}

}  // namespace frag
