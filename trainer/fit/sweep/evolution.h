// SPDX-License-Identifier: Apache-2.0
//
// An evolutionary search for accuracy and low cost. Parents are chosen by Pareto fronts, as in
// NSGA-II (Deb et al. 2002), and poor runs end by the median stopping rule (Golovin et al. 2017).
//
// Each generation follows from the file and the results so far, so any process can repeat it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "libfrag/base/random.h"
#include "trainer/fit/sweep/sweep_table.h"

namespace frag::trainer {

class Evolution {
 public:
  // `file` must ask for an evolution, and outlive this object. A full run has `epochs` epochs.
  Evolution(const SweepFile& file, std::int64_t epochs, Watch watch);

  // The untried settings of the next generation; the first generation is drawn at random. Empty
  // once the budget, the epochs of file.random->runs full runs, has no room for another full run.
  std::vector<SweptSettings> next();
  // FitConfig::hurdles for a run that costs `operations`: median scores of runs that cost no more.
  std::vector<std::optional<double>> hurdles(std::int64_t operations) const;
  // Records the results of the last next(), one row each, in order. No record means "not trained".
  void tell(const std::vector<SweepRow>& rows);

 private:
  using Genes = std::vector<std::uint64_t>;  // per swept key, 64 bits from which choose() picks

  SweptSettings settings_of(const Genes& genes) const;
  std::vector<std::size_t> fittest() const;
  Genes child_of(const std::vector<std::size_t>& parents);

  const SweepFile& file_;
  const std::int64_t epochs_;
  const Watch watch_;
  std::int64_t epochs_left_;
  SplitMix64 random_;
  std::uint64_t drawn_ = 0;
  std::set<std::string> tried_;
  std::vector<Genes> genes_;
  std::vector<SweepRow> rows_;  // the results so far; rows_[i] belongs to genes_[i]
};

}  // namespace frag::trainer
