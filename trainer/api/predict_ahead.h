// SPDX-License-Identifier: Apache-2.0
//
// The two ways in which other machines compute the parts of a prediction: as the workers of a grid,
// or each with its own share. Both only fill what the run keeps.
#pragma once

#include "trainer/prediction/predict_run.h"

namespace frag::trainer {

class ComputingAhead {
 public:
  ComputingAhead(PredictRun& run, const PredictReader& reader) : run_(run), reader_(reader) {}

  void compute() { run_.options_.part.empty() ? compute_on_grid() : compute_share(); }

 private:
  void compute_on_grid();
  void compute_share();

  PredictRun& run_;
  const PredictReader& reader_;
};

}  // namespace frag::trainer
