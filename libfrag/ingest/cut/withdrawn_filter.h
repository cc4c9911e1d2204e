// SPDX-License-Identifier: Apache-2.0
//
// Keeps withdrawn images out of a cut, though the user's folder still has them. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/dataset/versions.h"
#include "libfrag/ingest/cut/cut_options.h"
#include "libfrag/ingest/read/examine.h"

namespace frag {

class WithdrawnFilter {
 public:
  // Loads the withdrawal marks of the dataset at `options.dataset` and of the user's record.
  explicit WithdrawnFilter(const CutOptions& options);

  // Exempts these files or folders from the filter. Errc::not_found if one has no image in `scan`.
  void admit(const std::vector<std::string>& names, const SourceScan& scan);
  const std::vector<std::string>& admitted() const { return admitted_; }
  const Marks& marks() const { return marks_; }
  // The withdrawal marks to drop: those of the admitted sources that were passed to skips().
  const Marks& lifted() const { return lifted_; }

  // Removes withdrawn sources from `examined`. If none is left, keeps only its state and name hash.
  void apply(Examination& examined);
  // Whether apply() has removed all sources of this file. Counts such files for notes().
  bool skips(const Examination& examined);
  std::vector<std::string> notes() const;

 private:
  Marks marks_, lifted_;
  std::vector<std::string> admitted_, taken_back_;
  bool hashes_files_ = false;
  bool may_miss_ = false;
  std::uint64_t skipped_ = 0;
};

}  // namespace frag
