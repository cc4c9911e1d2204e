// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/work_folder.h"

#include <algorithm>

#include "libfrag/dataset/layout.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/labels/image_files.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostImages = 300;

bool is_result(const fs::path& folder) {
  return is_dataset_folder(folder) || fs::exists(folder / "weights.safetensors");
}

}  // namespace

WorkFolder::WorkFolder(const fs::path& path) {
  if (!fs::is_directory(path))
    throw Error(Errc::not_found, path.string() + ": there is no such folder");
  path_ = fs::canonical(path);
}

fs::path WorkFolder::find(const std::string& name) const {
  std::error_code absent;
  const fs::path found = fs::canonical(path_ / name, absent);
  if (absent || !is_within(found, path_))
    throw http::HttpError(404, "there is no \"" + name + "\" in " + path_.string());
  return found;
}

Json WorkFolder::list(const std::string& name) const {
  const fs::path folder = find(name);
  if (!fs::is_directory(folder)) throw http::HttpError(404, "\"" + name + "\" is not a folder");
  const FolderWalk walk = walk_folder(folder);
  Json folders = Json::array(), images = Json::array();
  std::vector<std::string> results;
  for (const std::string& one : walk.folders) {
    if (is_result(folder / one)) {
      results.push_back(one);
    } else {
      folders.push_back(one.substr(0, one.size() - 1));
    }
  }
  std::size_t all = 0;
  for (const std::string& file : walk.files) {
    const auto is_in = [&file](const std::string& result) { return file.starts_with(result); };
    if (std::ranges::any_of(results, is_in)) continue;
    if (kind_of_file(folder, file).is != FileKind::image) continue;
    if (++all <= kMostImages) images.push_back(file);
  }
  return {{"path", name}, {"folders", folders}, {"images", images}, {"all_images", all}};
}

}  // namespace frag::workbench
