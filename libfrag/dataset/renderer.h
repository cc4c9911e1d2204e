// SPDX-License-Identifier: Apache-2.0
//
// Renders fragments and their masks by id, from bounded caches of decoded sources.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include "libfrag/dataset/source_cache.h"
#include "libfrag/dataset/source_store.h"
#include "libfrag/image/image.h"

namespace frag {

// The part of a source that a fragment shows.
struct TileView {
  Angle angle;
  TileFrame frame;
};

// The view of a fragment. Errors as in Catalog::locate().
TileView view_of(const Catalog& catalog, FragmentId id);

// Thread-safe. A source requested by several threads at once is decoded once.
class FragmentRenderer {
 public:
  // `store` must outlive the renderer. The cache has at most `cache_bytes` of pixels, but always
  // the newest source.
  explicit FragmentRenderer(const SourceStore& store,
                            std::size_t cache_bytes = SourceCache::kDefaultBytes);

  // Errors as in read_source() and Catalog::locate().
  Image render(FragmentId id);

  // A source's pixels, shared with the cache.
  std::shared_ptr<const DecodedSource> pixels(std::uint32_t source);
  static Image render(const DecodedSource& pixels, const TileView& view);

  const SourceStore& store() const { return store_; }
  std::size_t cache_bytes() const { return cache_.limit(); }

 private:
  const SourceStore& store_;
  SourceCache cache_;
};

// The same for the masks of fragments.
class MaskRenderer {
 public:
  // `image_bytes` is the limit of the cache for the images. Masks get an eighth of that on top,
  // since their runs are usually much smaller than the pixels.
  explicit MaskRenderer(const SourceStore& store,
                        std::size_t image_bytes = SourceCache::kDefaultBytes)
      : store_(store), cache_(image_bytes / 8) {}

  // A grey image with the numbers of Catalog::mask_classes(), and kUnlabelled. Errors as in
  // SourceStore::read_mask() and Catalog::locate(). `view` replaces the fragment's own. With
  // `depths`, it has the codes of libfrag/image/objects/object_depths.h instead.
  Image render(FragmentId id, const std::optional<TileView>& view = {}, bool depths = false);
  // Grey images with the bytes of the number of each pixel's object, from the lowest on. They mean
  // nothing where the mask is unlabelled. Errors as SourceStore::read_objects().
  std::array<Image, 4> render_objects(FragmentId id);

 private:
  enum class Form : std::uint32_t { classes, depths, objects };
  std::shared_ptr<const DecodedSource> labels_of(FragmentId id, Form form);

  const SourceStore& store_;
  SourceCache cache_;
};

}  // namespace frag
