// SPDX-License-Identifier: Apache-2.0
//
// Ends the work on a lease without ending the worker, or without blaming it.
#pragma once

#include <string>

namespace frag::trainer {

// Thrown when a lease is no longer worth finishing, with the reason; the worker then asks for the
// next one.
struct GivenUp {
  std::string why;
};

// Ends the membership of a worker that has no fault. Like GivenUp, it is no std::exception, so
// nothing retries it or records it as the failure of some work.
struct Interruption {
  std::string why;
};

}  // namespace frag::trainer
