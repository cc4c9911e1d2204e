// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/file_state.h"

#include <sys/stat.h>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/json.h"
#include "libfrag/labels/image_sets.h"
#include "libfrag/labels/outlines/yolo_outlines.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

std::int64_t change_of(const struct stat& status) {
  return status.st_mtim.tv_sec * std::int64_t{1000000000} + status.st_mtim.tv_nsec;
}

// Size and modification time; null if the file does not exist.
Json look_at(const fs::path& path) {
  struct stat status {};
  if (path.empty() || ::stat(path.c_str(), &status) != 0) return nullptr;
  return {path.string(), status.st_size, change_of(status)};
}

template <class T>
Json or_null(const std::optional<T>& value) {
  return value ? Json(*value) : Json(nullptr);
}

}  // namespace

std::vector<fs::path> further_label_files(const LabelledFile& entry) {
  const fs::path of_yolo = yolo_classes_of(entry.labels).file;
  std::vector<fs::path> files = of_yolo.empty() ? entry.class_masks : std::vector{of_yolo};
  if (!entry.region.empty()) files.push_back(entry.region);
  return files;
}

FileState state_of(std::span<const LabelledFile> entries, const LabelRule& rule) {
  const fs::path& path = entries.front().path;
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) throw_errno("stat", path);
  Json said = Json::array();
  for (const LabelledFile& entry : entries) {
    Json box = nullptr;
    if (entry.box) box = {entry.box->x, entry.box->y, entry.box->width, entry.box->height};
    said.push_back({entry.class_name, or_null(entry.group), or_null(entry.split),
                    or_null(entry.page), box, look_at(entry.labels)});
    if (entry.micrometres_per_pixel > 0) said.back().push_back(entry.micrometres_per_pixel);
  }
  for (const fs::path& channel : entries.front().channel_files) said.push_back(look_at(channel));
  for (const fs::path& more : further_label_files(entries.front())) said.push_back(look_at(more));
  if (rule.from == LabelsFrom::set) {
    for (const fs::path& beside : label_files_of_set(path)) said.push_back(look_at(beside));
  }
  return {static_cast<std::uint64_t>(status.st_size), change_of(status),
          sha256_hex(json_text(said))};
}

}  // namespace frag
