// SPDX-License-Identifier: Apache-2.0
//
// Ends the work on a lease without ending the worker, or without blaming it.
#pragma once

#include <stdexcept>
#include <string>

namespace frag::trainer {

// Thrown when a lease is no longer worth finishing, with the reason; the worker then asks for the
// next one.
struct GivenUp {
  std::string why;
};

// Ends the membership of a worker that has no fault. It is no Error, so nothing retries it.
struct Interruption : std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace frag::trainer
