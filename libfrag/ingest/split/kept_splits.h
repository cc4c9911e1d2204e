// SPDX-License-Identifier: Apache-2.0
//
// The metadata that `frag split` replaced, so that a dataset can return to an earlier split with
// its old id, signature and croissant.json.
//
// It is next to the dataset, in NAME.splits/ID/, because the dataset's folder is published and old
// groups may be names of patients. Belongs to one thread.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/tables.h"

namespace frag {

class KeptSplits {
 public:
  // `dataset` must outlive this.
  explicit KeptSplits(const DatasetFolder& dataset);

  // Keeps the metadata of the dataset.
  void keep() const;
  // The ids of the datasets whose metadata is kept, sorted.
  std::vector<std::string> ids() const;
  // Errc::bad_input if the metadata does not belong to the dataset's images.
  Tables tables(const std::string& id) const;
  // Replaces the metadata of the dataset by that of `id`, after keeping the present one.
  void restore(const std::string& id) const;

 private:
  MetadataFiles read(const std::string& id) const;

  const DatasetFolder& dataset_;
  const std::filesystem::path folder_;
};

}  // namespace frag
