// SPDX-License-Identifier: Apache-2.0
//
// Fills the keys that a job leaves open with those that `fragtrain auto` would plan for its dataset
// (docs/operators/jobs.md). The same keys, dataset and workers give the same plan on every machine.
#pragma once

#include <cstdint>
#include <optional>

#include "libfrag/base/json.h"
#include "libfrag/fetch/access.h"
#include "trainer/auto/plan/link_plan.h"
#include "trainer/encoders/pretrained.h"

namespace frag::trainer {

// The data and the workers that a job is planned for.
struct JobGround {
  const Access& access;
  SampleSpec pool;  // selects the training fragments
  Workforce workforce = {};
  double cores = 2;                                  // of all workers together
  std::optional<std::int64_t> results_of_step = {};  // per update, if the rule is asynchronous
  bool has_epochs = false;  // the rounds are epochs of `frag fit`, which may be long
};

class OpenKeys {
 public:
  // Finds what the valid job file `keys` leaves open; `keys` must outlive this object. Removes the
  // key "minutes", and may read the weights of "from". Errors as read_pretrained().
  explicit OpenKeys(Json& keys);

  // Whether the plan chooses the network and its settings; any() also counts the training's length.
  bool include_network() const { return plans_network_; }
  bool any() const { return plans_network_ || plans_length_; }

  // Adds the planned keys to the job, and changes none that is stated. May download weights; errors
  // as require_usual_weights() and Sampler.
  void fill(const JobGround& ground);

 private:
  Json plan_classifier(const JobGround& ground, double seconds);
  Json plan_maps(const JobGround& ground, double seconds);
  Json plan_length(const JobGround& ground, double seconds);
  double complete(Json& keys, const Json& plan, const JobGround& ground) const;

  Json& keys_;
  std::optional<double> minutes_;
  std::optional<Pretrained> weights_;
  bool plans_network_ = false, plans_length_ = false;
};

}  // namespace frag::trainer
