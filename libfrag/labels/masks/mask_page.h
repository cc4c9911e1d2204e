// SPDX-License-Identifier: Apache-2.0
//
// Reads one page of a mask in any format as values. Errors are Errc::bad_input. Not thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/mask_values.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/labels/masks/mask_stacks.h"

namespace frag {

// The page of an image whose mask is wanted. It selects the page of the mask.
struct MaskedPage {
  std::uint32_t page = 0;
  std::uint32_t pages = 1;  // of the image; 0: as many as the mask has
  bool is_chosen = false;   // the recipe or a table names this page
  Decoder decoder = kNewestDecoder;
  std::vector<std::filesystem::path> class_masks{};  // a file per class, if the mask has these
};

class MaskPage {
 public:
  using VisitRow = std::function<void(std::span<const MaskColour> values)>;

  // `path` is a file, or a folder with a mask for each object. A palette gives its indices if
  // `as_indices`, else its colours. Errc::bad_input if no page of it is for `source`.
  MaskPage(std::filesystem::path path, const MaskedPage& source, bool as_indices);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  // The number of the mask's pages; 1 if its pages are read as channels.
  std::uint32_t pages() const { return pages_; }
  bool is_turned() const { return info_.is_turned; }
  const PageInfo& info() const { return info_; }
  bool is_misread() const { return image_ && image_->is_misread(info_); }
  bool may_be_transparent() const { return info_.has_opacity; }
  // The colour of each index; empty unless read() gives the indices of a palette.
  std::span<const MaskColour> palette() const;
  void use_colours();
  // Makes read() take opacity for a fourth channel even if the other three are empty.
  void expect_fourth_channel() { expects_fourth_ = true; }

  // If the mask is a folder, makes read() number its files from 1, and returns true.
  bool number_files() { return numbers_files_ = !objects_.empty(); }

  // Visits the rows from the top. With a channel or file per class, a pixel has its channel's
  // number from 1; the smallest area wins an overlap. A folder gives 0 and 255, or numbers its
  // files.
  void read(const VisitRow& visit);

  // After read() of a mask with a channel or file per class: the channels' names, which may be
  // empty, and the share of the painted pixels that lie in several channels.
  const std::vector<std::string>& channels() const { return channels_; }
  double overlap() const { return overlap_; }

 private:
  void open(bool as_indices);
  void open_folder();
  void open_class_masks(MaskedPage source);
  void read_class_mask(std::size_t number, const VisitRow& visit);
  void read_page(std::uint32_t page, const VisitRow& visit);
  void read_layer(const VisitRow& visit);
  void read_channels(const std::function<void(std::size_t, const VisitRow&)>& read_channel,
                     const VisitRow& visit);
  void read_objects(const VisitRow& visit) const;
  void read_image(std::uint32_t page, const ReadOptions& options, const VisitRow& visit) const;

  std::filesystem::path path_;
  Decoder decoder_;
  std::shared_ptr<OpenMask> file_;
  StoredMask* stored_ = nullptr;  // owned by file_; if null, image_ or objects_ are read
  std::optional<ImageFile> image_;
  std::vector<std::filesystem::path> objects_;
  std::vector<std::unique_ptr<MaskPage>> of_classes_;  // per class; null for a missing file
  PageInfo info_;                                      // of image_
  std::uint32_t page_ = 0, pages_ = 1;
  bool pages_are_channels_ = false, expects_fourth_ = false, numbers_files_ = false;
  std::int64_t width_ = 0, height_ = 0;
  std::vector<std::string> channels_;
  double overlap_ = 0;
};

}  // namespace frag
