// SPDX-License-Identifier: Apache-2.0
//
// Stores features on disk, keyed by the pixels of a source and its grid of fragments, so datasets
// that share a source share its features. A store holds one block in memory, so ask for neighbours
// together. One thread at a time; any number of processes may share the folder.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/features/feature_file.h"

namespace frag {

struct FeatureKey {
  std::string series;       // a digest of a source's pixels and of the grid
  std::int64_t number = 0;  // of the tile in that grid
  std::string marks{};      // marks_of() the source, by which a withdrawal finds its features
};

// A text that identifies a source's pixels: their digest, size, channels and bit depth.
std::string pixels_key(const Source& source);

// Maps the id of a dataset's fragment to its FeatureKey, the key of its features in a store.
class FragmentPlaces {
 public:
  // `catalog` must outlive this object.
  explicit FragmentPlaces(const Catalog& catalog);
  // The key of the features of fragment `id`. Errc::not_found if the dataset lacks that id.
  FeatureKey operator()(FragmentId id);

 private:
  const Catalog& catalog_;
  const std::string tiling_;        // what decides the fragments of a source, apart from its pixels
  FragmentId first_ = 0, end_ = 0;  // ids [first_, end_) of the source that was looked up last
  std::string series_, marks_;      // of the source that was looked up last
};

class FeatureStore {
 public:
  static constexpr std::int64_t kBlock = 1024;  // fragments per file

  using Damage = FeatureDamage;

  // Features that `folder` lacks are copied from `twin`, another folder of the same network.
  explicit FeatureStore(EncoderFolder folder, Damage damage = Damage::noted,
                        std::optional<EncoderFolder> twin = {});

  const EncoderFolder& folder() const { return folder_; }

  // One fragment's features; empty if absent or in a damaged file. Valid until the next call.
  std::span<const float> find(const FeatureKey& place);
  // The features of `ids`, in that order, as [ids, width]. Errc::not_found if any is absent.
  std::vector<float> read(const Catalog& catalog, std::span<const FragmentId> ids);

  // Stores one fragment's features. They reach the disk on a change of block or flush(). Errc::io.
  void add(const FeatureKey& place, std::span<const float> features);
  void flush();

 private:
  void move_to(const FeatureKey& place);

  const EncoderFolder folder_;
  const Damage damage_;
  const std::optional<EncoderFolder> twin_;

  std::string name_;   // file name of the block in memory, without folders and extension
  std::string marks_;  // withdrawal marks of the source of the block in memory
  FeatureBlock block_, of_twin_;
  bool changed_ = false;
};

}  // namespace frag
