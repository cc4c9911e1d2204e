// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_file.h"

#include <cmath>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/image/formats/tiff_pixels.h"
#include "libfrag/image/formats/tiff_tags/microscope.h"

namespace frag {
namespace {

constexpr std::size_t kMostTiffDirectories = 1 << 20;

std::vector<std::uint64_t> directory_offsets(TiffTags& tags) {
  std::vector<std::uint64_t> offsets;
  std::set<std::uint64_t> seen;
  for (std::uint64_t at = tags.place(); seen.insert(at).second && !tags.next().empty();
       at = tags.place()) {
    if (offsets.size() == kMostTiffDirectories)
      throw Error(Errc::bad_input, "a TIFF file of more than 2^20 pages; split it");
    offsets.push_back(at);
  }
  if (offsets.empty()) throw_damaged_tiff("it has no directory");
  return offsets;
}

// True if `level` may be a smaller copy of `base`: its size is that of `base` divided by the same
// whole number in both directions, within the rounding errors of repeated halving.
bool is_level_of(const TiffDirectory& base, const TiffDirectory& level) {
  const std::int64_t factor = (base.width + level.width / 2) / level.width;
  return factor >= 2 && base.samples == level.samples && base.bits == level.bits &&
         base.format == level.format && std::abs(level.width * factor - base.width) <= factor &&
         std::abs(static_cast<double>(level.height) * static_cast<double>(factor) -
                  static_cast<double>(base.height)) <= static_cast<double>(factor);
}

// ImageJ saves signed samples with an offset, which its calibration takes away again.
void calibrate(LevelBlock& levels, const std::string& description) {
  constexpr double kPolynomials = 4;  // its first functions, of the degrees 1 to 4
  const auto number_of = [&](const std::string& key) {
    const std::size_t at = description.find("\n" + key + "=");
    if (at == std::string::npos) return std::optional<double>();
    const std::size_t from = at + key.size() + 2;
    return parse_number(description.substr(from, description.find('\n', from) - from));
  };
  const std::optional<double> function = number_of("cf");
  if (!description.starts_with("ImageJ") || !function || levels.bits > 16) return;
  std::vector<double> factors;  // of the highest power first
  while (const auto factor = number_of("c" + std::to_string(factors.size())))
    factors.insert(factors.begin(), *factor);
  if (*function >= kPolynomials || static_cast<double>(factors.size()) != *function + 2)
    throw Error(Errc::bad_input,
                "its calibration is no polynomial; convert it to 32 bits in ImageJ");
  for (double& level : levels.values) {
    double sum = 0;
    for (const double factor : factors) sum = sum * level + factor;
    level = sum;
  }
}

class TiffFile final : public PagedFile {
 public:
  TiffFile(TiffBytes bytes, Decoder decoder)
      : PagedFile(ImageFormat::tiff), blocks_(std::move(bytes)), decoder_(decoder) {
    TiffTags tags = blocks_.bytes().tags();
    offsets_ = directory_offsets(tags);
    is_truncated_ = tags.is_truncated();
    const TiffDirectory first = blocks_.describe(offsets_.front());
    description_ = first.scale.description;
    // The pages of a slide are levels, a label and an overview, in an order of its vendor.
    if (first.tiled && description_.starts_with("Aperio")) {
      throw Error(Errc::bad_input,
                  "a whole slide (Aperio), which can only be read as a separate file; extract it, "
                  "or rename it to .svs");
    }
    in_stack_format_ = description_.starts_with("ImageJ") || description_.contains("OME");
    pyramid_ = is_pyramid(first);
  }

  std::uint32_t pages() const override {
    return pyramid_ ? 1 : static_cast<std::uint32_t>(offsets_.size());
  }
  PageInfo info(std::uint32_t page) const override { return described(page).info; }
  bool doubtful() const override { return blocks_.doubtful(); }
  bool is_truncated() const override { return is_truncated_ && !pyramid_; }
  const char* unbounded(std::uint32_t page) const override {
    return described(page).pixels->base().unbounded();
  }

  Image read(std::uint32_t page, const ReadOptions& options, const Box& box) const override {
    return described(page).pixels->read(options, box);
  }

  std::optional<LevelBlock> read_stored(std::uint32_t page, int level,
                                        const Box& box) const override {
    LevelBlock levels = described(page).pixels->read_stored(level, box);
    calibrate(levels, description_);
    return levels;
  }

  Image read_as_channel(std::uint32_t page, ReadOptions options, const Box& box) const override {
    const TiffPixels& pixels = *described(page).pixels;
    if (pixels.base().samples > 1 && described(page).info.channels != 0)
      return PagedFile::read_as_channel(page, options, box);
    if (pixels.base().samples > 1) throw_unread_tiff("channels that each have several samples");
    options.picked = {0};
    return pixels.read(options, box);
  }

 private:
  struct Page {
    std::unique_ptr<const TiffPixels> pixels;
    PageInfo info;
  };

  bool is_pyramid(const TiffDirectory& first) const {
    std::int64_t width = first.width;
    for (std::size_t i = 1; i < offsets_.size(); ++i) {
      const TiffDirectory level = blocks_.describe(offsets_[i]);
      if (level.width >= width || !is_level_of(first, level)) return false;
      width = level.width;
    }
    return offsets_.size() > 1;
  }

  std::vector<TiffDirectory> levels_of(std::uint32_t page) const {
    std::vector<TiffDirectory> levels = {blocks_.describe(offsets_[page])};
    const std::vector<std::uint64_t> others =
        pyramid_ ? std::vector(offsets_.begin() + 1, offsets_.end()) : levels[0].sub_directories;
    for (const std::uint64_t offset : others) {
      TiffDirectory level = blocks_.describe(offset);
      // Sub-directories may contain any image.
      if (is_level_of(levels.front(), level)) levels.push_back(std::move(level));
    }
    return levels;
  }

  Page describe(std::uint32_t number) const {
    Page page;
    std::vector<TiffDirectory> levels = levels_of(number);
    // For ImageJ, "white is zero" is only how the levels are shown.
    const bool has_inverted_table =
        description_.starts_with("ImageJ") && levels.front().photometric == PHOTOMETRIC_MINISWHITE;
    if (has_inverted_table && decoder_ >= Decoder::v4) {
      for (TiffDirectory& level : levels) level.photometric = PHOTOMETRIC_MINISBLACK;
    }
    page.pixels = std::make_unique<TiffPixels>(blocks_, std::move(levels), in_stack_format_);
    page.info = page.pixels->info();
    page.info.needs_decoder_4 = has_inverted_table && page.pixels->base().unbounded() == nullptr;
    if (has_inverted_table) page.info.unlike_imagej = kShownInverted;
    if (description_.starts_with("ImageJ") && description_.contains("\ncf="))
      page.info.unlike_imagej = "the stored levels are read, but ImageJ measures calibrated values";
    const TiffDirectory& base = page.pixels->base();
    TiffTags tags = blocks_.bytes().tags();
    tags.go_to(base.offset);
    const std::vector<TiffTag> listed = tags.next();
    const MicroscopeNotes notes = read_microscope(tags, listed);
    ScaleHints hints = base.scale;
    if (hints.description.empty()) hints.description = description_;
    hints.microscope_micrometres = notes.micrometres_per_pixel;
    hints.is_oblong_by_microscope = notes.is_oblong;
    page.info.micrometres_per_pixel = micrometres_per_pixel(hints);
    page.info.has_oblong_pixels = has_oblong_pixels(hints);
    page.info.is_turned = !Orientation(base.orientation).upright();
    if (!page.info.is_turned) page.info.data_bar = notes.data_bar;
    return page;
  }

  // Describes a page when it is first needed, because a TIFF may have thousands.
  const Page& described(std::uint32_t page) const {
    const std::lock_guard lock(mutex_);
    const auto known = described_.find(page);
    if (known != described_.end()) return known->second;
    return described_.emplace(page, describe(page)).first->second;
  }

  mutable TiffBlockReader blocks_;
  std::vector<std::uint64_t> offsets_;
  const Decoder decoder_;
  std::string description_;  // of the first directory; in many stacks, the others have none
  bool in_stack_format_ = false;
  bool pyramid_ = false, is_truncated_ = false;
  mutable std::mutex mutex_;
  mutable std::map<std::uint32_t, Page> described_;
};

}  // namespace

Format::Opened open_tiff_directories(TiffBytes bytes, Decoder decoder) {
  return std::make_shared<TiffFile>(std::move(bytes), decoder);
}

}  // namespace frag
