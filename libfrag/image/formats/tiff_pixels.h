// SPDX-License-Identifier: Apache-2.0
//
// One directory of a TIFF file, with its smaller levels, as the pixels of an Image. Private to
// libfrag/image. Thread-safe.
#pragma once

#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "libfrag/image/formats/sample_range.h"
#include "libfrag/image/formats/samples.h"
#include "libfrag/image/formats/tiff_block_reader.h"
#include "libfrag/image/level_block.h"

namespace frag {

inline constexpr const char* kShownInverted =
    "the levels are those that ImageJ measures, but its look-up table shows them inverted";

class TiffPixels {
 public:
  // `levels` are a pyramid's directories, largest first, with equal samples. `blocks` must outlive
  // this object. `in_stack_format`: an ImageJ or OME file. Errors as require_readable().
  TiffPixels(TiffBlockReader& blocks, std::vector<TiffDirectory> levels, bool in_stack_format);

  // The page's size, levels and channels. The caller adds the pixel size and the data bar.
  PageInfo info() const;
  const TiffDirectory& base() const { return levels_.front(); }
  // Decodes `box` as PagedFile::read() does. A picked channel ignores palette and transparency.
  Image read(const ReadOptions& options, const Box& box) const;
  // All channels in `box` of the pyramid level `level`, with the unscaled values of the file.
  LevelBlock read_stored(int level, const Box& box) const;

 private:
  // One channel of the rows for convert_row(): a stored sample, and its look-up table or range.
  struct Strand {
    int sample = 0;
    const std::vector<std::uint16_t>* table = nullptr;
    const SampleRange* range = nullptr;
  };
  struct Reading {
    const TiffDirectory* level = nullptr;
    std::vector<Strand> strands;
    SampleKind kind;
    ReadOptions options;
    bool direct = false;  // the rows of a block go to convert_row() as they are
    bool keep = false;    // cache the decoded blocks
    Box box;              // in the stored image, before its orientation is applied
  };

  std::uint16_t white() const;
  std::vector<Strand> strands_for(const ReadOptions& options) const;
  Reading plan(const ReadOptions& options, const Box& box) const;
  void read_block(const Reading& reading, std::int64_t number, Image& pixels) const;
  // Calls visit(first, step, count) for each row of each block of a sample, while it returns true.
  template <class Visit>
  void scan(int sample, Visit visit) const;
  const SampleRange& range_of(int sample) const;
  void require_no_dye() const;

  TiffBlockReader& blocks_;
  std::vector<TiffDirectory> levels_;
  int stored_colours_ = 1;  // samples that hold the colour: 1 or 3
  int colours_ = 1;         // as PageInfo::channels
  bool alpha_ = false;
  bool indexed_ = false;
  std::vector<std::uint16_t> inversion_;  // for files whose 0 is white

  // Guards the members below. The first read finds them in the whole image, so all regions agree.
  mutable std::mutex mutex_;
  mutable std::vector<std::optional<SampleRange>> ranges_;
  mutable std::optional<bool> has_dye_;
};

}  // namespace frag
