// SPDX-License-Identifier: Apache-2.0
//
// Deep gradient compression (Lin et al. 2018): only the largest entries of a change are sent. The
// rest accumulates at the worker, with momentum, until it is large enough.
//
// The paper compresses gradients; here the change of a whole task takes their place. A change
// consists of the parameters with more than one dimension, one after the other (result_writer.h).
// Pure functions of their arguments; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "libfrag/rounds/job_spec.h"

namespace frag::rounds {

// The state that one worker keeps for one job. Both vectors are as long as its changes, and zero
// before the first.
struct DgcMemory {
  std::vector<float> momentum;  // u
  std::vector<float> rest;      // v: not sent yet

  bool operator==(const DgcMemory&) const = default;
};

struct SparseChange {
  std::vector<std::int32_t> indices;  // strictly ascending
  std::vector<float> values;
};

// The fraction of entries sent in `round` (from 1): 0.25, 0.063, 0.015, 0.004 during the warm-up,
// but never less than the job's ratio.
double dgc_share(const Compression& compression, std::int64_t round);

// Momentum correction: u = momentum u + change; v = decay v + u. Errc::internal if the lengths
// differ.
void accumulate(DgcMemory& memory, std::span<const float> change, double momentum,
                double decay = 1);

// Selects the entries with the largest |v| from each tensor of `rest`, never a zero: about
// round(share * size) of them, at least `least`. `sizes` are the element counts of the tensors in
// order. The threshold is estimated from a sample of 1 % (at least 1,024 entries) drawn with
// `seed`. If it selects more than 1.3 times or less than 0.8 times the wanted number, the exact
// threshold is used instead, which selects exactly that number. Errc::internal if the sizes do not
// add up or there are more entries than a 32-bit index can address.
SparseChange largest_entries(std::span<const float> rest, std::span<const std::uint64_t> sizes,
                             double share, std::uint64_t seed, std::int64_t least = 1);

// Gives the entries of each tensor their mean magnitude; they keep their signs. `sizes` as above.
void make_ternary(SparseChange& change, std::span<const std::uint64_t> sizes);

// Factor masking for every entry that was sent: u = 0, and v loses what was sent.
void mask(DgcMemory& memory, const SparseChange& sent);

// The operations above as one step per task. The worker continues with `taken` if the result
// is accepted, and with `refused` if it is not.
struct DgcStep {
  SparseChange sent;
  DgcMemory taken;
  DgcMemory refused;
};
DgcStep dgc_step(DgcMemory memory, std::span<const float> change,
                 std::span<const std::uint64_t> sizes, const Compression& compression,
                 std::int64_t round, std::uint64_t seed);

}  // namespace frag::rounds
