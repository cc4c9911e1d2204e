// SPDX-License-Identifier: Apache-2.0
//
// A list of references, so that a search need not copy the descriptors of each image.
#pragma once

#include <cstddef>
#include <vector>

namespace frag {

// A list that points to values without owning them. The values must outlive the list.
template <class Value>
class Borrowed {
 public:
  Borrowed() = default;
  Borrowed(const std::vector<Value>& values) {  // NOLINT(*-explicit-*): it stands for them
    for (const Value& one : values) add(one);
  }

  void add(const Value& one) { values_.push_back(&one); }
  std::size_t size() const { return values_.size(); }
  const Value& operator[](std::size_t i) const { return *values_[i]; }

 private:
  std::vector<const Value*> values_;
};

}  // namespace frag
