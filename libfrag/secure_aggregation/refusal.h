// SPDX-License-Identifier: Apache-2.0
//
// The error with which a federated site declines to take part in a sum.
#pragma once

#include <string>

#include "libfrag/base/error.h"

namespace frag::sums {

// A site's reason to decline. told() is sent to the aggregator, so it must name no image or file.
// Only the local message also has `advice`.
class Refusal : public Error {
 public:
  Refusal(const std::string& told, const std::string& advice)
      : Error(Errc::refused, "this site declines: " + told + "; " + advice), told_(told) {}

  const std::string& told() const { return told_; }

 private:
  std::string told_;
};

}  // namespace frag::sums
