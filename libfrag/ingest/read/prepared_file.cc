// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/prepared_file.h"

#include <algorithm>
#include <optional>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/mixed_scales.h"
#include "libfrag/dataset/source_pixels.h"
#include "libfrag/image/channel_stack.h"
#include "libfrag/image/formats/bio_formats.h"
#include "libfrag/image/formats/read.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

PreparedFile converted_if_needed(const fs::path& path) {
  if (!is_vendor_file(path)) return {path};
  const auto folder = std::make_shared<const TemporaryFolder>("frag-converted");
  return {convert_vendor_file(path, folder->path()), folder};
}

// Microscopes export a dye in its display colour; luma would darken a blue one to a ninth.
Image brightest_colour(const Image& colours) {
  Image grey(colours.width(), colours.height(), 1, colours.bits());
  const auto reduce = [&grey](const auto* from, auto* to) {
    for (std::int64_t x = 0; x < grey.width(); ++x, from += 3)
      to[x] = std::max({from[0], from[1], from[2]});
  };
  for (std::int64_t y = 0; y < grey.height(); ++y) {
    if (grey.bits() == 16) {
      reduce(colours.row16(y), grey.row16(y));
    } else {
      reduce(colours.row(y), grey.row(y));
    }
  }
  return grey;
}

std::string shape_of_plane(const PageInfo& page, std::uint32_t pages) {
  return (pages == 1 ? "" : count_of(pages, "page") + " of ") + std::to_string(page.width) + "x" +
         std::to_string(page.height) + " pixels with " + std::to_string(page.bits) + " bits";
}

class ChannelJoiner {
 public:
  ChannelJoiner(const Recipe& recipe, Decoder decoder) : recipe_(recipe), decoder_(decoder) {}

  PreparedFile run(const std::vector<fs::path>& files) {
    for (std::size_t i = 0; i < files.size(); ++i) {
      try {
        add_file(files[i]);
      } catch (const Error& error) {
        if (error.code() != Errc::bad_input && error.code() != Errc::not_found) throw;
        throw Error(Errc::bad_input, error.notice().after("channel " + std::to_string(i) + " (" +
                                                          files[i].filename().string() + "): "));
      }
    }
    if (!stack_) throw Error(Errc::internal, "a field without files");
    return {stack_->finish(), folder_, from_colours_};
  }

 private:
  void add_file(const fs::path& path) {
    if (!may_read(path)) throw Error(Errc::bad_input, "no permission to read it");
    const PreparedFile prepared = converted_if_needed(path);
    const ImageFile file = ImageFile::from_path(prepared.path, decoder_);
    file.require_all_pages();
    for (std::uint32_t page = 0; page < file.pages(); ++page) {
      require_white(file, page, recipe_);
      const PageInfo info = file.info(page, {0});
      ChannelStack& stack = stack_ ? *stack_ : begin(info, file.pages());
      require_fit(info, file.pages());
      add_page(file, page, stack);
    }
  }

  ChannelStack& begin(const PageInfo& first, std::uint32_t pages) {
    shape_ = shape_of_plane(first, pages);
    micrometres_ = first.micrometres_per_pixel;
    return stack_.emplace(folder_->path(), StackShape{first.width, first.height, first.bits, pages,
                                                      recipe_.channel_files, micrometres_});
  }

  void require_fit(const PageInfo& page, std::uint32_t pages) const {
    const auto refuse = [](const std::string& own, const std::string& first) {
      throw Error(Errc::bad_input, "it has " + own + ", but channel 0 has " + first +
                                       "; export all channels in the same way");
    };
    if (shape_of_plane(page, pages) != shape_) refuse(shape_of_plane(page, pages), shape_);
    if (scales_disagree(page.micrometres_per_pixel, micrometres_))
      refuse(scale_text(page.micrometres_per_pixel), scale_text(micrometres_));
    if (page.data_bar > recipe_.crop.bottom) {
      throw Error(Errc::bad_input,
                  Notice("data_bar", "it has a data bar",
                         {"give {}", {{"crop", "bottom=" + std::to_string(page.data_bar)}}},
                         {{"rows", page.data_bar}}));
    }
  }

  void add_page(const ImageFile& file, std::uint32_t page, ChannelStack& stack) {
    constexpr std::int64_t kBandPixels = std::int64_t{1} << 25;
    const PageInfo info = plain_info(file, page);
    const std::int64_t rows =
        info.by_region ? std::max<std::int64_t>(1, kBandPixels / info.width) : info.height;
    from_colours_ = from_colours_ || info.channels == 3;
    for (std::int64_t top = 0; top < info.height; top += rows) {
      throw_if_stopped();
      const Box box{0, top, info.width, std::min(rows, info.height - top)};
      const Image band = file.read_region(page, {.bits = info.bits}, box);
      if (band.channels() == 1) {
        stack.add_rows(band);
      } else {
        stack.add_rows(brightest_colour(band));
      }
    }
  }

  // The reader's own advice, to pick channels, would not help here.
  static PageInfo plain_info(const ImageFile& file, std::uint32_t page) {
    try {
      return file.info(page);
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      throw Error(Errc::bad_input, "it has several channels itself; cut without channel_files");
    }
  }

  const Recipe& recipe_;
  Decoder decoder_;
  std::shared_ptr<const TemporaryFolder> folder_ =
      std::make_shared<const TemporaryFolder>("frag-joined");
  std::optional<ChannelStack> stack_;
  std::string shape_;  // of channel 0
  double micrometres_ = 0;
  bool from_colours_ = false;
};

}  // namespace

bool needs_preparing(const LabelledFile& entry) {
  return !entry.channel_files.empty() || is_vendor_file(entry.path);
}

PreparedFile prepare_file(const LabelledFile& entry, const Recipe& recipe, Decoder decoder) {
  if (entry.channel_files.empty()) return converted_if_needed(entry.path);
  return ChannelJoiner(recipe, decoder).run(entry.channel_files);
}

}  // namespace frag
