// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/outlines/slices.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "libfrag/base/file.h"
#include "libfrag/image/formats/tiff_tags/ome.h"
#include "libfrag/image/formats/tiff_tags/tags.h"

namespace frag {
namespace {

struct StackDescription {
  std::string text;
  std::uint32_t samples = 1;
};

// Empty for a file that is not a TIFF.
StackDescription describe_stack(const std::filesystem::path& path) {
  constexpr std::uint64_t kDescription = 270, kSamples = 277, kMostBytes = std::uint64_t{64} << 20;
  const auto file = std::make_shared<const FileReader>(path);
  TiffTags tags(file, 0, file->size());
  StackDescription found;
  for (const TiffTag& tag : tags.next()) {
    if (tag.number == kSamples) found.samples = static_cast<std::uint32_t>(tags.integer(tag));
    if (tag.number == kDescription && tag.bytes <= kMostBytes && found.text.empty())
      found.text = tags.value(tag);
  }
  found.text.resize(std::min(found.text.size(), found.text.find('\0')));
  return found;
}

// In the order of their first directories, as pages are.
std::vector<StackSlice> ome_slices(const StackDescription& description) {
  constexpr std::uint32_t kMostPlanes = 1U << 20;
  std::map<std::uint32_t, StackSlice> found;
  std::int64_t series = 0;
  for (const OmeImage& image : read_ome(description.text, kMostPlanes, description.samples)) {
    std::set<std::pair<std::uint32_t, std::uint32_t>> seen;
    bool deep = false, long_in_time = false;
    for (const OmePlane& plane : image.planes) {
      deep = deep || plane.slice != image.planes.front().slice;
      long_in_time = long_in_time || plane.time != image.planes.front().time;
    }
    for (const OmePlane& plane : image.planes) {
      if (!seen.emplace(plane.slice, plane.time).second) continue;
      found[plane.directory] = {.series = series,
                                .z = plane.slice,
                                .t = plane.time,
                                .channels = std::max<std::int64_t>(1, std::ssize(image.channels)),
                                .number = std::ssize(seen) - 1,
                                .one_axis = !(deep && long_in_time)};
    }
    if (!seen.empty()) ++series;
  }
  std::vector<StackSlice> slices;
  slices.reserve(found.size());
  for (const auto& [directory, slice] : found) slices.push_back(slice);
  return slices;
}

std::int64_t imagej_size(const std::string& description, const std::string& axis) {
  std::int64_t size = 1;
  if (description.starts_with("ImageJ="))
    RE2::PartialMatch(description.substr(0, 4096), RE2("\n" + axis + R"(=(\d{1,9}))"), &size);
  return std::max<std::int64_t>(1, size);
}

}  // namespace

bool StackSlice::has(const AnnotationPlane& plane) const {
  constexpr std::int64_t kAny = AnnotationPlane::kAny;
  if (plane.z == kAny && plane.t == kAny)
    return plane.position == kAny || plane.position / channels == number;
  // ImageJ gives the position in any plain stack as depth alone.
  if (one_axis && plane.t == kAny) return plane.z == z + t;
  if (one_axis && plane.z == kAny && plane.t > 0) return plane.t == z + t;
  if ((plane.z == kAny || plane.z == z) && (plane.t == kAny || plane.t == t)) return true;
  return one_axis && plane.z == t && plane.t == z;
}

std::vector<StackSlice> slices_of_stack(const std::filesystem::path& path, std::uint32_t pages) {
  const StackDescription description = describe_stack(path);
  std::vector<StackSlice> slices = ome_slices(description);
  if (slices.size() >= pages) {
    slices.resize(pages);  // labels and overviews come last
    return slices;
  }
  const std::int64_t channels = imagej_size(description.text, "channels");
  std::int64_t depth = imagej_size(description.text, "slices");
  if (depth * imagej_size(description.text, "frames") != pages) depth = pages;
  slices.clear();
  for (std::int64_t page = 0; page < pages; ++page)
    slices.push_back({0, page % depth, page / depth, channels, page, depth == 1 || depth == pages});
  return slices;
}

}  // namespace frag
