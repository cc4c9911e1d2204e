// SPDX-License-Identifier: Apache-2.0
//
// What the search for copies and specimens needs of each image. It depends only on the pixels, so
// the optional file NAME.fingerprints caches it beside a dataset, to speed up updates. A
// fingerprint shows its image's edges, so only its owner may read the file, and a withdrawal
// deletes it.
#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>

#include "libfrag/dataset/source_table.h"
#include "libfrag/similarity/appearance.h"
#include "libfrag/similarity/keypoints.h"
#include "libfrag/similarity/view_search.h"

namespace frag {

struct FingerprintParts {
  bool sketch = false, appearance = false, keypoints = false;
};

struct Fingerprint {
  std::unique_ptr<const Sketch> sketch;  // on the heap, because it has 17 KB
  std::optional<Appearance> appearance;
  std::optional<Keypoints> keypoints;
  // Whether to save it. Not for an image with fewer pixels than its sketch: that is quick to
  // compute again, and the fingerprint would take many times the image's space.
  bool is_worth_keeping = true;
};

Fingerprint fingerprint_of(const Image& picture, FingerprintParts parts);

std::filesystem::path fingerprints_file_of(const std::filesystem::path& dataset);

// A cache of fingerprints by digest of pixels. lacks() and add() may be called concurrently.
class Fingerprints {
 public:
  Fingerprints() = default;
  // Loads the intact records of the file NAME.fingerprints beside `dataset`, if it exists.
  explicit Fingerprints(const std::filesystem::path& dataset);

  bool lacks(const std::string& pixels, FingerprintParts parts) const;
  // Computes and caches `parts` for the image with the digest `pixels`, unless they are cached.
  void add(const std::string& pixels, const Image& picture, FingerprintParts parts);
  // The fingerprint for the digest `pixels`; null if there is none with all of `parts`.
  const Fingerprint* find(const std::string& pixels, FingerprintParts parts) const;

  // Saves the fingerprints of `sources`, and no others; with none, removes the file. Errc::io.
  void save(const SourceTable& sources) const;

 private:
  const std::filesystem::path file_;
  mutable std::mutex mutex_;
  std::unordered_map<std::string, Fingerprint> all_;
  std::size_t loaded_ = 0;
  bool has_new_ = false;
};

}  // namespace frag
