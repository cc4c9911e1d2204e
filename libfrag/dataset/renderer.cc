// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/renderer.h"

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

Image MaskRenderer::render(FragmentId id, const std::optional<TileView>& view) {
  const std::uint32_t source = store_.catalog().source_of(id);
  const auto held = cache_.get(source, [this, source] {
    return std::make_shared<const DecodedSource>(
        DecodedSource{.whole = {}, .by_region = {}, .mask = store_.read_mask(source)});
  });
  const TileView shown = view ? *view : view_of(store_.catalog(), id);
  return render_labels(*held->mask, shown.angle, shown.frame);
}

}  // namespace frag
