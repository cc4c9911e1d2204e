// SPDX-License-Identifier: Apache-2.0
//
// Marks are the digests by which withdrawn images are recognised; docs/reference/dataset-format.md
// defines them. Pure functions.
#pragma once

#include <set>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/dataset/catalog.h"

namespace frag {

using Marks = std::set<std::string>;

// Thrown for a version of a dataset that holds withdrawn images. Its code is Errc::refused.
class Withdrawn : public Error {
 public:
  explicit Withdrawn(const std::string& message) : Error(Errc::refused, message) {}
};

// The mark of a stored file's SHA-256, or of a source's digest of pixels.
std::string withdrawal_mark(const std::string& digest);

// The withdrawal marks of the source's pixels and of its file, separated by a space.
std::string marks_of(const Source& source);

// Whether any of `marks`, which are separated by spaces, is withdrawn.
bool has_any_of(const std::string& marks, const Marks& withdrawn);

// True if `withdrawn` has the mark of the source's file or of its pixels.
bool is_withdrawn(const Source& source, const Marks& withdrawn);
bool holds_withdrawn(const Catalog& catalog, const Marks& withdrawn);

}  // namespace frag
