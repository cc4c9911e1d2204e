// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/pyramid.h"

#include <cstring>
#include <exception>
#include <mutex>

#include "libfrag/base/file.h"
#include "libfrag/image/formats/tiff_tags/ome.h"
#include "libfrag/image/vips_session.h"

namespace frag {
namespace {

constexpr int kTile = 512, kQuality = 90;

// What libvips' callback needs. It may be called by several threads.
struct Source {
  const ReadPart& read;
  std::mutex mutex;
  std::exception_ptr failure;
};

int generate(VipsRegion* region, void*, void* data, void*, gboolean*) {
  Source& source = *static_cast<Source*>(data);
  const VipsRect& part = region->valid;
  try {
    const Image pixels = source.read({part.left, part.top, part.width, part.height});
    for (int y = 0; y < part.height; ++y) {
      std::memcpy(VIPS_REGION_ADDR(region, part.left, part.top + y), pixels.row(y),
                  static_cast<std::size_t>(3 * part.width));
    }
    return 0;
  } catch (...) {
    const std::lock_guard lock(source.mutex);
    if (!source.failure) source.failure = std::current_exception();
    return -1;
  }
}

void write(const std::string& path, const std::string& description, std::int64_t width,
           std::int64_t height, Source& source) {
  start_vips();
  const vips::VImage image(vips_image_new());
  vips_image_init_fields(image.get_image(), static_cast<int>(width), static_cast<int>(height), 3,
                         VIPS_FORMAT_UCHAR, VIPS_CODING_NONE, VIPS_INTERPRETATION_sRGB, 1, 1);
  vips_image_set_string(image.get_image(), VIPS_META_IMAGEDESCRIPTION, description.c_str());
  if (vips_image_pipelinev(image.get_image(), VIPS_DEMAND_STYLE_FATSTRIP, nullptr) != 0 ||
      vips_image_generate(image.get_image(), nullptr, generate, nullptr, &source, nullptr) != 0) {
    throw vips::VError();
  }
  image.tiffsave(path.c_str(), vips::VImage::option()
                                   ->set("compression", VIPS_FOREIGN_TIFF_COMPRESSION_JPEG)
                                   ->set("Q", kQuality)
                                   ->set("tile", true)
                                   ->set("tile_width", kTile)
                                   ->set("tile_height", kTile)
                                   ->set("pyramid", true)
                                   ->set("subifd", true)
                                   ->set("bigtiff", width * height > (std::int64_t{1} << 30)));
}

}  // namespace

void write_ome_tiff(const std::filesystem::path& path, const std::string& name, std::int64_t width,
                    std::int64_t height, double micrometres_per_pixel, const ReadPart& read) {
  const std::string unfinished = path.string() + kUnfinished;
  const FileWriter only_writer(unfinished);
  Source source{.read = read, .mutex = {}, .failure = nullptr};
  try {
    write(unfinished, write_ome(name, width, height, micrometres_per_pixel), width, height, source);
  } catch (const vips::VError& error) {
    std::filesystem::remove(unfinished);
    const std::string why = first_complaint(error);
    vips_error_clear();
    if (source.failure) std::rethrow_exception(source.failure);
    throw Error(Errc::io, "write " + path.string() + why);
  }
  rename_durable(unfinished, path);
}

}  // namespace frag
