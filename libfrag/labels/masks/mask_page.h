// SPDX-License-Identifier: Apache-2.0
//
// One page of a mask in any format, as a value for each pixel. Errors are Errc::bad_input. An
// object belongs to one thread.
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

// The page of a source in its file.
struct MaskedPage {
  std::uint32_t page = 0;
  std::uint32_t pages = 1;  // 0: as many as the mask has
  bool is_chosen = false;   // the recipe or a table names this page
  Decoder decoder = kNewestDecoder;
  std::vector<std::filesystem::path> class_masks{};  // as in LabelledFile
};

class MaskPage {
 public:
  using VisitRow = std::function<void(std::span<const MaskColour> values)>;

  // `path` is a file, or a folder with a mask for each object. A palette gives its indices if
  // `as_indices`, else its colours. Errc::bad_input if no page of it is for `source`.
  MaskPage(std::filesystem::path path, const MaskedPage& source, bool as_indices);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  // Those that are for different pages of the source.
  std::uint32_t pages() const { return pages_; }
  bool is_turned() const { return info_.is_turned; }
  const PageInfo& info() const { return info_; }
  bool is_misread() const { return image_ && image_->is_misread(info_); }
  bool may_be_transparent() const { return info_.has_opacity; }
  // By index; empty unless it gives indices.
  std::span<const MaskColour> palette() const;
  void use_colours();
  // Its opacity is a fourth channel even if the other three are empty.
  void expect_fourth_channel() { expects_fourth_ = true; }

  // From now on, a folder gives the number of each file, from 1. Returns whether it is a folder.
  bool number_files() { return numbers_files_ = !objects_.empty(); }

  // Visits the rows from the top. If the mask has a channel or file per class, a pixel has the
  // number of its channel, counted from 1; of several, the one that covers least. A folder gives 0
  // and 255.
  void read(const VisitRow& visit);

  // After read(), for such a mask: the channels' names, which may be empty, and the share of the
  // painted pixels that lie in several.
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
  StoredMask* stored_ = nullptr;  // of file_; if it is null, image_ or objects_ are read
  std::optional<ImageFile> image_;
  std::vector<std::filesystem::path> objects_;
  std::vector<std::unique_ptr<MaskPage>> of_classes_;  // null for a missing file
  PageInfo info_;                                      // of image_
  std::uint32_t page_ = 0, pages_ = 1;
  bool pages_are_channels_ = false, expects_fourth_ = false, numbers_files_ = false;
  std::int64_t width_ = 0, height_ = 0;
  std::vector<std::string> channels_;
  double overlap_ = 0;
};

}  // namespace frag
