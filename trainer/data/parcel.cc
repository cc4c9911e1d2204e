// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/parcel.h"

#include "libfrag/base/fields.h"
#include "trainer/data/feature_entries.h"

namespace frag::trainer {

Image stored_parcel(const Image& pixels) {
  return Image::from_packed(pixels.packed(), pixels.width() * pixels.pixel_bytes(), pixels.height(),
                            1);
}

Json entry_of_parcel(const Parcel& parcel, std::uint32_t source) {
  Json entry = parcel.order;
  entry.update(
      {{"source", source}, {"channels", parcel.pixels.channels()}, {"bits", parcel.pixels.bits()}});
  return entry;
}

std::uint32_t source_of_parcel(const Json& entry, const Catalog& catalog) {
  return static_cast<std::uint32_t>(
      Fields(entry, "a parcel").integer("source", 0, std::ssize(catalog.sources()) - 1));
}

Image pixels_of_parcel(const Json& entry, const Image& stored) {
  const Fields fields(entry, "a parcel");
  const std::int64_t channels = fields.integer("channels", 1, kMostChannels),
                     bits = fields.integer("bits", 8, 16);
  if (bits % 8 != 0 || stored.pixel_bytes() != 1 || stored.width() % (channels * bits / 8) != 0)
    refuse_entry();
  return Image::from_packed(stored.packed(), stored.width() / (channels * bits / 8),
                            stored.height(), channels, static_cast<int>(bits));
}

}  // namespace frag::trainer
