// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_images.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/error.h"

namespace frag {
namespace {

class TiffImages final : public PagedFile {
 public:
  TiffImages(std::shared_ptr<const PagedFile> directories, TiffLayout layout)
      : PagedFile(ImageFormat::tiff),
        directories_(std::move(directories)),
        layout_(std::move(layout)) {}

  std::uint32_t pages() const override { return static_cast<std::uint32_t>(layout_.images.size()); }

  PageInfo info(std::uint32_t page) const override {
    const TiffImage& image = layout_.images[page];
    PageInfo info = directories_->info(image.directories.front());
    if (image.micrometres_per_pixel > 0) info.micrometres_per_pixel = image.micrometres_per_pixel;
    if (image.directories.size() > 1) {
      info.channels = 0;
      info.names = layout_.channels;
      info.names.resize(image.directories.size());
    }
    return info;
  }

  Image read(std::uint32_t page, const ReadOptions& options, const Box& box) const override {
    const std::vector<std::uint32_t>& channels = layout_.images[page].directories;
    if (channels.size() == 1) return directories_->read(channels.front(), options, box);
    const std::uint32_t directory = channels[options.picked.front()];
    require_one_size(directory, channels.front());
    return directories_->read_as_channel(directory, options, box);
  }

  std::optional<LevelBlock> read_stored(std::uint32_t page, int level,
                                        const Box& box) const override {
    const std::vector<std::uint32_t>& channels = layout_.images[page].directories;
    std::vector<LevelBlock> parts;
    for (const std::uint32_t directory : channels) {
      require_one_size(directory, channels.front());
      std::optional<LevelBlock> own = directories_->read_stored(directory, level, box);
      if (!own || (own->channels > 1 && channels.size() > 1)) return std::nullopt;
      parts.push_back(*std::move(own));
    }
    return join_levels(std::move(parts));
  }

  const char* unbounded(std::uint32_t page) const override {
    return directories_->unbounded(layout_.images[page].directories.front());
  }

  bool doubtful() const override { return directories_->doubtful(); }
  bool is_truncated() const override { return directories_->is_truncated(); }
  std::size_t companions() const override { return layout_.companions.size(); }

 private:
  void require_one_size(std::uint32_t directory, std::uint32_t first) const {
    if (directories_->info(directory).levels != directories_->info(first).levels)
      throw Error(Errc::bad_input, "its channels differ in size; save each as a separate file");
  }

  const std::shared_ptr<const PagedFile> directories_;
  const TiffLayout layout_;
};

}  // namespace

std::shared_ptr<const PagedFile> arrange_images(std::shared_ptr<const PagedFile> directories,
                                                TiffTags tags, Decoder decoder) {
  const std::uint32_t pages = directories->pages();
  TiffLayout layout = arrange_directories(std::move(tags), pages, decoder < Decoder::v3);
  // libtiff may find directories in a damaged file that we do not.
  if (layout.directories < pages) return directories;
  const bool plain =
      layout.images.size() == pages &&
      std::all_of(layout.images.begin(), layout.images.end(),
                  [](const TiffImage& one) { return one.micrometres_per_pixel == 0; });
  if (plain) return directories;
  return std::make_shared<TiffImages>(std::move(directories), std::move(layout));
}

}  // namespace frag
