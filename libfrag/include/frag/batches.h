// SPDX-License-Identifier: Apache-2.0
//
// Renders fragments (tiles, patches) into arrays, as training needs them.
//
//   const frag::Dataset gels("gels.frag");
//   frag::BatchReader reader(gels, {.spec = {.split = "train", .count = 6000}, .size = 64});
//   while (const auto batch = reader.next()) train(batch->pixels.get(), batch->classes);
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "frag/dataset.h"
#include "frag/sample.h"

namespace frag {

// The shape that all fragments of a batch get.
struct BatchShape {
  // Height and width in pixels, to which fragments are resized by averaging; 0: keep their size,
  // which must be the same for all.
  std::int64_t edge = 0;
  // 1 (grey) or 3 (RGB); 0: those of the dataset, up to 16, with their 16-bit samples.
  std::int64_t channels = 0;
  bool masks = false;    // render Batch::masks too; errors as Dataset::render_mask()
  bool objects = false;  // render Batch::objects too; Errc::usage unless the dataset keeps them
};

struct Batch {
  std::int64_t size = 0;  // fragments
  std::int64_t height = 0, width = 0, channels = 0;
  int bits = 8;  // per sample: 8 or 16
  // An array of shape (size, height, width, channels) in row-major order, without padding. 16-bit
  // samples have native byte order.
  std::unique_ptr<std::uint8_t[]> pixels;
  std::vector<std::uint32_t> classes;  // of each fragment, as an index into Dataset::classes()
  // If the shape asks for it, an array of shape (size, height, width) with the values of
  // Dataset::render_mask(). A resized mask has the value at the centre of each of its pixels.
  std::unique_ptr<std::uint8_t[]> masks{};
  // The same with the number that each pixel's object has in its source: 0 between objects, and -1
  // where the mask is unlabelled.
  std::vector<std::int32_t> objects{};
};

// Renders fragments one after the other on the calling thread, without starting others. Errors as
// Dataset::render(); Errc::not_found if one has no class; Errc::bad_input if their sizes differ and
// `shape` has no edge; Errc::usage for another number of channels. Thread-safe.
Batch render_batch(const Dataset& dataset, const std::vector<FragmentId>& ids,
                   const BatchShape& shape = {});

// The fragments of a sample for one of `ranks` processes that train together; `rank` counts from 0.
// Each gets one of every `ranks` successive fragments, chosen so that every stretch of its share is
// balanced like the sample. Errors as Dataset::draw(); Errc::usage unless rank < ranks.
std::vector<FragmentId> draw_share(const Dataset& dataset, const SampleSpec& spec,
                                   std::uint64_t rank, std::uint64_t ranks);

struct BatchRequest {
  SampleSpec spec{};
  // Reads the positions first, first + step, first + 2 step, ... of the share. Classes take turns,
  // so a step above 1 may miss some of them; to divide a sample, use `rank` and `ranks`.
  std::uint64_t first = 0;
  std::uint64_t step = 1;   // at least 1
  std::uint64_t size = 64;  // fragments per batch, at least 1; the last batch may have fewer
  BatchShape shape{};
  int threads = 0;  // that render; 0: one per core
  // The share of the sample, as in draw_share().
  std::uint64_t rank = 0;
  std::uint64_t ranks = 1;
};

// Renders a sample in order, on other threads and ahead of its use. Complete batches that wait take
// up to about 256 MB. One thread at a time.
class BatchReader {
 public:
  // Starts to render. Errors as Dataset::draw(), and as render_batch() for the shape.
  BatchReader(const Dataset& dataset, const BatchRequest& request);
  // Stops rendering.
  ~BatchReader();
  BatchReader(BatchReader&&) noexcept;
  BatchReader& operator=(BatchReader&&) noexcept;

  // The next batch; std::nullopt after the last. Errors as Dataset::render().
  std::optional<Batch> next();
  // Waits until next() will not block, or until `limit` has passed; true if it will not.
  bool wait(std::chrono::milliseconds limit);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag
