// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/outlines/annotations.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/labels/outlines/outline_list.h"
#include "libfrag/labels/outlines/outline_readers.h"
#include "libfrag/labels/outlines/packed_outlines.h"
#include "libfrag/labels/outlines/saved_outlines.h"
#include "libfrag/labels/outlines/yolo_outlines.h"

namespace frag {
namespace {

constexpr std::uint64_t kMaxBytes = std::uint64_t{1} << 30;

// In any encoding, after blanks and a byte order mark.
bool starts_like_xml(std::string_view start) {
  using std::string_view_literals::operator""sv;
  const std::size_t first = start.find_first_not_of(" \t\r\n\0\xef\xbb\xbf\xfe\xff"sv);
  return first != std::string_view::npos && start[first] == '<';
}

void read_unpacked(std::string_view bytes, const std::string& name, OutlineList& list,
                   const YoloClasses& of_yolo = {}) {
  if (is_imagej_roi(bytes)) return read_imagej_outlines({{name, std::string(bytes)}}, list);
  if (bytes.starts_with("\xac\xed")) {
    list.refuse_format(
        "a file of Java objects, such as QuPath's .qpdata; in QuPath, choose File, Export objects "
        "as GeoJSON");
  }
  std::string converted;
  const std::string_view text = outline_text(bytes, converted);
  // YOLO has an empty file for an image without objects.
  if (starts_like_yolo(text) || (trimmed(text).empty() && lower_extension(name) == ".txt"))
    return read_yolo_outlines(text, of_yolo, list);
  if (trimmed(text).empty()) list.refuse("not JSON or XML: the file is empty; export it again");
  if (trimmed(text).starts_with('<')) return read_xml_outlines(trimmed(text), list);
  read_json_outlines(text, list);
}

// ImageJ packs a file per outline, QuPath one GeoJSON.
void read_zip(std::string_view bytes, OutlineList& list) {
  std::vector<PackedFile> files = unzip_outlines(bytes, list);
  const auto is_roi = [](const PackedFile& file) { return lower_extension(file.name) == ".roi"; };
  if (std::any_of(files.begin(), files.end(), is_roi)) return read_imagej_outlines(files, list);
  if (files.size() != 1) {
    list.refuse("a zip file with " + count_of(files.size(), "file") +
                "; it must hold ImageJ's .roi files or one file of outlines");
  }
  read_unpacked(files.front().bytes, files.front().name, list);
}

Annotations parse_with(std::string_view bytes, const std::string& name, Decoder decoder,
                       const YoloClasses& of_yolo) {
  OutlineList list(name, decoder);
  if (bytes.starts_with("PK")) {
    read_zip(bytes, list);
  } else if (bytes.starts_with("\x1f\x8b")) {
    read_unpacked(gunzip_outlines(bytes, list), std::filesystem::path(name).stem().string(), list);
  } else {
    read_unpacked(bytes, name, list, of_yolo);
  }
  return std::move(list.found);
}

// People draw a frame around the part that they label. It is a box that is alone or holds another
// outline, or any outline around several.
std::vector<bool> frames_among(const std::vector<Region>& all) {
  constexpr std::size_t kMostFrames = 64;
  constexpr std::ptrdiff_t kSeveral = 3;
  std::vector<RingBounds> bounds;
  bounds.reserve(all.size());
  for (const Region& one : all) bounds.emplace_back(one.rings.front());
  std::vector<std::size_t> widest(all.size());
  std::iota(widest.begin(), widest.end(), 0);
  std::ranges::stable_sort(widest, {},
                           [&](std::size_t i) { return bounds[i].low.x - bounds[i].high.x; });
  widest.resize(std::min(widest.size(), kMostFrames));
  std::vector<bool> frames(all.size());
  for (const std::size_t i : widest) {
    const RingBounds& own = bounds[i];
    const auto within =
        std::ranges::count_if(bounds,
                              [&](const RingBounds& one) {
                                return one.low.x >= own.low.x && one.low.y >= own.low.y &&
                                       one.high.x <= own.high.x && one.high.y <= own.high.y;
                              }) -
        1;
    const bool is_box = std::ranges::all_of(all[i].rings.front(), [&](const AnnotationPoint& one) {
      return (one.x == own.low.x || one.x == own.high.x) &&
             (one.y == own.low.y || one.y == own.high.y);
    });
    frames[i] = within >= kSeveral || (is_box && (within > 0 || all.size() == 1));
  }
  return frames;
}

}  // namespace

Annotations parse_annotations(std::string_view bytes, const std::string& name, Decoder decoder) {
  return parse_with(bytes, name, decoder, {});
}

Annotations read_annotations(const std::filesystem::path& path, Decoder decoder) {
  if (const FileReader file(path); starts_like_xml(file.first(4096))) {
    const std::string name = path.string();
    require_xml_within_limit(file.size(), OutlineList(name, decoder));
  }
  return parse_with(read_file(path, kMaxBytes), path.string(), decoder, yolo_classes_of(path));
}

Annotations with_unnamed_objects(Annotations annotations) {
  const auto is_object = [](const Region& one) {
    return one.class_name.find('*') == std::string::npos && !is_ground({}, one.class_name);
  };
  if (std::ranges::any_of(annotations.regions, is_object)) return annotations;
  const std::vector<bool> frames = frames_among(annotations.unknown);
  annotations.unclassified = 0;
  std::size_t next = 0;
  for (Region& one : std::exchange(annotations.unknown, {})) {
    const bool is_frame = frames[next++], stays = is_frame || one.is_unread;
    annotations.unclassified += is_frame && !one.is_unread ? 1 : 0;
    if (!stays) one.class_name = "object";
    (stays ? annotations.unknown : annotations.regions).push_back(std::move(one));
  }
  return annotations;
}

}  // namespace frag
