// SPDX-License-Identifier: Apache-2.0
//
// Why a site does not take part.
#pragma once

#include <string>

#include "libfrag/base/error.h"

namespace frag::sums {

// The aggregator learns told(), which therefore names no image or file. The message also has
// `advice`, which stays at the site.
class Refusal : public Error {
 public:
  Refusal(const std::string& told, const std::string& advice)
      : Error(Errc::refused, "this site declines: " + told + "; " + advice), told_(told) {}

  const std::string& told() const { return told_; }

 private:
  std::string told_;
};

}  // namespace frag::sums
