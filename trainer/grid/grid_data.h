// SPDX-License-Identifier: Apache-2.0
//
// A dataset as the workers of a grid read it: from its mirrors, or as a copy without names.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/fetch/copies/known_copies.h"
#include "libfrag/fetch/copies/nameless_copy.h"
#include "libfrag/fetch/private_folder.h"

namespace frag::trainer {

class GridData {
 public:
  // Copies these sources into `folder`, or else into one that lasts as long as this object. The
  // dataset must outlive it. Errors as write_nameless_copy().
  GridData(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
           const CopiedFragments& fragments, const std::filesystem::path& folder = {},
           const CopyOptions& options = {});
  // The dataset that `places` gave, or these splits of it. Errc::usage for tars.
  GridData(const std::vector<std::string>& places, const SourceStore& store,
           const std::vector<std::string>& splits, const CopyOptions& options = {});

  // What the workers see, and the numbers there of a source and a fragment of the original.
  const SourceStore& store() const { return copy_ ? *copy_ : original_; }
  const Catalog& catalog() const { return store().catalog(); }
  std::uint32_t source(std::uint32_t original) const;
  FragmentId fragment(FragmentId original) const;

  // Null, and an empty path, if the workers read the mirrors.
  const DatasetFolder* copy() const { return copy_.get(); }
  const std::filesystem::path& original() const { return path_; }
  const std::vector<std::string>& mirrors() const { return mirrors_; }

  // Call it before the images go there. It lets `frag withdraw` find them, or else warns. Throws
  // Errc::refused if one of them was withdrawn since the dataset was opened.
  void announce(const KnownCopy& place) const;

 private:
  void make_copy(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
                 const CopiedFragments& fragments, std::filesystem::path folder,
                 const CopyOptions& options);

  const SourceStore& original_;
  std::filesystem::path path_;
  std::vector<std::string> mirrors_;
  std::optional<PrivateFolder> private_;
  std::unique_ptr<const DatasetFolder> copy_;
  std::map<std::uint32_t, std::uint32_t> sources_;
};

}  // namespace frag::trainer
