// SPDX-License-Identifier: Apache-2.0
//
// The number of fragments that a job's leases ask for, from its sampling alone: no pixel is read.
//
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "libfrag/dataset/sampling/sampler.h"

namespace frag::trainer {

class SampleSizes {
 public:
  // `sampler` belongs to the job's dataset.
  explicit SampleSizes(std::shared_ptr<const Sampler> sampler) : sampler_(std::move(sampler)) {}

  // For samples of one job, which differ only in round, part and count. Errors as Sampler::draw.
  std::int64_t of(const SampleSpec& sample);

 private:
  const std::shared_ptr<const Sampler> sampler_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::int64_t> drawn_;  // by round and part
};

}  // namespace frag::trainer
