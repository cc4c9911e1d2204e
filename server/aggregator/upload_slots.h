// SPDX-License-Identifier: Apache-2.0
//
// Limits concurrent uploads, refuses them while the disk is full, and keeps broken uploads so that
// their senders can resume them.
//
// Because broken uploads can be resumed, cutting one loses no data. So a dead connection or a very
// slow sender cannot hold a slot:
//
//   - A new request for the same upload, or for its kept length, cuts the old one.
//   - If all slots are in use, a new upload cuts the one that has received nothing for longest.
//
// A kept upload is a file and the state of its digest. A restart removes it. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libfrag/base/digest.h"
#include "server/aggregator/disk_reserve.h"
#include "server/aggregator/state_directory.h"

namespace frag::aggregator {

struct UploadLimits {
  int at_once = 32;
  std::size_t kept = 64;                // maximum broken uploads; the oldest are removed first
  std::chrono::seconds kept_for{3600};  // after the last received byte
  // An upload may be cut for another after this time without a complete read (64 KiB).
  std::chrono::seconds slow_after{30};
};

class UploadSlots {
 public:
  using Clock = std::chrono::steady_clock;

  // The start of a file.
  struct Part {
    std::filesystem::path path;
    std::uint64_t bytes = 0;
    Xxh3 digest;  // of these bytes
    Clock::time_point last{};
    bool is_complete = false;  // it is a whole piece of a file, and waits for the others
  };

  // An upload in progress.
  struct Sender {
    std::string name;
    std::function<void()> cut;  // Request::cut
    Clock::time_point read{};   // time of the start or of the last complete read
    bool was_cut = false;
    bool complete = false;  // received and now being checked, so it cannot be cut
  };
  using Senders = std::list<Sender>;

  // A slot for an upload; released on destruction.
  class Slot {
   public:
    Slot(UploadSlots& slots, Senders::iterator sender) : slots_(slots), sender_(sender) {}
    ~Slot() { slots_.leave(sender_); }
    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;

    void mark_progress() const;
    void mark_complete() const;
    bool was_cut() const;

   private:
    UploadSlots& slots_;
    const Senders::iterator sender_;
  };

  // `directory` and `disk` must outlive this object.
  UploadSlots(StateDirectory& directory, DiskReserve& disk, UploadLimits limits)
      : directory_(directory), disk_(disk), limits_(limits) {}

  // Takes a slot for the upload `name`; calling `cut` ends this upload. Cuts an upload in progress
  // with the same name and, if all slots are in use, a slow one, and waits for its turn as long as
  // slots become free. HttpError 503 with Retry-After if there is still no free slot, 507 if the
  // disk is full.
  std::unique_ptr<Slot> enter(const std::string& name, std::function<void()> cut);

  // Starts a new file.
  Part begin();
  // Bytes kept of the upload `name`, or 0. First cuts an upload in progress with this name.
  std::uint64_t kept_bytes(const std::string& name);
  // Hands the kept part of the upload `name` to the caller. HttpError 409 with Upload-Offset if it
  // does not end at `offset`; the part is then still kept.
  Part resume(const std::string& name, std::uint64_t offset);
  // Keeps a part for resume(). Replaces an older part with the same name.
  void keep(const std::string& name, Part part);
  void drop(const std::string& name);
  // Cuts the uploads whose names begin like that, and drops what is kept of them.
  void drop_all(const std::string& prefix);

  // Hands these parts to the caller if all of them are complete; otherwise none.
  std::vector<Part> take_complete(const std::vector<std::string>& names);

 private:
  using Parts = std::map<std::string, Part>;

  bool is_full() const { return senders_.size() >= static_cast<std::size_t>(limits_.at_once); }
  // False if no slot has become free for the caller.
  bool await_turn(std::unique_lock<std::mutex>& lock);
  bool receives(const std::string& name) const;
  void cut_sender_of(const std::string& name);
  bool cut_slowest();
  static void cut(Sender& sender);
  void leave(Senders::iterator sender);
  void remove(Parts::iterator part);
  void remove_old();

  StateDirectory& directory_;
  DiskReserve& disk_;
  const UploadLimits limits_;

  std::mutex mutex_;  // guards all below
  std::condition_variable ended_;
  std::list<std::condition_variable> queue_;  // of those that wait for a slot, in their order
  Clock::time_point last_left_{};
  Senders senders_;
  Parts parts_;
};

}  // namespace frag::aggregator
