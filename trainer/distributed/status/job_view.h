// SPDX-License-Identifier: Apache-2.0
//
// A job on a terminal: the screen of fragtrain status --watch, and lines about changes. Pure
// functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "libfrag/rounds/messages.h"

namespace frag::trainer {

// `values` as blocks of eight heights between their minimum and maximum, the newest `width` of
// them; "" for none.
std::string sparkline(const std::vector<double>& values, std::size_t width);

struct ViewSize {
  std::size_t width = 80, height = 24;  // characters
};

// At most `height` lines of at most `width` characters: the job, its rounds, measurements, workers,
// and as many of the newest events as fit. Control characters in names and texts become '?'.
std::vector<std::string> view_lines(const rounds::JobStatus& status, ViewSize size);

// One line for each thing in `now` that was not in `before`: closed rounds, events, the job's
// state.
std::vector<std::string> change_lines(const rounds::JobStatus& before,
                                      const rounds::JobStatus& now);

}  // namespace frag::trainer
