// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/source_store.h"

#include <string>

#include "libfrag/base/error.h"
#include "libfrag/image/pixel_digest.h"

namespace frag {
namespace {

void require_equal_pixels(const Source& row, const std::string& digest) {
  if (digest == row.pixels) return;
  throw Error(Errc::bad_input,
              "source " + row.name +
                  " decodes to different pixels than when the dataset was cut, because the image "
                  "libraries on this machine differ");
}

// Reads all pixels; decoding errors get the name of the source.
Image whole_of(const SourcePixels& opened, const std::string& name) {
  try {
    return opened.whole();
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    throw Error(Errc::bad_input, "source " + name + ": " + error.what());
  }
}

}  // namespace

Image SourceStore::decode_source(std::uint32_t source, const SourcePixels& opened) const {
  const Source row = catalog().sources()[source];
  Image pixels = whole_of(opened, row.name);
  if (knows_pixels()) require_equal_pixels(row, pixel_digest(pixels));
  return pixels;
}

void SourceStore::verify_pixels(std::uint32_t source) const {
  const std::string digest = digest_of(open_source(source));
  if (knows_pixels()) require_equal_pixels(catalog().sources()[source], digest);
}

MaskWithObjects SourceStore::read_objects(std::uint32_t source) const {
  catalog().require_objects();
  return read_labels(source);
}

MaskWithObjects SourceStore::read_labels(std::uint32_t source) const {
  catalog().require_masks();
  const SourceTable& sources = catalog().sources();
  const std::vector<MaskClass>& classes = sources.mask(source)->classes;
  const std::string file = read_mask_file(source);
  try {
    const std::int64_t width = sources.width(source), height = sources.height(source);
    std::string_view of_objects;
    LabelImage mask = catalog().recipe().labels.objects
                          ? LabelImage::take_from(of_objects = file, width, height)
                          : LabelImage::from_bytes(file, width, height);
    const PerLabel<std::uint64_t> areas = mask.areas();
    PerLabel<std::uint8_t> numbers;
    numbers.fill(kUnlabelled);
    for (std::size_t i = 0; i < kUnlabelled; ++i) {
      if (areas[i] != (i < classes.size() ? classes[i].pixels : 0))
        throw Error(Errc::bad_input, "the areas of its classes differ from the table");
      if (i < classes.size()) numbers[i] = catalog().mask_number(classes[i]);
    }
    mask.renumber(numbers);
    return {std::move(mask), ObjectMap::from_bytes(of_objects, width, height)};
  } catch (const Error& error) {
    throw Error(error.code(),
                "the mask of source " + std::string(sources.name(source)) + ": " + error.what());
  }
}

}  // namespace frag
