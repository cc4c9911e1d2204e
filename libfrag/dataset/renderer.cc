// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/renderer.h"

#include <utility>

#include "libfrag/image/objects/object_depths.h"
#include "libfrag/image/render.h"

namespace frag {

TileView view_of(const Catalog& catalog, FragmentId id) {
  const FragmentAddress at = catalog.locate(id);
  return {catalog.angles()[at.tile.angle], catalog.tiling(at.source).frame(at.tile)};
}

FragmentRenderer::FragmentRenderer(const SourceStore& store, std::size_t cache_bytes)
    : store_(store), cache_(cache_bytes) {}

Image FragmentRenderer::render(FragmentId id) {
  return render(*pixels(store_.catalog().source_of(id)), view_of(store_.catalog(), id));
}

Image FragmentRenderer::render(const DecodedSource& pixels, const TileView& view) {
  if (pixels.whole) return render_tile(*pixels.whole, view.angle, view.frame);
  const SourcePixels& source = *pixels.by_region;
  const Box box = window_of_tile(source.width(), source.height(), view.angle, view.frame);
  const Image part = source.region(box);
  return render_tile(SourceWindow(part, box.x, box.y, source.width(), source.height()), view.angle,
                     view.frame);
}

std::shared_ptr<const DecodedSource> FragmentRenderer::pixels(std::uint32_t source) {
  store_.heed_withdrawals();
  return cache_.get(source, [this, source] { return read_source(store_, source); });
}

std::shared_ptr<const DecodedSource> MaskRenderer::labels_of(FragmentId id, Form form) {
  const std::uint32_t source = store_.catalog().source_of(id);
  return cache_.get(SourceCache::key(static_cast<std::uint32_t>(form), source), [&] {
    auto held = std::make_shared<DecodedSource>();
    if (form == Form::classes) {
      held->mask = store_.read_mask(source);
    } else if (MaskWithObjects read = store_.read_objects(source); form == Form::depths) {
      held->mask = with_depths(std::move(read.mask), read.objects);
    } else {
      *held = {{}, {}, std::move(read.mask), std::move(read.objects)};
    }
    return held;
  });
}

Image MaskRenderer::render(FragmentId id, const std::optional<TileView>& view, bool depths) {
  const auto held = labels_of(id, depths ? Form::depths : Form::classes);
  const TileView shown = view ? *view : view_of(store_.catalog(), id);
  return render_labels(*held->mask, shown.angle, shown.frame);
}

std::array<Image, 4> MaskRenderer::render_objects(FragmentId id) {
  const auto held = labels_of(id, Form::objects);
  const std::int64_t width = held->objects.width(), height = held->objects.height();
  const auto [angle, frame] = view_of(store_.catalog(), id);
  const Box box = window_of_tile(width, height, angle, frame);
  std::vector<std::uint32_t> numbers = held->objects.numbers_in(box);
  std::array<Image, 4> planes;
  for (Image& plane : planes) {
    std::string bytes;
    for (std::uint32_t& number : numbers)
      bytes += static_cast<char>(std::exchange(number, number >> 8));
    const Image part = Image::from_packed(bytes, box.width, box.height, 1);
    plane = render_labels({part, box.x, box.y, width, height}, angle, frame);
  }
  return planes;
}

}  // namespace frag
