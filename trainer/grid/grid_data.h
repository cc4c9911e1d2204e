// SPDX-License-Identifier: Apache-2.0
//
// A dataset as a grid's workers read it: from its mirrors, or as a copy without names and metadata.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/withdrawal_marks.h"
#include "libfrag/fetch/copies/anonymous_copy.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "libfrag/fetch/private_folder.h"

namespace frag::trainer {

class GridData {
 public:
  // Copies `sources` without their names into `folder`; if that is empty, into a temporary one.
  // `dataset` must outlive this object. Errors as write_anonymous_copy().
  GridData(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
           const CopiedFragments& fragments, const std::filesystem::path& folder = {},
           const CopyOptions& options = {});
  // Uses `places` if they are mirrors, or copies `splits` (empty: all). Errc::usage for tars.
  GridData(const std::vector<std::string>& places, const SourceStore& store,
           const std::vector<std::string>& splits, const CopyOptions& options = {});

  // Adopts a finished `copy` of `originals` (named as in known_copies.h), with its images'
  // withdrawal `marks`. announce() also calls `check`, for withdrawals that no original records.
  GridData(std::unique_ptr<const DatasetFolder> copy, std::vector<std::filesystem::path> originals,
           Marks marks, std::function<void()> check = {});

  // The dataset that the workers see. source() and fragment() map original numbers to its numbers.
  const SourceStore& store() const { return copy_ ? *copy_ : original_; }
  const Catalog& catalog() const { return store().catalog(); }
  std::uint32_t source(std::uint32_t original) const;
  FragmentId fragment(FragmentId original) const;
  // The original dataset, whose files withdrawals name, and the original numbers for the workers'.
  const Catalog& original() const { return original_.catalog(); }
  std::uint32_t original_source(std::uint32_t source) const;
  FragmentId original_fragment(FragmentId id) const;

  // The copy for the workers and the paths of its originals; null and empty if they read mirrors.
  const DatasetFolder* copy() const { return copy_.get(); }
  const std::vector<std::filesystem::path>& originals() const { return paths_; }
  bool is_of_parcels() const { return &original_ == copy_.get(); }
  const std::vector<std::string>& mirrors() const { return mirrors_; }

  // Records `place` for `frag withdraw`, or warns if it cannot; call it before the images go there.
  // Throws Errc::refused if one of the images was withdrawn since the dataset was opened.
  void announce(const KnownCopy& place) const;

 private:
  void make_copy(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
                 const CopiedFragments& fragments, std::filesystem::path folder,
                 const CopyOptions& options);

  const SourceStore& original_;
  std::vector<std::filesystem::path> paths_;
  Marks marks_;
  std::function<void()> check_;
  std::vector<std::string> mirrors_;
  std::optional<PrivateFolder> private_;
  std::unique_ptr<const DatasetFolder> copy_;
  std::map<std::uint32_t, std::uint32_t> sources_;
  std::vector<std::uint32_t> original_sources_;
};

}  // namespace frag::trainer
