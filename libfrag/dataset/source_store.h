// SPDX-License-Identifier: Apache-2.0
//
// Access to the pixels of a dataset's sources, from its folder or from mirrors.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <string>

#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/source_pixels.h"
#include "libfrag/image/image.h"
#include "libfrag/image/objects/object_map.h"

namespace frag {

struct MaskWithObjects {
  LabelImage mask;
  ObjectMap objects;  // without their classes
};

class SourceStore {
 public:
  virtual ~SourceStore() = default;

  virtual const Catalog& catalog() const = 0;

  // Opens the pixels of a source, whole or by region, after checking the file's digest.
  virtual SourcePixels open_source(std::uint32_t source) const = 0;

  // Throws if a mirror has answered meanwhile that images were withdrawn. Cheap.
  virtual void heed_withdrawals() const {}

  // Whether the table has digests of the sources' pixels; tars written by other programs have none.
  virtual bool knows_pixels() const { return true; }

  // All pixels of a source. Errc::bad_input names the source if they cannot be decoded or if their
  // digest differs from the table, which means that this machine's decoder disagrees with the one
  // that cut the dataset. For a source read by region use verify_pixels().
  Image decode_source(std::uint32_t source) const {
    return decode_source(source, open_source(source));
  }
  // Same for a source that open_source() has already opened.
  Image decode_source(std::uint32_t source, const SourcePixels& opened) const;
  // Reads all pixels of a source, in bands if it is large, and throws like decode_source().
  void verify_pixels(std::uint32_t source) const;

  // The mask of a source, with the numbers of Catalog::mask_classes(). Errors as
  // Catalog::require_masks(); Errc::bad_input names the source if its mask is damaged.
  LabelImage read_mask(std::uint32_t source) const { return read_labels(source).mask; }
  // The same with its objects. Errors also as Catalog::require_objects().
  MaskWithObjects read_objects(std::uint32_t source) const;

  // The stored file of that mask, after checking its digest. Only for a catalogue that has masks.
  virtual std::string read_mask_file(std::uint32_t source) const = 0;

 private:
  MaskWithObjects read_labels(std::uint32_t source) const;
};

}  // namespace frag
