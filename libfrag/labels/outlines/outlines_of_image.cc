// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/outlines/outlines_of_image.h"

#include <future>
#include <map>
#include <mutex>
#include <tuple>

#include "libfrag/base/error.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/outlines/annotations.h"

namespace frag {
namespace {

// It keeps an error too, so that a damaged file is not parsed for each image.
std::shared_future<Annotations> shared_outlines(const std::filesystem::path& path,
                                                Decoder decoder) {
  using Version = std::tuple<std::uintmax_t, std::filesystem::file_time_type, Decoder>;
  static std::mutex mutex;
  static std::map<std::filesystem::path, std::pair<Version, std::shared_future<Annotations>>> kept;
  std::error_code gone;  // reading reports it
  const Version version{file_size(path, gone), last_write_time(path, gone), decoder};
  const std::lock_guard lock(mutex);
  auto& [of, outlines] = kept[path];
  if (!outlines.valid() || of != version) {
    of = version;
    outlines = std::async(std::launch::deferred, read_annotations, path, decoder);
  }
  return outlines;
}

// Annotation tools keep other folders in front. These matter only if names repeat.
bool names_source(const std::string& listed, const std::string& name, bool has_namesake) {
  const std::string needed = has_namesake ? name : name.substr(name.rfind('/') + 1);
  return listed == needed || listed.ends_with("/" + needed);
}

Annotations listed_outlines(const Annotations& all, const LabelledFile& entry) {
  const std::string file = entry.labels.filename().string(), name = normal_form(entry.name);
  if (all.format != OutlineFormat::coco) {
    throw Error(Errc::bad_input, file +
                                     " would have the outlines of all images, which only COCO "
                                     "can; use {stem} in the pattern of --labels");
  }
  std::vector<const Annotations*> found;
  for (const Annotations& one : all.of_images) {
    if (one.image == name) return one;
    if (names_source(one.image, name, entry.has_namesake)) found.push_back(&one);
  }
  if (found.size() == 1) return *found.front();
  throw Error(Errc::bad_input,
              file + (found.empty() && !entry.has_namesake
                          ? " does not list it"
                          : " does not tell it from images of the same name; write the paths from "
                            "the folder of images as file_name"));
}

}  // namespace

Annotations outlines_of_image(const LabelledFile& entry, bool is_shared, Decoder decoder) {
  if (is_shared) return listed_outlines(shared_outlines(entry.labels, decoder).get(), entry);
  Annotations own = read_annotations(entry.labels, decoder);
  if (own.format != OutlineFormat::coco) return own;
  return own.of_images.size() == 1 ? own.of_images.front() : listed_outlines(own, entry);
}

}  // namespace frag
