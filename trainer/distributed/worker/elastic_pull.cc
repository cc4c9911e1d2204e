// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/elastic_pull.h"

namespace frag::trainer {

constexpr char kOwnWeights[] = "weights";  // in files; never changes

ElasticPull::ElasticPull(const rounds::LocalPull& pull, const rounds::ModelWeights& centre,
                         KeptNumbers kept)
    : share_(*pull.elastic),
      after_(pull.elastic_after),
      tensors_(rounds::parameters_of(centre.layout)),
      centre_(rounds::floats_of(centre, tensors_)),
      difference_(centre_.size()) {
  std::vector<float> own = std::move(kept[kOwnWeights]);
  if (own.size() != centre_.size()) own = centre_;  // the job's first task
  kept_.before = {{kOwnWeights, own}};
  if (!after_) this->pull(own);
  start_ = rounds::with_floats(centre, tensors_, own);
}

void ElasticPull::pull(std::vector<float>& own) {
  for (std::size_t i = 0; i < own.size(); ++i) {
    difference_[i] = static_cast<float>(share_ * (static_cast<double>(own[i]) - centre_[i]));
    own[i] -= difference_[i];
  }
}

rounds::ModelWeights ElasticPull::change(rounds::ModelWeights trained) {
  std::vector<float> own = rounds::floats_of(trained, tensors_);
  if (after_) pull(own);
  kept_.taken = {{kOwnWeights, own}};
  // If the result is refused, the centre does not move, so neither may this worker's weights.
  for (std::size_t i = 0; i < own.size(); ++i) own[i] += difference_[i];
  kept_.refused = {{kOwnWeights, std::move(own)}};
  std::vector<float> change(difference_.size());
  for (std::size_t i = 0; i < change.size(); ++i) change[i] -= difference_[i];
  return rounds::with_floats(std::move(trained), tensors_, change);
}

}  // namespace frag::trainer
