// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/layout.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <pugixml.hpp>
#include <string_view>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/formats/tiff_tags/microscope.h"
#include "libfrag/image/formats/tiff_tags/ome.h"

namespace frag {
namespace {

// Larger descriptions are ignored. Only the first one can describe a whole file.
constexpr std::uint64_t kMostFirst = std::uint64_t{64} << 20, kMostOther = std::uint64_t{1} << 20;

// How QPTIFF (PerkinElmer, Akoya) describes each directory.
struct QptiffPage {
  std::string type;  // "FullResolution", "ReducedResolution", "Thumbnail", "Overview", "Label"
  std::string channel;
};

struct Directory {
  std::uint64_t width = 0, height = 0, samples = 1, bits = 1;
  std::uint64_t pixels_at = 0;  // offset of the first strip
  std::uint64_t planes = 1;     // of a MetaMorph stack
  bool compressed = false;
  bool reduced = false, mask = false;
  bool measured = false;    // by a camera of Olympus SIS
  std::string description;  // of the first directory
  QptiffPage qptiff;
};

std::string description_of(const TiffTags& tags, const TiffTag& tag, std::uint64_t most) {
  if (tag.bytes > most) return {};
  std::string text = tags.value(tag);
  text.resize(std::min(text.size(), text.find('\0')));
  return text;
}

QptiffPage read_qptiff(std::string_view description) {
  pugi::xml_document document;
  if (description.find("PerkinElmer-QPI-ImageDescription") == std::string_view::npos ||
      !document.load_buffer(description.data(), description.size())) {
    return {};
  }
  const pugi::xml_node root = document.document_element();
  const std::string marker = root.child_value("Biomarker");
  return {root.child_value("ImageType"), marker.empty() ? root.child_value("Name") : marker};
}

Directory read_directory(const TiffTags& tags, const std::vector<TiffTag>& listed, bool first) {
  Directory directory;
  std::string description;
  for (const TiffTag& tag : listed) {
    switch (tag.number) {
      case 254:  // NewSubfileType
        directory.reduced = (tags.integer(tag) & 1) != 0;
        directory.mask = (tags.integer(tag) & 4) != 0;
        break;
      case 255:  // SubfileType, its predecessor
        directory.reduced = tags.integer(tag) == 2;
        break;
      case 256:
        directory.width = tags.integer(tag);
        break;
      case 257:
        directory.height = tags.integer(tag);
        break;
      case 258:
        directory.bits = tags.integer(tag);
        break;
      case 259:
        directory.compressed = tags.integer(tag) > 1;
        break;
      case 270:
        description = description_of(tags, tag, first ? kMostFirst : kMostOther);
        break;
      case 273:
        directory.pixels_at = tags.integer(tag);
        break;
      case 277:
        directory.samples = std::max<std::uint64_t>(1, tags.integer(tag));
        break;
      case 33629:  // MetaMorph's UIC2Tag: six 32-bit numbers per plane, counted as planes
        directory.planes = std::max<std::uint64_t>(1, tag.bytes / tag.value_bytes);
        break;
      case kOlympusSisTag:
        directory.measured = true;
        break;
      default:
        break;
    }
  }
  directory.qptiff = read_qptiff(description);
  if (first) directory.description = std::move(description);
  return directory;
}

// The number after "\nKEY=" in ImageJ's description, or `otherwise`.
std::uint64_t imagej_number(std::string_view description, const std::string& key,
                            std::uint64_t otherwise) {
  if (!description.starts_with("ImageJ=")) return otherwise;
  const std::size_t at = description.find("\n" + key + "=");
  if (at == std::string_view::npos) return otherwise;
  const std::string_view rest = description.substr(at + key.size() + 2);
  const auto number = parse_integer(std::string(rest.substr(0, rest.find_first_of("\r\n"))));
  return number && *number > 0 ? static_cast<std::uint64_t>(*number) : otherwise;
}

// ImageJ and MetaMorph write long stacks as one directory, followed by the pixels of all images.
void require_directories(const TiffTags& tags, const std::vector<Directory>& directories) {
  const Directory& first = directories.front();
  const std::uint64_t images =
      std::max(first.planes, imagej_number(first.description, "images", 1));
  constexpr std::uint64_t kMostEdge = 1 << 20, kMostImages = 1 << 20;
  if (directories.size() > 1 || images < 2 || first.compressed || images > kMostImages ||
      first.width > kMostEdge || first.height > kMostEdge) {
    return;
  }
  const std::uint64_t bytes = first.width * first.height * first.samples * first.bits / 8;
  // A single image extracted from a stack may still have the stack's description.
  if (!tags.reaches(first.pixels_at + images * bytes)) return;
  throw Error(Errc::bad_input, "a stack of " + std::to_string(images) +
                                   " images with a directory for the first alone, so that the "
                                   "others cannot be read; save it as OME-TIFF");
}

// The names that slide scanners and Bio-Formats give to images of the whole slide.
bool names_companion(std::string_view name) {
  constexpr std::string_view kNames[] = {"label",    "label image", "macro",         "macro image",
                                         "overview", "thumbnail",   "overview image"};
  return std::find(std::begin(kNames), std::end(kNames), without_case(name)) != std::end(kNames);
}

class Arranger {
 public:
  explicit Arranger(std::vector<Directory> directories)
      : directories_(std::move(directories)), taken_(directories_.size(), false) {}

  TiffLayout run(bool display_copies) {
    const Directory& first = directories_.front();
    const auto count = static_cast<std::uint32_t>(directories_.size());
    layout_.directories = count;
    for (const OmeImage& described :
         read_ome(first.description, count, static_cast<std::uint32_t>(first.samples)))
      take_ome(described);
    take_qptiff();
    take_imagej();
    if (!display_copies) pass_over_display_copies();
    for (std::uint32_t i = 0; i < count; ++i) {
      if (!taken_[i]) take_plain(i);
    }
    keep_one_image();
    std::stable_sort(layout_.images.begin(), layout_.images.end(),
                     [](const TiffImage& a, const TiffImage& b) {
                       return a.directories.front() < b.directories.front();
                     });
    return std::move(layout_);
  }

 private:
  void pass_over(std::uint32_t directory, std::string what, bool may_show_label) {
    taken_[directory] = true;
    layout_.companions.push_back({directory, std::move(what), may_show_label});
  }

  void take_ome(const OmeImage& described) {
    // By time and slice: the directories of all channels.
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::map<std::uint32_t, std::uint32_t>> found;
    for (const OmePlane& plane : described.planes) {
      if (taken_[plane.directory]) continue;
      if (names_companion(described.name)) {
        pass_over(plane.directory, without_case(described.name), true);
        continue;
      }
      taken_[plane.directory] = true;
      found[{plane.time, plane.slice}].emplace(plane.channel, plane.directory);
    }
    for (const auto& [place, channels] : found) {
      TiffImage image{{}, described.micrometres_per_pixel};
      std::vector<std::string> names;
      for (const auto& [channel, directory] : channels) {
        image.directories.push_back(directory);
        names.push_back(described.channels[channel]);
      }
      if (names.size() > layout_.channels.size()) layout_.channels = names;
      layout_.images.push_back(std::move(image));
    }
  }

  // The full-resolution pages of a QPTIFF are the channels of one image.
  void take_qptiff() {
    TiffImage image;
    std::vector<std::string> names;
    for (std::uint32_t i = 0; i < directories_.size(); ++i) {
      const auto& [type, channel] = directories_[i].qptiff;
      if (taken_[i] || type.empty()) continue;
      if (type != "FullResolution") {
        pass_over(i, without_case(type), type == "Label" || type == "Overview");
      } else if (directories_[i].samples == 1) {
        taken_[i] = true;
        image.directories.push_back(i);
        names.push_back(channel);
      }
    }
    if (image.directories.empty()) return;
    layout_.images.push_back(std::move(image));
    layout_.channels = std::move(names);
  }

  // ImageJ stores the channels of an image one after the other.
  void take_imagej() {
    const std::string& description = directories_.front().description;
    const std::uint64_t channels = imagej_number(description, "channels", 1);
    const std::size_t count = directories_.size();
    if (channels < 2 || channels > count || count % channels != 0 || taken_.front() ||
        imagej_number(description, "images", 0) != count) {
      return;
    }
    layout_.channels.assign(static_cast<std::size_t>(channels), {});
    for (std::uint32_t i = 0; i < count; ++i) {
      if (i % channels == 0) layout_.images.emplace_back();
      layout_.images.back().directories.push_back(i);
      taken_[i] = true;
    }
  }

  // Olympus SIS writes an 8-bit copy for the screen next to the measured one, which has its tag.
  void pass_over_display_copies() {
    const auto shows = [this](const Directory& copy, std::size_t other) {
      if (other >= directories_.size()) return false;
      const Directory& image = directories_[other];
      return image.measured && !copy.measured && copy.bits == 8 && copy.width == image.width &&
             copy.height == image.height && (image.bits > 8 || copy.samples > image.samples);
    };
    for (std::uint32_t i = 0; i < directories_.size(); ++i) {
      if (!taken_[i] && (shows(directories_[i], i + 1) || (i > 0 && shows(directories_[i], i - 1))))
        pass_over(i, "display copy", false);
    }
  }

  void take_plain(std::uint32_t i) {
    const Directory& directory = directories_[i];
    if (directory.mask) {
      pass_over(i, "mask", false);
    } else if (directory.reduced) {
      const bool copy = has_shape_of_first(directory);
      pass_over(i, copy ? "reduced copy" : "label or overview", !copy);
    } else {
      layout_.images.push_back({{i}, 0});
    }
  }

  // A label or an overview has another shape than the image.
  bool has_shape_of_first(const Directory& directory) const {
    const Directory& first = directories_.front();
    const auto across = static_cast<double>(first.width) * static_cast<double>(directory.height);
    const auto down = static_cast<double>(first.height) * static_cast<double>(directory.width);
    return std::abs(across - down) <= 0.03 * across;
  }

  // A thumbnail that was saved alone is the image.
  void keep_one_image() {
    if (!layout_.images.empty()) return;
    layout_.companions.clear();
    for (std::uint32_t i = 0; i < directories_.size(); ++i) layout_.images.push_back({{i}, 0});
  }

  const std::vector<Directory> directories_;
  std::vector<bool> taken_;
  TiffLayout layout_;
};

}  // namespace

TiffLayout arrange_directories(TiffTags tags, std::uint32_t most, bool display_copies) {
  std::vector<Directory> found;
  while (found.size() < most) {
    const std::vector<TiffTag> listed = tags.next();
    if (listed.empty()) break;
    found.push_back(read_directory(tags, listed, found.empty()));
  }
  if (found.empty()) return {};
  require_directories(tags, found);
  return Arranger(std::move(found)).run(display_copies);
}

}  // namespace frag
