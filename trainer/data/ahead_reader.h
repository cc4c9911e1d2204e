// SPDX-License-Identifier: Apache-2.0
//
// A worker's reader that also prefetches what its next task will probably need while the current
// one trains: one set at a time, on its own thread, through the same access.
//
// Belongs to one thread, apart from the thread it starts.
#pragma once

#include <atomic>
#include <future>
#include <optional>

#include "trainer/data/sample_reader.h"

namespace frag::trainer {

class AheadReader {
 public:
  // As SampleReader::read.
  using Read = std::function<FragmentSet(const WantedSet& wanted, const ModelCard& card,
                                         const std::function<bool()>& cancelled)>;

  explicit AheadReader(Read read) : read_(std::move(read)) {}
  // Reads with a SampleReader; errors as there.
  explicit AheadReader(SampleReaderOptions options);
  // Cancels the prefetch.
  ~AheadReader() { give_up(); }
  AheadReader(const AheadReader&) = delete;
  AheadReader& operator=(const AheadReader&) = delete;

  // Starts a prefetch, replacing the previous one.
  void begin(const WantedSet& wanted, const ModelCard& card);

  // Waits for the prefetched set if it is this one and succeeded; otherwise reads it now with
  // SampleReader::read. Errors as there.
  FragmentSet read(const WantedSet& wanted, const ModelCard& card,
                   const std::function<bool()>& cancelled = {});

  // Waits for the prefetched set if it is this one; nullopt if it is not, could not be read, or
  // `cancelled` says so.
  std::optional<FragmentSet> take(const WantedSet& wanted, const ModelCard& card,
                                  const std::function<bool()>& cancelled = {});

 private:
  void give_up();

  std::optional<WantedSet> wanted_;  // of the prefetch
  InputShape shape_;                 // of the prefetch
  std::future<FragmentSet> set_;

  std::atomic<bool> given_up_{false};
  const Read read_;  // used by the thread until set_ is ready
};

}  // namespace frag::trainer
