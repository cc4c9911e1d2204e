// SPDX-License-Identifier: Apache-2.0
//
// Renders a lease's batches as bytes (python/worker/protocol.md), for workers without image code.
// They equal the batches that `fragtrain worker` makes for itself, and each is a pure function of
// the request and its number. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "libfrag/dataset/fragment_shape.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/dataset/source_cache.h"
#include "libfrag/settings/train_spec.h"

namespace frag::trainer {

// A mirror's limits: each request orders the whole sample, and each batch is held whole in memory.
inline constexpr std::uint64_t kMostFragmentsOfRenderedTask = 1'000'000;
inline constexpr std::uint64_t kMostBytesOfRenderedBatch = std::uint64_t{64} << 20;

// Whether a training task is small enough, in fragments and bytes per batch, for mirrors to render.
bool mirrors_render(const TrainSpec& local, const InputShape& shape, std::uint64_t fragments);

struct BatchSource {
  const Catalog& catalog;
  std::function<SampleList(const SampleSpec&)> draw;
  std::function<std::shared_ptr<const DecodedSource>(std::uint32_t source)> pixels;
  std::function<Image(FragmentId id, const TileView& view, bool depths)> mask;
};

enum class BatchForm { raw, packed };

class TaskBatches {
 public:
  virtual ~TaskBatches() = default;

  virtual std::uint64_t size() const = 0;
  // An upper bound on the bytes of the pixels of batch `number`.
  virtual std::uint64_t bytes_of(std::uint64_t number) const = 0;
  // Facts on the whole task, such as counts of fragments and classes. May scan the whole sample.
  virtual Json outline() const = 0;
  // Appends batch `number` to `out`, as a line of JSON and the pixels. Returns the number of its
  // fragments or views. Errors as BatchSource::pixels.
  virtual std::size_t append(std::uint64_t number, BatchForm form, std::string& out) = 0;
};

// The batches for `request`, an untrusted {"lease": ..., "input": ...}. Errc::bad_input if it is
// malformed, does not fit the dataset, or exceeds a limit; errors as Sampler::draw.
std::unique_ptr<TaskBatches> batches_of_task(const Json& request, const BatchSource& source);

}  // namespace frag::trainer
