// SPDX-License-Identifier: Apache-2.0
//
// Fetches a dataset's files from its mirrors: the fastest first, another if one fails. Every byte
// is verified by SHA-256. A large range travels in pieces over several connections, because lost
// packets slow each connection down.
//
// Thread-safe.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/fetch/health.h"
#include "libfrag/fetch/mirrors.h"
#include "libfrag/http/client/download.h"

namespace frag {

// A range of a file of the dataset, and its expected digest.
struct WantedBytes {
  std::string file;  // "store/00000.tar"
  http::ByteRange range;
  std::string sha256;  // of the range; empty in get(): not verified
};

class FileTransfer {
 public:
  using Cancelled = std::function<bool()>;

  // The most requests at a time, of all calls together.
  static constexpr int kConnections = 8;

  // `mirrors` must outlive this object. Once `cancelled` returns true, fetches end with
  // Errc::interrupted; it is called from many threads.
  explicit FileTransfer(const Mirrors& mirrors, std::function<bool()> cancelled = {});

  // Fetches the bytes to `path`, resuming from what an earlier call left there. `step` is called
  // with the number of bytes as they arrive. Errc::unavailable with each mirror's error if none
  // provides the rest; Errc::interrupted after a stop signal or cancellation. In both cases `path`
  // keeps the bytes so far. `cancelled` ends this call only.
  void fetch(const WantedBytes& wanted, const std::filesystem::path& path,
             const std::function<void(std::uint64_t bytes)>& step = {},
             const Cancelled& cancelled = {});

  // The same, into memory.
  std::string get(const WantedBytes& wanted, const Cancelled& cancelled = {});

  // Fetches ranges of one file, which ascend and do not overlap, as one range that also covers
  // the bytes between them. Calls `take` with the index and the bytes of each as soon as they are
  // verified. Errors as fetch().
  void get_together(const std::vector<WantedBytes>& parts,
                    const std::function<void(std::size_t index, std::string_view bytes)>& take,
                    const Cancelled& cancelled = {});

  // Total bytes received so far.
  std::uint64_t bytes() const;
  std::vector<std::string> notes() const;

 private:
  struct Server {
    Health health;
    std::uint64_t bytes = 0;
    double seconds = 0;
    int busy = 0;                 // fetches in progress
    std::uint64_t failed_at = 0;  // bytes() at its last failure
    Health::Clock::time_point failed_when{};
    int fruitless = 0;  // requests that brought no byte

    // Bytes per second; nullopt if the mirror is untried.
    std::optional<double> rate() const;
  };

  bool over(const Cancelled& cancelled) const;
  std::size_t choose(const Cancelled& cancelled);
  bool has_other(std::size_t number) const;
  using Sink = std::function<void(std::string_view)>;
  bool is_gentle() const;
  std::uint64_t count_pieces(std::uint64_t bytes) const;
  std::set<std::size_t> pull_in_pieces(const WantedBytes& wanted, std::uint64_t done,
                                       const Sink& sink, const Cancelled& cancelled);
  std::set<std::size_t> pull_all(const WantedBytes& wanted, std::uint64_t done, const Sink& sink,
                                 const Cancelled& cancelled);
  bool outrun(std::size_t number, double seconds, std::uint64_t bytes) const;
  void pull(std::size_t number, const WantedBytes& wanted, std::uint64_t& done, const Sink& sink,
            const Cancelled& cancelled);
  void wrong(const std::set<std::size_t>& givers, const std::string& what);
  void learn(std::size_t number, Health::Clock::time_point began,
             const std::exception_ptr& failure);
  void note(const std::string& text);
  [[noreturn]] void fail() const;

  const Mirrors& mirrors_;
  const std::function<bool()> cancelled_;

  mutable std::mutex mutex_;  // guards all below
  std::condition_variable request_ended_;
  int requests_ = 0;  // under way
  std::vector<Server> servers_;
  std::vector<std::string> notes_;
  std::uint64_t bytes_ = 0;
};

}  // namespace frag
