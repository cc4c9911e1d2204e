// SPDX-License-Identifier: Apache-2.0
//
// A search for accuracy and low cost together. Parents are chosen by fronts, as in NSGA-II (Deb et
// al. 2002), and poor runs end by the median stopping rule (Golovin et al. 2017).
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
  // `file` evolves, and must outlive this. A whole run has that many epochs.
  Evolution(const SweepFile& file, std::int64_t epochs, Watch watch);

  // The next generation, whose settings are all new; the first is that of a random search. Empty
  // once a whole run would exceed the epochs of file.random->runs whole ones.
  std::vector<SweptSettings> next();
  // FitConfig::hurdles for a run with that cost. It competes only with runs that cost no more.
  std::vector<std::optional<double>> hurdles(std::int64_t operations) const;
  // One row for each of that generation, in order. One without a record was not trained.
  void tell(const std::vector<SweepRow>& rows);

 private:
  using Genes = std::vector<std::uint64_t>;  // per swept key, a word for choose()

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
  std::vector<SweepRow> rows_;  // of the first genes
};

}  // namespace frag::trainer
