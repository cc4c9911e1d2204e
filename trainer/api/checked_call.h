// SPDX-License-Identifier: Apache-2.0
//
// What the calls of <frag/model.h> share: parsing a precision, and letting only frag::Error escape.
#pragma once

#include <exception>
#include <optional>
#include <string>

#include "libfrag/settings/train_spec.h"

namespace frag::trainer {

// Parses the name of a precision. Absent if `name` is empty; Errc::usage if it is unknown.
std::optional<Precision> precision_named(const std::string& name);

// Call it in a catch block. Rethrows the current std::exception, such as LibTorch's, as an Error.
[[noreturn]] void rethrow_as_error();

template <class Work>
auto with_errors_of_libfrag(const Work& work) {
  try {
    return work();
  } catch (const std::exception&) {
    rethrow_as_error();
  }
}

}  // namespace frag::trainer
