// SPDX-License-Identifier: Apache-2.0
//
// Ends the work on a lease without ending the worker.
#pragma once

#include <string>

namespace frag::trainer {

// Thrown when a lease is no longer worth finishing, with the reason; the worker then asks for the
// next one.
struct GivenUp {
  std::string why;
};

}  // namespace frag::trainer
