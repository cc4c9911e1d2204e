// SPDX-License-Identifier: Apache-2.0
//
// One draw in progress: the lanes of a sample, their order and its length. For Sampler;
// docs/reference/sampling.md states each step. For single use by one thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/dataset/sampling/sampler.h"

namespace frag {

class Draw {
 public:
  // Takes a validated spec without part_weights; all three arguments must outlive the draw.
  // Errc::not_found for an unknown class, Errc::bad_input if nothing can be drawn.
  Draw(const SampleSpec& spec, const Pool& pool, const std::vector<std::string>& classes);

  // Errc::bad_input if more is requested than available and repeats are refused.
  SampleList list();

 private:
  std::uint64_t key(const std::string& scope) const;
  bool divides() const { return spec_.policy != SamplePolicy::random; }
  std::uint64_t weight_of(std::size_t class_number) const;
  void refuse_other_names() const;

  void add_class_lanes();
  void add_one_lane();
  std::vector<Share> shares() const;
  void move_windows();
  std::uint64_t limit();
  std::uint64_t limit_passing_over();

  std::string where() const;
  [[noreturn]] void fail_empty(std::size_t lane) const;
  [[noreturn]] void fail_limit(std::uint64_t limit) const;

  const SampleSpec& spec_;
  const Pool& pool_;
  const std::vector<std::string>& classes_;
  std::string key_;  // prefix of every key

  std::vector<Lane> lanes_;
  std::vector<std::size_t> class_of_;  // per lane; empty if a single lane has everything
  std::vector<std::uint64_t> weights_;
  LaneOrder order_;
};

}  // namespace frag
