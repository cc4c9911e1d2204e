// SPDX-License-Identifier: Apache-2.0
//
// The classes whose areas make up the whole of which shares are taken. Glass, for example, is left
// out of it. A value.
#pragma once

#include <string>
#include <vector>

namespace frag::trainer {

class CountedClasses {
 public:
  CountedClasses() = default;  // all
  // Errc::usage for a name that is not one of `classes`, and if no class remains.
  CountedClasses(const std::vector<std::string>& classes, const std::vector<std::string>& left_out);

  bool has_all() const { return left_out_.empty(); }
  bool has(std::size_t number) const;

  // Each area divided by the sum of those that count. It is NaN for a class that is left out, and
  // for all if that sum is 0.
  std::vector<double> shares_of(std::vector<double> areas) const;

 private:
  std::vector<std::size_t> left_out_;
};

}  // namespace frag::trainer
