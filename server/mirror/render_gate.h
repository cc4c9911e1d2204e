// SPDX-License-Identifier: Apache-2.0
//
// Limits concurrent renders: a number of slots, and one queue per address, served round-robin.
//
// A slot is held while pixels are made, never while writing to a client. A new request is refused
// if the queue is full; a request that has started waits for its next slot and is never refused.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <mutex>
#include <semaphore>
#include <string>

namespace frag {

class RenderGate {
 public:
  // `slots` must be at least 1. A new request is refused if `queue` requests wait already,
  // including those that have started.
  RenderGate(int slots, std::size_t queue) : slots_(slots), queue_(queue), free_(slots) {}

  // A render slot; released on destruction.
  class Slot {
   public:
    explicit Slot(RenderGate& gate) : gate_(&gate) {}
    Slot(Slot&& other) noexcept : gate_(other.gate_), since_(other.since_) {
      other.gate_ = nullptr;
    }
    Slot& operator=(Slot&&) = delete;
    ~Slot();

   private:
    RenderGate* gate_;
    std::chrono::steady_clock::time_point since_ = std::chrono::steady_clock::now();
  };

  // For a new request: waits for a slot; HttpError 503 with Retry-After if the queue is full.
  Slot start(const std::string& address);
  // For a request that has already started: waits for a slot.
  Slot resume(const std::string& address);

  void count_fragment(std::uint64_t count = 1) {
    fragments_.fetch_add(count, std::memory_order_relaxed);
  }

  struct Stats {
    int slots = 0, busy = 0;
    std::size_t waiting = 0, queue = 0;
    std::uint64_t fragments = 0, refused = 0;
    double seconds = 0;  // summed over all slots
  };
  Stats stats() const;

 private:
  struct Waiter {
    std::binary_semaphore called{0};
  };
  // The waiting requests of one address, in order of arrival.
  struct AddressQueue {
    std::string address;
    std::deque<Waiter*> waiters;
  };

  Slot wait(const std::string& address, std::unique_lock<std::mutex> lock);
  void give_back(std::chrono::steady_clock::duration held);

  const int slots_;
  const std::size_t queue_;
  std::atomic<std::uint64_t> fragments_{0};

  mutable std::mutex mutex_;  // guards all below
  int free_;
  std::size_t waiting_ = 0;
  std::list<AddressQueue> queues_;  // the front is served next, then moves to the back
  std::uint64_t refused_ = 0;
  std::chrono::steady_clock::duration held_{};
};

}  // namespace frag
