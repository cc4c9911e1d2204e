// SPDX-License-Identifier: Apache-2.0
//
// The kept features of a dataset's fragments, by id. They belong to the pixels of a source and its
// tiling, so datasets that share a source share its features.
//
// It holds one block in memory, so ask in ascending order of ids. One thread at a time; any number
// of processes may share the folder.
#pragma once

#include <span>
#include <string>

#include "libfrag/dataset/catalog.h"
#include "libfrag/features/feature_file.h"

namespace frag {

class FeatureStore {
 public:
  static constexpr std::uint64_t kBlock = 1024;  // ids per file

  using Damage = FeatureDamage;

  // `catalog` must outlive it.
  FeatureStore(EncoderFolder folder, const Catalog& catalog, Damage damage = Damage::noted);

  const EncoderFolder& folder() const { return folder_; }

  // Empty if they are not kept; a damaged file counts as absent. Valid until the next
  // call. Errc::not_found for an id that the dataset lacks.
  std::span<const float> find(FragmentId id);

  // The rows of these ids, in any order, one after the other. Errc::not_found if one is not kept.
  std::vector<float> read(std::span<const FragmentId> ids);

  // Writes when it moves to another block, and in flush(). Errc::io.
  void add(FragmentId id, std::span<const float> features);
  void flush();

 private:
  // Returns the fragment's number within its source.
  std::int64_t move_to(FragmentId id);

  const EncoderFolder folder_;
  const Catalog& catalog_;
  const Damage damage_;
  const std::string tiling_;  // what decides the fragments of a source, apart from its pixels

  FragmentId first_ = 0, end_ = 0;  // of the block in memory
  FragmentId first_of_source_ = 0;
  std::string name_;  // of its file, without folders and extension
  FeatureBlock block_;
  bool changed_ = false;
};

}  // namespace frag
