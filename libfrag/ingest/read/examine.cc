// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/examine.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/mixed_scales.h"
#include "libfrag/dataset/source_pixels.h"
#include "libfrag/image/contrast.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/decoder_traits.h"
#include "libfrag/image/formats/bio_formats.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/image/formats/several_files.h"
#include "libfrag/image/pixel_digest.h"
#include "libfrag/ingest/read/tile_classes.h"
#include "libfrag/labels/image_sets.h"
#include "libfrag/labels/masks/mask_file.h"
#include "libfrag/labels/masks/mask_stacks.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// Files up to this size are read once and decoded from memory.
constexpr std::uint64_t kInMemory = std::uint64_t{64} << 20;

// A stretched source clips its darkest and brightest 0.5 %; in millionths.
constexpr std::int64_t kStretchLow = 5000, kStretchHigh = 995000;

// A 16-bit source whose samples reach less than this in 8 bits is nearly black.
constexpr std::uint8_t kDark = 64;

std::uint8_t brightest_of(const Image& band) {
  std::uint8_t brightest = 0;
  for (std::int64_t y = 0; y < band.height(); ++y) {
    const std::uint8_t* row = band.row(y);
    brightest = std::max(brightest, *std::max_element(row, row + band.width() * band.channels()));
  }
  return brightest;
}

std::int64_t count_white(const Image& band) {
  std::int64_t count = 0;
  for (std::int64_t y = 0; y < band.height(); ++y)
    count += std::count(band.row(y), band.row(y) + band.width() * band.channels(), UINT8_MAX);
  return count;
}

// Finds the grey levels that become black and white, of all channels or of each picked one.
class StretchFinder {
 public:
  explicit StretchFinder(const Recipe& recipe)
      : separate_(recipe.picked.size() > 1 ? recipe.picked.size() : 0),
        is_limited_(recipe.contrast == Contrast::limited) {}

  void add(const Image& band) {
    if (levels_.empty()) {
      levels_.assign(std::max<std::size_t>(1, separate_), Histogram(band.bits()));
      steps_ = levels_;
      white_ = (1 << band.bits()) - 1;
    }
    if (separate_ == 0) add_to(0, band);
    for (std::size_t i = 0; i < separate_; ++i) add_to(i, channel_of(band, static_cast<int>(i)));
  }

  std::vector<Stretch> finish() const {
    constexpr int kLeastRange = 20;  // times the noise
    std::vector<Stretch> stretch;
    for (std::size_t i = 0; i < levels_.size(); ++i) {
      Stretch& own = stretch.emplace_back(
          Stretch{levels_[i].percentile(kStretchLow), levels_[i].percentile(kStretchHigh)});
      if (!is_limited_) continue;
      const int least = own.low + kLeastRange * steps_[i].percentile(500'000) + kLeastRange / 2;
      own.high = std::max(own.high, static_cast<std::uint16_t>(std::min(least, white_)));
    }
    return stretch;
  }

 private:
  void add_to(std::size_t i, const Image& band) {
    levels_[i].add(band);
    if (is_limited_ && band.width() > 1) steps_[i].add(steps_in_rows(band));
  }

  std::size_t separate_;
  bool is_limited_;
  int white_ = 0;
  std::vector<Histogram> levels_, steps_;
};

class FileExaminer {
 public:
  FileExaminer(std::span<const LabelledFile> entries, const ExamineSettings& settings)
      : entries_(entries), settings_(settings) {
    result_.name = entries.front().name;
  }

  Examination run() {
    const fs::path& path = entries_.front().path;
    if (!may_read(path)) {
      result_.problems.emplace_back("no permission to read it");
      return std::move(result_);
    }
    result_.state = state_of(entries_, settings_.recipe.labels);
    try {
      prepare(entries_.front());
      open(result_.file.path);
      file_->require_all_pages();
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      result_.problems.push_back(error.notice());
      return std::move(result_);
    }
    const OpenMaskStacks masks;
    for (const LabelledFile& entry : entries_) {
      for (const std::uint32_t page : pages_of(entry)) take_page(entry, page);
    }
    report_problems();
    remark(Remark::companions, file_->companions());
    remark(Remark::doubtful, file_->doubtful() ? 1 : 0);
    if (result_.sources.empty() || settings_.storage != Storage::copy) bytes_.clear();
    if (!bytes_.empty()) result_.bodies.push_back({std::move(bytes_), result_.extension});
    return std::move(result_);
  }

  ExaminedSource run(const ImageFile& file, std::uint32_t page) {
    file_.emplace(file);
    return examine_page(entries_.front(), page);
  }

 private:
  void prepare(const LabelledFile& entry) {
    if (settings_.storage == Storage::in_place && needs_preparing(entry)) {
      throw Error(Errc::bad_input,
                  "it must be converted to OME-TIFF and stored, so cut without <in_place>"_spelled);
    }
    result_.file = prepare_file(entry, settings_.recipe, settings_.decoder);
    const bool is_new = result_.file.folder != nullptr;
    file_bytes_ = is_new ? fs::file_size(result_.file.path) : result_.state.bytes;
    remark(Remark::converted, is_new && vendor_format_of(entry.name) != nullptr ? 1 : 0);
    remark(Remark::coloured, result_.file.from_colours ? 1 : 0);
  }

  void open(const fs::path& path) {
    if (file_bytes_ <= kInMemory) bytes_ = read_file(path);
    if (is_whole_slide(path, bytes_, settings_.decoder)) bytes_.clear();
    if (!bytes_.empty()) {
      sha256_ = sha256_hex(bytes_);
      file_.emplace(ImageFile::from_bytes(bytes_, path.filename().string(), settings_.decoder));
    } else {
      const FileReader reader(path);
      sha256_ = sha256_of(reader, 0, reader.size());
      file_.emplace(ImageFile::from_path(path, settings_.decoder));
      result_.stored_from_path = settings_.storage == Storage::copy;
    }
    result_.extension = stored_extension(file_->format(), path.filename().string());
    if (file_->format() == ImageFormat::slide) take_slide(path);
    if (settings_.recipe.labels.from == LabelsFrom::set) set_labels_.emplace(path, *file_);
  }

  void take_slide(const fs::path& path) {
    if (named_like_slide(path.string())) result_.extension = path.extension().string();
    if (settings_.storage != Storage::copy || !has_several_files(path)) return;
    throw Error(Errc::bad_input,
                "a slide of several files cannot be copied as one file; cut with <in_place> or "
                "<strip>"_spelled);
  }

  std::vector<std::uint32_t> pages_of(const LabelledFile& entry) {
    const std::uint32_t count = file_->pages();
    const std::optional<std::int64_t> one = entry.page ? entry.page : settings_.recipe.page;
    if (one && *one >= count) {
      result_.problems.emplace_back("it has no page " + std::to_string(*one) +
                                    "; its pages are 0 to " + std::to_string(count - 1));
      return {};
    }
    if (!entry.page && one) remark(Remark::other_pages, count - 1);
    if (one) return {static_cast<std::uint32_t>(*one)};
    std::vector<std::uint32_t> all(count);
    for (std::uint32_t page = 0; page < count; ++page) all[page] = page;
    return all;
  }

  void remark(Remark remark, std::uint64_t count) {
    if (count > 0) result_.remarks[remark] += count;
  }

  void remark_on_source(Remark remark, const std::string& detail) {
    ++result_.remarks[remark];
    result_.details.emplace(remark, detail);
  }

  // Says what lay_out_source() has decided.
  void remark_on_layout(const LabelledFile& entry, const Source& row) {
    const PageInfo page = file_->info(row.page, row.picked);
    const bool is_overruled = traits_of(file_->decoder()).stated_scale_wins;
    if (scales_disagree(entry.micrometres_per_pixel, page.micrometres_per_pixel)) {
      remark_on_source(
          is_overruled ? Remark::overruled : Remark::overruling,
          (entry.micrometres_per_pixel == settings_.recipe.pixel_size ? "the recipe has "
                                                                      : "the table has ") +
              scale_text(entry.micrometres_per_pixel) + ", the file " +
              scale_text(page.micrometres_per_pixel));
    }
    if (file_->is_misread(page)) {
      remark(Remark::misread, 1);
    } else if (page.unlike_imagej != nullptr) {
      remark_on_source(Remark::unlike_imagej, page.unlike_imagej);
    }
    if (page.has_oblong_pixels)
      remark_on_source(Remark::unlike_imagej,
                       "the pixels are not square, so the size that the file states is not used");
    if (may_keep_data_bar(page, entry, settings_.recipe)) remark(Remark::unstated_bar, 1);
    const std::int64_t bar = page.data_bar * page.levels[row.level].height / page.height;
    if (traits_of(file_->decoder()).cuts_data_bar && !entry.box &&
        bar > settings_.recipe.crop.bottom) {
      remark_on_source(Remark::data_bar, count_of(static_cast<std::uint64_t>(bar), "row") +
                                             ", as with " +
                                             spelled("crop", "bottom=" + std::to_string(bar)));
    }
  }

  void take_page(const LabelledFile& entry, std::uint32_t page) {
    try {
      result_.sources.push_back(examine_page(entry, page));
    } catch (const BlankMask&) {
      remark(Remark::blank, 1);
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      if (!problems_.empty() && problems_.back().last + 1 == page &&
          problems_.back().reason == error.notice()) {
        problems_.back().last = page;
      } else {
        problems_.push_back({page, page, error.notice()});
      }
    }
  }

  // "pages 0 to 23: 14x25 pixels are too small for a fragment of 32 pixels".
  void report_problems() {
    for (const PageProblem& problem : problems_) {
      std::string pages = "page " + std::to_string(problem.first) + ": ";
      if (problem.last != problem.first)
        pages =
            "pages " + std::to_string(problem.first) + " to " + std::to_string(problem.last) + ": ";
      result_.problems.push_back(problem.reason.after(file_->pages() > 1 ? pages : ""));
    }
  }

  ExaminedSource examine_page(const LabelledFile& entry, std::uint32_t page) {
    const Recipe& recipe = settings_.recipe;
    ExaminedSource source;
    source.class_name = entry.class_name;
    source.group = entry.group;
    source.split = entry.split;
    if (set_labels_) {
      source.class_name = set_labels_->class_name(page, recipe.labels);
      if (!source.split) source.split = set_labels_->split();
    }
    Source& row = source.row;
    row.name = source_name(entry, *file_, page);
    // Pages and boxes of a file form one group. A set is different: its images merely share a file.
    row.group = is_set() ? row.name : entry.name;
    row.page = page;
    row.level = static_cast<std::uint32_t>(recipe.level);
    row.box = entry.box;
    const bool overrules =
        settings_.entry_overrules || traits_of(file_->decoder()).stated_scale_wins;
    lay_out_source(*file_, recipe, row, {entry.micrometres_per_pixel, overrules});
    const Tiling tiling(row.width, row.height, settings_.angles, recipe.tiling());
    row.fragments = tiling.tiles();
    if (row.fragments == 0) {
      throw Error(Errc::bad_input,
                  too_small(row.width, row.height, settings_.angles, recipe.tiling()));
    }
    LabelledFile opened = entry;
    if (result_.file.folder) opened.path = result_.file.path;
    TileClasses classes(opened, *file_, recipe, settings_.angles, tiling, row,
                        settings_.keeps_masks);
    measure(row, classes);
    classes.decide(source);
    remark(Remark::unscanned, classes.has_unscanned() ? 1 : 0);
    remark_on_layout(entry, row);
    row.file.bytes = file_bytes_;
    row.file.sha256 = sha256_;
    if (settings_.storage == Storage::strip) strip(row);
    return source;
  }

  bool is_set() const { return format_of(file_->format()).is_set; }

  // Computes the stretch, the digest, and which fragments are kept. Pixels are decoded once, but a
  // source that is read by region and stretched needs two passes.
  void measure(Source& row, TileClasses& classes) {
    const Recipe& recipe = settings_.recipe;
    const SourcePixels plain(*file_, row, recipe, settings_.whole_bytes);
    Image whole = plain.by_region() ? Image() : plain.uncorrected();
    if (recipe.contrast == Contrast::stretch || recipe.contrast == Contrast::limited) {
      StretchFinder finder(recipe);
      if (whole.empty()) {
        plain.for_each_uncorrected_band(
            [&finder](std::int64_t, const Image& band) { finder.add(band); });
      } else {
        finder.add(whole);
      }
      row.stretch = finder.finish();
    }
    const SourcePixels pixels(*file_, row, recipe, settings_.whole_bytes);
    PixelDigest digest(row.width, row.height, row.channels, row.bits);
    std::uint8_t brightest = 0;
    const bool reduced = recipe.contrast == Contrast::none && recipe.range.empty() &&
                         row.bits == 8 && file_->info(row.page, row.picked).bits == 16;
    std::int64_t white = 0;
    const bool may_clip =
        !recipe.range.empty() && row.bits == 8 && file_->info(row.page, row.picked).bits == 16;
    const auto take = [&](std::int64_t top, const Image& band) {
      if (may_clip) white += count_white(band);
      digest.add(band);
      classes.add_rows(top, band);
      if (reduced) brightest = std::max(brightest, brightest_of(band));
    };
    if (whole.empty()) {
      pixels.for_each_band(take);
      if (settings_.show) whole = pixels.overview(kEdgeOfPicture);
    } else {
      whole = pixels.corrected(std::move(whole));
      take(0, whole);
    }
    row.pixels = digest.hex();
    if (settings_.show) settings_.show(row, whole);
    if (reduced && brightest < kDark) remark(Remark::dark, 1);
    if (white > row.width * row.height * row.channels / 100) remark(Remark::clipped, 1);
  }

  void strip(Source& row) {
    const FilePart original{std::make_shared<const FileReader>(result_.file.path), 0, file_bytes_};
    result_.bodies.push_back(
        strip_source(*file_, original, settings_.recipe, row, settings_.whole_bytes));
  }

  // Consecutive pages that gave no source for the same reason.
  struct PageProblem {
    std::uint32_t first, last;
    Notice reason;
  };

  std::span<const LabelledFile> entries_;
  const ExamineSettings& settings_;
  Examination result_;
  std::string bytes_;
  std::uint64_t file_bytes_ = 0;
  std::string sha256_;
  std::optional<ImageFile> file_;
  std::optional<ImageSetLabels> set_labels_;
  std::vector<PageProblem> problems_;
};

}  // namespace

std::vector<FileEntries> entries_by_file(const std::vector<LabelledFile>& files) {
  return files |
         std::views::chunk_by([](const auto& a, const auto& b) { return a.name == b.name; }) |
         std::views::transform([](const auto& entries) { return FileEntries(entries); }) |
         std::ranges::to<std::vector>();
}

std::string source_name(const LabelledFile& entry, const ImageFile& file, std::uint32_t page) {
  std::string name = entry.name;
  if (file.pages() > 1) name += "#" + std::to_string(page);
  if (entry.box) {
    const Box& box = *entry.box;
    name += "#" + std::to_string(box.x) + "," + std::to_string(box.y) + "," +
            std::to_string(box.width) + "," + std::to_string(box.height);
  }
  return name;
}

bool may_keep_data_bar(const PageInfo& page, const LabelledFile& entry, const Recipe& recipe) {
  return page.data_bar < 0 && !entry.box && recipe.crop.bottom == 0;
}

ExaminedSource examine_page(const ImageFile& file, const LabelledFile& entry, std::uint32_t page,
                            const ExamineSettings& settings) {
  return FileExaminer({&entry, 1}, settings).run(file, page);
}

Examination examine(std::span<const LabelledFile> entries, const ExamineSettings& settings) {
  try {
    return FileExaminer(entries, settings).run();
  } catch (const Error&) {
    std::error_code ignored;
    if (fs::exists(entries.front().path, ignored)) throw;
    Examination gone;
    gone.name = entries.front().name;
    gone.problems.emplace_back("it was removed or renamed during the cut");
    return gone;
  }
}

}  // namespace frag
