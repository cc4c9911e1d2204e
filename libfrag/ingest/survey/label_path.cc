// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/label_path.h"

#include <filesystem>

#include "libfrag/dataset/recipe/label_rule.h"

namespace frag {
namespace {

// The file that `text` names, or the folders of a pattern before its first field. Empty if it is no
// relative path.
std::string fixed_part_of_labels(const std::string& text) {
  if (text == "folder" || text == "set" || text.starts_with('/') ||
      text.find("(?P<") != std::string::npos)
    return "";
  const std::size_t field = text.find('{');
  return field == std::string::npos ? text : text.substr(0, text.rfind('/', field) + 1);
}

}  // namespace

std::vector<std::string> settle_label_path(std::vector<KeyText>& keys, const GivenImages& images) {
  namespace fs = std::filesystem;
  std::vector<std::string> notes;
  for (auto& [key, text] : keys) {
    const std::string fixed = key == "labels" ? fixed_part_of_labels(text) : "";
    std::error_code absent;
    if (fixed.empty() || !fs::exists(fixed, absent) || !fs::is_directory(images.folder(), absent))
      continue;
    const fs::path below = images.folder() / fixed;
    if (!fs::exists(below, absent)) {
      // The file itself may be a link to one with another ending.
      const fs::path folder = fs::canonical(fs::absolute(fixed).parent_path());
      const fs::path start = images.is_unpacked() ? folder : fs::relative(folder, images.folder());
      text = (start / (fs::path(fixed).filename().string() + text.substr(fixed.size())))
                 .lexically_normal();
    } else if (!fs::equivalent(below, fixed, absent)) {
      notes.push_back("--labels means " + fixed +
                      " among the images, not in the current folder; for " + "that one, give " +
                      fs::absolute(text).lexically_normal().string());
    }
  }
  return notes;
}

}  // namespace frag
