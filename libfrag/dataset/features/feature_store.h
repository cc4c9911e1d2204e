// SPDX-License-Identifier: Apache-2.0
//
// Kept features, by source and view. They belong to the pixels of a source and to a grid on it, so
// datasets that share a source share its features.
//
// A store holds one block in memory, so ask for neighbours together. One thread at a time; any
// number of processes may share the folder.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/features/feature_file.h"

namespace frag {

struct FeaturePlace {
  std::string series;       // a digest of a source's pixels and of the grid
  std::int64_t number = 0;  // of the tile in that grid
  std::string marks{};      // marks_of() the source, by which a withdrawal finds its features
};

// What identifies the pixels of a source.
std::string pixels_key(const Source& source);

// The places of a dataset's fragments.
class FragmentPlaces {
 public:
  // `catalog` must outlive it.
  explicit FragmentPlaces(const Catalog& catalog);
  // Errc::not_found for an id that the dataset lacks.
  FeaturePlace operator()(FragmentId id);

 private:
  const Catalog& catalog_;
  const std::string tiling_;        // what decides the fragments of a source, apart from its pixels
  FragmentId first_ = 0, end_ = 0;  // of the last source
  std::string series_, marks_;      // the same
};

class FeatureStore {
 public:
  static constexpr std::int64_t kBlock = 1024;  // numbers per file

  using Damage = FeatureDamage;

  // `twin` is another folder of the same network. What is found only there is copied.
  explicit FeatureStore(EncoderFolder folder, Damage damage = Damage::noted,
                        std::optional<EncoderFolder> twin = {});

  const EncoderFolder& folder() const { return folder_; }

  // Empty if they are not kept; a damaged file counts as absent. Valid until the next call.
  std::span<const float> find(const FeaturePlace& place);
  // The rows of these fragments, in any order, one after the other. Errc::not_found if one is not
  // kept.
  std::vector<float> read(const Catalog& catalog, std::span<const FragmentId> ids);

  // Writes when it moves to another block, and in flush(). Errc::io.
  void add(const FeaturePlace& place, std::span<const float> features);
  void flush();

 private:
  void move_to(const FeaturePlace& place);

  const EncoderFolder folder_;
  const Damage damage_;
  const std::optional<EncoderFolder> twin_;

  std::string name_;   // of the block in memory: its file, without folders and extension
  std::string marks_;  // of its source
  FeatureBlock block_, of_twin_;
  bool changed_ = false;
};

}  // namespace frag
