// SPDX-License-Identifier: Apache-2.0
//
// The KEY.json of a fragment, and the size of its tar members, known before any fragment is
// rendered.
//
// Immutable; thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/dataset/catalog.h"

namespace frag {

class MemberTexts {
 public:
  // `catalog` must outlive this object.
  explicit MemberTexts(const Catalog& catalog);

  const Catalog& catalog() const { return catalog_; }

  // Appends the JSON described in libfrag/export/archive/sample_tar.h, byte for byte; `pixels` is
  // the digest of the pixels, `picture` that of the PNG or JPEG file, empty for raw.
  void append_json(std::string& out, FragmentId id, const FragmentAddress& address,
                   std::uint32_t class_number, std::string_view pixels,
                   std::string_view picture = "") const;

  // Bytes of a fragment's three members in a raw sample's tar. Errors as Catalog::locate() and
  // fragment_class().
  std::uint64_t tar_bytes_of(FragmentId id) const;
  // The same, if it is equal for all fragments of the dataset. It is, unless fragments differ in
  // size or a class name has hundreds of bytes.
  std::optional<std::uint64_t> tar_bytes_of_each() const { return of_each_; }

 private:
  std::optional<std::uint64_t> find_of_each() const;

  const Catalog& catalog_;
  std::vector<std::string> classes_, angles_;  // as JSON
  std::optional<std::uint64_t> of_each_;
};

}  // namespace frag
