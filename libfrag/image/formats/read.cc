// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/read.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/privacy.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/paged_file.h"
#include "libfrag/image/formats/vips_file.h"
#include "libfrag/image/formats/vips_open.h"

namespace frag {
namespace {

// Maximum size of an encoded file in memory, in bytes.
constexpr std::uint64_t kMaxHeldBytes = std::uint64_t{1} << 32;

using FilePointer = std::shared_ptr<const PagedFile>;

const Format& recognised(std::string_view start, std::string_view name) {
  if (const auto format = sniff_format(start, name)) return format_of(*format);
  throw Error(Errc::bad_input, unknown_format(start));
}

// These files hold a small image in an ordinary format; the slide is in a folder next to them.
void refuse_preview(std::string_view name, Decoder decoder) {
  if (decoder < Decoder::v3) return;
  const std::string extension = lower_extension(name);
  if (extension == ".mrxs") {
    throw Error(Errc::bad_input,
                "only the preview of a MIRAX slide; keep the folder of the same name, with "
                "Slidedat.ini and all .dat files, next to it, and .mrxs in lower case");
  }
  if (extension == ".vsi") {
    throw Error(Errc::bad_input,
                "only the preview of an Olympus VSI slide; keep its folder of .ets files next to "
                "it and install Bio-Formats, or export it as OME-TIFF");
  }
}

FilePointer open_bytes(std::string_view bytes, std::shared_ptr<const void> owner,
                       std::string_view name, Decoder decoder) {
  refuse_preview(name, decoder);
  const Format& format = recognised(bytes, name);
  return format.open(format, {bytes, std::move(owner), name, decoder});
}

FilePointer open_owned(std::string bytes, std::string_view name, Decoder decoder) {
  const auto held = std::make_shared<const std::string>(std::move(bytes));
  return open_bytes(*held, held, name, decoder);
}

FilePointer open_part(const std::shared_ptr<const FileReader>& file, std::uint64_t offset,
                      std::uint64_t count, std::string_view name, Decoder decoder) {
  refuse_preview(name, decoder);
  const std::string head = file->read(offset, std::min<std::uint64_t>(count, kSniffedBytes));
  const Format& format = recognised(head, name);
  try {
    if (format.open_part != nullptr)
      return format.open_part(format, {file, offset, count, decoder});
  } catch (const Error& error) {
    // A DICOM file may begin like a TIFF file, but only some can be read as one.
    if (!is_dicom(head) || error.code() != Errc::bad_input) throw;
    throw Error(Errc::bad_input, unknown_format(head));
  }
  if (count > kMaxHeldBytes) {
    throw Error(Errc::bad_input,
                std::string("a ") + format.name + " file of " + std::to_string(count) +
                    " bytes, too large to load into memory; save it as a tiled TIFF");
  }
  return open_owned(file->read(offset, count), name, decoder);
}

// Whole slides start like a TIFF or a DICOM file, or have an extension of their vendor.
bool may_be_slide(std::string_view head, std::string_view name) {
  return named_like_slide(name) || sniff_format(head) == ImageFormat::tiff || is_dicom(head);
}

// True if the first tags of a DICOM file contain the identifier. It consists of digits and full
// stops, so it may also begin another one.
bool has_identifier(std::string_view start, std::string_view identifier) {
  constexpr std::string_view kParts = "0123456789.";
  for (std::size_t at = start.find(identifier); at != std::string_view::npos;
       at = start.find(identifier, at + 1)) {
    const std::size_t end = at + identifier.size();
    if (end == start.size() || kParts.find(start[end]) == std::string_view::npos) return true;
  }
  return false;
}

std::string size_text(std::int64_t width, std::int64_t height) {
  return std::to_string(width) + "x" + std::to_string(height);
}

// Checks the options and returns the level to read.
PageLevel wanted_level(const PageInfo& info, const ReadOptions& options) {
  if (options.bits != 8 && options.bits != 16) {
    throw Error(Errc::usage,
                std::to_string(options.bits) + " bits per sample cannot be read; use 8 or 16");
  }
  if (options.level < 0 || static_cast<std::size_t>(options.level) >= info.levels.size()) {
    throw Error(Errc::usage, "level " + std::to_string(options.level) +
                                 " does not exist; the image has levels 0 to " +
                                 std::to_string(info.levels.size() - 1));
  }
  const PageLevel level = info.levels[static_cast<std::size_t>(options.level)];
  if (!info.by_region && level.width * level.height > kMaxPixels) {
    throw Error(Errc::bad_input, size_text(level.width, level.height) +
                                     " pixels, more than the limit of " +
                                     std::to_string(kMaxPixels) +
                                     " for files that are decoded whole; save it as a tiled TIFF");
  }
  return level;
}

bool within(const Box& box, const PageLevel& level) {
  return box.x >= 0 && box.y >= 0 && box.width >= 1 && box.height >= 1 && box.x < level.width &&
         box.y < level.height && box.width <= level.width - box.x &&
         box.height <= level.height - box.y;
}

void check_page(const PagedFile& file, std::uint32_t page) {
  if (page >= file.pages()) {
    throw Error(Errc::usage, "page " + std::to_string(page) +
                                 " does not exist; the file has pages 0 to " +
                                 std::to_string(file.pages() - 1));
  }
}

// The channels that can be picked, for messages: "3 channels: 0 (DAPI), 1 (GFP), 2".
std::string channels_text(const std::vector<std::string>& names) {
  constexpr std::size_t kMostNamed = 12;
  std::vector<std::string> channels;
  for (std::size_t i = 0; i < names.size() && i < kMostNamed; ++i) {
    const std::string name = names[i].empty() ? "" : " (" + one_line(names[i], 40) + ")";
    channels.push_back(std::to_string(i) + name);
  }
  if (names.size() > kMostNamed) channels.emplace_back("...");
  return count_of(names.size(), "channel") + ": " + join(channels, ", ");
}

// Errc::bad_input unless `picked` suits a page with channels called `names`.
void check_picked(const PickedChannels& picked, std::int64_t colours,
                  const std::vector<std::string>& names) {
  if (picked.empty() && colours == 0) {
    throw Error(Errc::bad_input,
                Notice("many_channels", "it has " + channels_text(names),
                       {"pick one, or three as red, green and blue, or up to 16, as with {}",
                        {{"channels", "0"}}},
                       {{"channels", names.size()}}));
  }
  for (const std::uint8_t channel : picked) {
    if (channel < names.size()) continue;
    throw Error(Errc::bad_input, "there is no channel " + std::to_string(channel) + " among its " +
                                     channels_text(names) + "; change channels in the recipe");
  }
}

// The names of the channels of any page.
std::vector<std::string> channel_names(const PageInfo& info) {
  if (info.channels == 0) return info.names;
  std::vector<std::string> names = {"grey"};
  if (info.channels == 3) names = {"red", "green", "blue"};
  names.resize(std::max(names.size(), info.names.size()));
  return names;
}

}  // namespace

ImageFile ImageFile::from_bytes(std::string bytes, std::string_view name, Decoder decoder) {
  return {open_owned(std::move(bytes), name, decoder), decoder};
}

ImageFile ImageFile::from_view(std::string_view bytes) {
  return {open_bytes(bytes, nullptr, {}, kNewestDecoder), kNewestDecoder};
}

ImageFile ImageFile::from_path(const std::filesystem::path& path, Decoder decoder) {
  note_source(path);
  const auto file = std::make_shared<const FileReader>(path);
  const std::string name = path.filename().string();
  const std::string head = file->first(kSniffedBytes);
  if (may_be_slide(head, name)) {
    if (FilePointer slide = open_slide(format_of(ImageFormat::slide), path))
      return {std::move(slide), decoder};
  }
  return {open_part(file, 0, file->size(), name, decoder), decoder};
}

ImageFile ImageFile::from_part(const std::filesystem::path& path, std::uint64_t offset,
                               std::uint64_t count, std::string_view name, Decoder decoder) {
  const auto file = std::make_shared<const FileReader>(path);
  return {open_part(file, offset, count, name, decoder), decoder};
}

ImageFormat ImageFile::format() const {
  return file_->format();
}

bool ImageFile::is_misread(const PageInfo& page) const {
  return page.needs_decoder_4 && decoder_ < Decoder::v4;
}

std::uint32_t ImageFile::pages() const {
  return file_->pages();
}

void ImageFile::require_all_pages() const {
  if (!file_->is_truncated()) return;
  throw Error(Errc::bad_input, "the file is truncated after " + count_of(pages(), "page") +
                                   ", and announces more; copy or save it again");
}

std::size_t ImageFile::companions() const {
  return file_->companions();
}

PageInfo ImageFile::info(std::uint32_t page, const PickedChannels& picked) const {
  check_page(*file_, page);
  PageInfo info = file_->info(page);
  check_picked(picked, info.channels, channel_names(info));
  if (!picked.empty()) info.channels = channels_of_picked(picked);
  if (info.micrometres_per_pixel > 0) info.has_oblong_pixels = false;  // by a later image of OME
  if (info.is_turned && info.unlike_imagej == nullptr)
    info.unlike_imagej = "the image is turned by its orientation tag, which ImageJ ignores";
  return info;
}

Image ImageFile::read(std::uint32_t page, const ReadOptions& options) const {
  const PageLevel level = wanted_level(info(page, options.picked), options);
  return read_region(page, options, {0, 0, level.width, level.height});
}

Image ImageFile::read_region(std::uint32_t page, const ReadOptions& options, const Box& box) const {
  const PageLevel level = wanted_level(info(page, options.picked), options);
  if (!within(box, level)) {
    throw Error(Errc::usage, "the box of " + size_text(box.width, box.height) + " pixels at " +
                                 std::to_string(box.x) + "," + std::to_string(box.y) +
                                 " is not within the level of " +
                                 size_text(level.width, level.height));
  }
  if (box.width * box.height > kMaxPixels) {
    throw Error(Errc::bad_input,
                size_text(box.width, box.height) + " pixels at once, more than the limit of " +
                    std::to_string(kMaxPixels) + "; read it by region, or a smaller level");
  }
  return options.picked.empty() ? file_->read(page, options, box) : read_picked(page, options, box);
}

Image ImageFile::read_picked(std::uint32_t page, const ReadOptions& options, const Box& box) const {
  ReadOptions one = options;
  one.picked.clear();
  one.gray = false;
  const PageInfo stored = file_->info(page);
  const bool colours = stored.channels != 0 && stored.names.empty();
  const Image all = colours ? file_->read(page, one, box) : Image();
  std::vector<Image> channels;
  for (const std::uint8_t channel : options.picked) {
    one.picked = {channel};
    channels.push_back(colours ? channel_of(all, channel) : file_->read(page, one, box));
  }
  return channels.size() == 1 ? std::move(channels.front()) : join_channels(channels);
}

std::optional<LevelBlock> ImageFile::read_stored(std::uint32_t page, int level,
                                                 const Box& box) const {
  check_page(*file_, page);
  return file_->read_stored(page, level, box);
}

const char* ImageFile::unbounded(std::uint32_t page) const {
  check_page(*file_, page);
  return file_->unbounded(page);
}

bool ImageFile::doubtful() const {
  return file_->doubtful();
}

std::optional<int> ImageFile::label(std::uint32_t page) const {
  check_page(*file_, page);
  return file_->label(page);
}

std::optional<int> ImageFile::superclass(std::uint32_t page) const {
  check_page(*file_, page);
  return file_->superclass(page);
}

bool can_read(const Format& format) {
  return format.vips.operation == nullptr || has_loader(format.vips);
}

bool is_whole_slide(const std::filesystem::path& path, std::string_view start, Decoder decoder) {
  if (named_like_slide(path.filename().string())) return true;
  if (decoder == Decoder::v1) return false;  // it went by names alone
  return may_be_slide(start, {}) && is_openslide_file(path);
}

bool is_rest_of_slide(const std::filesystem::path& path, std::string_view start) {
  if (!is_dicom(start)) return false;
  const std::string identifier = dicom_identifier(path);
  return !identifier.empty() && !has_identifier(start, identifier);
}

ImageHeader read_header(std::string_view bytes) {
  const ImageFile file = ImageFile::from_view(bytes);
  if (file.pages() > 1) {
    throw Error(Errc::bad_input, std::string("a ") + name_of(file.format()) + " file of " +
                                     std::to_string(file.pages()) +
                                     " pages; save each page as a file");
  }
  const PageInfo info = file.info(0);
  wanted_level(info, {});
  return {file.format(), info.width, info.height, info.channels};
}

Image decode_image(std::string_view bytes) {
  const ImageFile file = ImageFile::from_view(bytes);
  if (file.pages() > 1) {
    throw Error(Errc::bad_input, std::string("a ") + name_of(file.format()) + " file of " +
                                     std::to_string(file.pages()) +
                                     " pages; save each page as a file");
  }
  return file.read(0);
}

}  // namespace frag
