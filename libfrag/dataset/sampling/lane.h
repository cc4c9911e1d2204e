// SPDX-License-Identifier: Apache-2.0
//
// A lane of a sample: fragments in a keyed order, numbered as they are drawn.
//
// Thread-safe after start_at() and number_kept() have been called; immutable from then on.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/permutation.h"
#include "libfrag/dataset/sampling/id_set.h"

namespace frag {

// The fragments first, first + stride, first + 2 stride, ... of a keyed order: a part's share of a
// class.
struct Share {
  IdSets ids;
  KeyedPermutation order;  // of ids.size()
  std::uint64_t first = 0;
  std::uint64_t stride = 1;
  std::uint64_t size = 0;

  // `index` in [0, size).
  IdSet::Member member(std::uint64_t index, std::uint64_t* steps) const {
    return ids.member(order(first + index * stride, steps));
  }
};

class Lane {
 public:
  // All of `ids` (at least one), in a new order in each pass: pass n uses the permutation keyed
  // with `key` + "|pass=n".
  static Lane scattered(IdSets ids, const std::string& key);
  // Shares one after the other, or in the order of `mix` (over their total size) if given; the same
  // in every pass.
  static Lane divided(std::vector<Share> shares, std::optional<KeyedPermutation> mix);

  // Number of fragments before the lane starts over.
  std::uint64_t size() const { return size_; }

  // Begins at `index` in [0, size()) and wraps around. Only for a divided lane, and before
  // pass_over().
  void start_at(std::uint64_t index) { start_ = index; }

  // Skips the fragments of these groups; those after them move up. Finds `wanted` fragments (more
  // in a later call) and remembers one bit for each fragment that it looked at. If there are fewer,
  // size() becomes their number and the result is false. From then on the lane starts over in the
  // same order.
  bool pass_over(const std::vector<bool>& groups, std::uint64_t wanted);
  // Prepares at() after the last pass_over().
  void number_kept();

  // The fragment with that number. After pass_over(), `number` must be below `wanted`, unless the
  // result was false and size() is above 0. Adds the permutations' walked steps to `*steps` if
  // given.
  FragmentId at(std::uint64_t number, std::uint64_t* steps = nullptr) const;

 private:
  IdSet::Member member(std::uint64_t number, std::uint64_t* steps) const;

  std::string key_;  // for a scattered lane
  std::vector<Share> shares_;
  std::vector<std::uint64_t> ends_;  // one past the last index of each share
  std::optional<KeyedPermutation> mix_;
  std::uint64_t start_ = 0;
  std::uint64_t size_ = 0;

  struct Kept;
  std::shared_ptr<Kept> kept_;  // after pass_over(); copies share it
};

}  // namespace frag
