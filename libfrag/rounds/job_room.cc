// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/job_room.h"

#include <algorithm>

namespace frag::rounds {
namespace {

// As a share of a version. Results with dgc, bits or adapters are far smaller than one.
double least_size_of_result(const JobSpec& spec) {
  const Wire wire = spec.compression.wire;
  if (spec.local.adapters > 0 || wire == Wire::dgc || wire == Wire::bits) return 0;
  return wire == Wire::fp16 ? 0.5 : 1;
}

}  // namespace

std::uint64_t bytes_to_keep(const JobSpec& spec, std::uint64_t first) {
  if (spec.compute) return first + spec.compute->result_bytes * spec.compute->parts.size();
  const auto kept = [&](std::int64_t rounds) {
    return static_cast<double>(std::clamp<std::int64_t>(rounds, 1, spec.rounds));
  };
  const double results = kept(spec.keep) * static_cast<double>(spec.needed());
  // Each version then has what its rounding has left, and the kept steps are as large as another.
  const bool keeps_rests = spec.compression.wire == Wire::bits && spec.local.adapters == 0;
  const double versions = (1 + kept(spec.keep_weights)) * (keeps_rests ? 2 : 1);
  const double files = versions + results * least_size_of_result(spec);
  return static_cast<std::uint64_t>(std::min(files * static_cast<double>(first), 1e15));
}

}  // namespace frag::rounds
