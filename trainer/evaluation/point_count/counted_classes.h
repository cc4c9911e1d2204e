// SPDX-License-Identifier: Apache-2.0
//
// The classes that count in area fractions. Glass, for example, may be left out. A value.
#pragma once

#include <string>
#include <vector>

namespace frag::trainer {

class CountedClasses {
 public:
  CountedClasses() = default;  // all classes count
  // Counts all `classes` but `left_out`. Errc::usage for an unknown name, or if no class remains.
  CountedClasses(const std::vector<std::string>& classes, const std::vector<std::string>& left_out);

  bool has_all() const { return left_out_.empty(); }
  bool has(std::size_t number) const;

  // Divides each of `areas` by the sum of those that count. NaN if left out, or if that sum is 0.
  std::vector<double> shares_of(std::vector<double> areas) const;

 private:
  std::vector<std::size_t> left_out_;
};

}  // namespace frag::trainer
