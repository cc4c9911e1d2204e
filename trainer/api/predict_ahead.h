// SPDX-License-Identifier: Apache-2.0
//
// Spreads the parts of a prediction over machines: the workers of a grid, or commands that each
// compute one share (--part). Both only fill the run's ResumeCache, from which the results are
// joined.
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
