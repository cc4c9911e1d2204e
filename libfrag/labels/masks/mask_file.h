// SPDX-License-Identifier: Apache-2.0
//
// Reads a mask in any format as a LabelMap. Errc::bad_input names the mask. An object belongs to
// one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/image/formats/read.h"
#include "libfrag/labels/masks/label_map.h"
#include "libfrag/labels/masks/mask_areas.h"
#include "libfrag/labels/masks/stored_mask.h"

namespace frag {

// The page of a source in its file.
struct MaskedPage {
  std::uint32_t page = 0;
  std::uint32_t pages = 1;  // 0: as many as the mask has
  bool is_chosen = false;   // the recipe or a table names this page
  Decoder decoder = kNewestDecoder;
};

class MaskFile {
 public:
  // Class i is where the mask has `values[i]`. Errc::bad_input if no page of it is for `source`.
  MaskFile(std::filesystem::path path, const MaskedPage& source, std::vector<MaskColour> values);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  bool is_turned() const { return image_ && image_->info(page_).is_turned; }

  // The values on all pages of a mask whose classes are not known yet.
  static MaskAreas areas_of(const std::filesystem::path& path);

  // The raster of `grid` must be the mask. Errc::bad_input lists the mask's values if none of them
  // is a class.
  LabelMap read(const CellGrid& grid);
  // After read(): what the user should know.
  const std::vector<std::string>& notes() const { return notes_; }

 private:
  void open(const MaskedPage& source);
  void open_image();
  bool numbers_are_greys();
  LabelMap read_numbers(const CellGrid& grid);
  LabelMap read_colours(const CellGrid& grid);
  LabelMap finish(LabelMapBuilder& builder);
  void for_each_band(const std::function<void(std::int64_t top, const Image& band)>& visit) const;
  MaskAreas areas();
  [[noreturn]] void refuse(const std::string& why) const;

  std::filesystem::path path_;
  Decoder decoder_;
  std::vector<MaskColour> values_;
  std::unique_ptr<StoredMask> stored_;  // if it is null, image_ is read
  std::optional<ImageFile> image_;
  std::uint32_t page_ = 0;
  std::int64_t width_ = 0, height_ = 0;
  std::vector<std::string> notes_;
};

}  // namespace frag
