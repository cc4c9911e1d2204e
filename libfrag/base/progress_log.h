// SPDX-License-Identifier: Apache-2.0
//
// Progress for logs, which show no bar. Any thread.
#pragma once

#include <chrono>

namespace frag {

// From now on, if standard error is no terminal, every Progress writes a line to it after each
// `pause`. 0 ends that, and so does Progress::hide_all().
void log_progress(std::chrono::milliseconds pause);

}  // namespace frag
