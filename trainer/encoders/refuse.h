// SPDX-License-Identifier: Apache-2.0
//
// How files with weights that cannot be used are reported.
#pragma once

#include <string>

#include "libfrag/base/error.h"

namespace frag::trainer {

// Throws Errc::bad_input. Callers add the name of the file.
[[noreturn]] inline void refuse(const std::string& reason) {
  throw Error(Errc::bad_input, reason);
}

}  // namespace frag::trainer
