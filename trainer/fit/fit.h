// SPDX-License-Identifier: Apache-2.0
//
// One training on this machine, from the first sample to the last epoch, or resumed from a
// checkpoint.
#pragma once

#include "trainer/fit/fit_task.h"

namespace frag::trainer {

// Draws a sample each epoch, trains, validates, saves after every epoch and every
// config().checkpoint_every steps, and tells a line per epoch. Returns the history of all epochs.
// With Existing::resume it continues from the run's checkpoint; throws Errc::usage that names the
// differences if that has other settings, another model or another dataset, and changes nothing.
// After a stop signal the step is finished and saved, and Errc::interrupted contains the command
// that resumes. LossNotFinite says what was saved.
History fit(const FitTask& task);

}  // namespace frag::trainer
