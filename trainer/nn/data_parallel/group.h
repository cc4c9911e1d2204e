// SPDX-License-Identifier: Apache-2.0
//
// Several processes ("ranks") that train one network: each computes its share of every batch, and
// they add up their gradients. They give the numbers of a single process, up to rounding.
//
// One group per process, created before the first network. One thread at a time.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "trainer/data/settings/rank_place.h"

namespace frag::trainer {

class Group {
 public:
  // Waits up to five minutes until all ranks are there; Errc::unavailable if some are not. If a
  // rank ends or stops answering later, this process ends within 30 seconds with a message that
  // names the rank and ends with `advice`.
  Group(const RankPlace& place, const std::string& advice);
  ~Group();
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;

  // The group of this process; nullptr if it trains alone.
  static Group* current();

  int rank() const { return place_.rank; }
  int ranks() const { return place_.ranks; }

  // Every rank must make the same calls in the same order.
  // Returns the text that rank 0 passes; that of other ranks is ignored.
  std::string share(std::string text);
  // Adds each number over all ranks.
  void sum(std::vector<double>& numbers);
  void sum(std::vector<float>& numbers);

  // Ends the training on all ranks before its next step, with Errc::interrupted there.
  void give_up_training() { gives_up_ = true; }
  bool take_giving_up() { return std::exchange(gives_up_, false); }

  struct Impl;
  Impl& impl() { return *impl_; }  // for files that compute

 private:
  const RankPlace place_;
  bool gives_up_ = false;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag::trainer
