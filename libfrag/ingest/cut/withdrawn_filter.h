// SPDX-License-Identifier: Apache-2.0
//
// Keeps withdrawn images out of a cut, although their files are still in the user's folder.
//
// Belongs to one thread.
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
  // Takes the marks of the dataset that the cut adds to or replaces, and the recorded ones.
  explicit WithdrawnFilter(const CutOptions& options);

  // Lets these files and folders pass. Errc::not_found if `scan` has no image for one of them.
  void admit(const std::vector<std::string>& names, const SourceScan& scan);
  const std::vector<std::string>& admitted() const { return admitted_; }
  const Marks& marks() const { return marks_; }
  // Those of the admitted sources that skips() has seen.
  const Marks& lifted() const { return lifted_; }

  // Takes the withdrawn sources out. If none remains, nothing else does, and the name is hashed.
  void apply(Examination& examined);
  // True for a file of which apply() has left nothing; counts it.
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
