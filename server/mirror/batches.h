// SPDX-License-Identifier: Apache-2.0
//
// POST /v1/batches: the augmented batches of a lease, for workers without code for images.
#pragma once

#include "libfrag/http/message.h"
#include "server/mirror/render_gate.h"
#include "trainer/data/task_batches.h"

namespace frag {

inline constexpr char kBatchesPath[] = "/v1/batches";

// A response ends with the batch that brings it to this size before packing. So a worker can read
// it at once, no request stays open while it computes, and its rights are rechecked every few
// steps.
inline constexpr std::uint64_t kBytesOfBatchAnswer = std::uint64_t{8} << 20;

// Streams a task's batches from the query's `skip` on, or with `every`=N each N-th, up to
// kBytesOfBatchAnswer. What `source` refers to must outlive the response.
http::Response batches_answer(const trainer::BatchSource& source, RenderGate& gate,
                              const http::Request& request);

}  // namespace frag
