// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/file_transfer.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cmath>
#include <deque>
#include <exception>
#include <future>
#include <optional>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/http/client/connection.h"

namespace frag {
namespace {

namespace fs = std::filesystem;
using Clock = Health::Clock;

constexpr std::size_t kReadBytes = 65536;
constexpr std::uint64_t kSmallestPiece = 256 << 10, kLargestPiece = 4 << 20;
// Assumed bytes per second of an untried mirror: tried before all others, but a running transfer
// switches to it only if the current mirror is slow.
constexpr double kUntriedFirst = 1e9, kUntriedInstead = 1e6;

std::uint64_t kept_bytes(const fs::path& path, std::uint64_t most) {
  std::error_code absent;
  const std::uint64_t size = fs::file_size(path, absent);
  return absent || size > most ? 0 : size;
}

}  // namespace

// A mirror that was busy or late has shown no speed. With 0, any crawling one would be preferred
// for good; so it gets a guess, which halves with each fruitless request.
std::optional<double> FileTransfer::Server::rate() const {
  if (seconds == 0) return std::nullopt;
  if (bytes == 0 && !health.is_unusable()) return std::ldexp(kUntriedInstead, -fruitless);
  return static_cast<double>(bytes) / seconds;
}

FileTransfer::FileTransfer(const Mirrors& mirrors, std::function<bool()> cancelled)
    : mirrors_(mirrors), cancelled_(std::move(cancelled)), servers_(mirrors.size()) {}

// True if the result is no longer needed.
bool FileTransfer::over(const Cancelled& cancelled) const {
  return stop_requested() || (cancelled_ && cancelled_()) || (cancelled && cancelled());
}

void FileTransfer::fetch(const WantedBytes& wanted, const fs::path& path,
                         const std::function<void(std::uint64_t)>& step,
                         const Cancelled& cancelled) {
  std::uint64_t kept = kept_bytes(path, wanted.range.count);
  // After wrong bytes, one mirror sends all, so that the fault can be traced.
  for (auto way = &FileTransfer::pull_in_pieces;; way = &FileTransfer::pull_all) {
    FileWriter file(path, kept);
    Sha256 digest;
    digest.update(FileReader(path), 0, kept);
    std::set<std::size_t> givers;
    try {
      givers = (this->*way)(
          wanted, kept,
          [&](std::string_view bytes) {
            file.write(bytes);
            digest.update(bytes);
            if (step) step(bytes.size());
          },
          cancelled);
    } catch (...) {
      file.flush();
      throw;
    }
    file.close();
    if (digest.hex() == wanted.sha256) return;
    if (kept == 0) wrong(givers, wanted.file);
    kept = 0;
  }
}

std::string FileTransfer::get(const WantedBytes& wanted, const Cancelled& cancelled) {
  for (auto way = &FileTransfer::pull_in_pieces;; way = &FileTransfer::pull_all) {
    std::string all;
    const auto givers = (this->*way)(
        wanted, 0, [&all](std::string_view bytes) { all += bytes; }, cancelled);
    if (wanted.sha256.empty() || sha256_hex(all) == wanted.sha256) return all;
    wrong(givers, wanted.file);
  }
}

void FileTransfer::get_together(const std::vector<WantedBytes>& parts,
                                const std::function<void(std::size_t, std::string_view)>& take,
                                const Cancelled& cancelled) {
  if (parts.empty()) return;
  const http::ByteRange &first = parts.front().range, &last = parts.back().range;
  const WantedBytes all{
      parts.front().file, {first.first, last.first + last.count - first.first}, ""};
  std::vector<std::size_t> damaged;
  std::size_t next = 0;
  std::uint64_t at = first.first;
  std::string part;
  const Sink divide = [&](std::string_view bytes) {
    while (!bytes.empty()) {
      const http::ByteRange& range = parts.at(next).range;
      const bool before = at < range.first;
      const std::uint64_t end = before ? range.first : range.first + range.count;
      const std::string_view piece = bytes.substr(0, end - at);
      bytes.remove_prefix(piece.size());
      at += piece.size();
      if (before) continue;
      part += piece;
      if (at < end) continue;
      if (sha256_hex(part) == parts[next].sha256) {
        take(next, part);
      } else {
        damaged.push_back(next);
      }
      part.clear();
      ++next;
    }
  };
  const std::set<std::size_t> givers = pull_in_pieces(all, 0, divide, cancelled);
  if (!damaged.empty()) wrong(givers, all.file);
  for (const std::size_t index : damaged) take(index, get(parts[index], cancelled));
}

// More connections would gain nothing, or be refused: FTP servers allow few logins.
bool FileTransfer::is_gentle() const {
  for (std::size_t i = 0; i < mirrors_.size(); ++i) {
    if (mirrors_.name(i).starts_with("ftp:")) return true;
  }
  return http::connection().rate > 0 || mirrors_.saves_requests();
}

std::uint64_t FileTransfer::count_pieces(std::uint64_t bytes) const {
  if (is_gentle()) return 1;
  const std::lock_guard lock(mutex_);
  // Beside other requests, small pieces would only wait for a connection.
  const std::uint64_t small = bytes / (requests_ == 0 ? kSmallestPiece : 2 * kSmallestPiece);
  return std::max(std::clamp<std::uint64_t>(small, 1, kConnections), bytes / kLargestPiece);
}

// As pull_all(). The first piece streams into `sink`; later ones wait in memory for their turn.
std::set<std::size_t> FileTransfer::pull_in_pieces(const WantedBytes& wanted, std::uint64_t done,
                                                   const Sink& sink, const Cancelled& cancelled) {
  const std::uint64_t rest = wanted.range.count - done, size = rest / count_pieces(rest) + 1;
  const auto next_piece = [&] {
    const http::ByteRange range{wanted.range.first + done,
                                std::min(size, wanted.range.count - done)};
    done += range.count;
    return WantedBytes{wanted.file, range, ""};
  };
  std::atomic<bool> abandoned{false};
  const auto pull_piece = [&](const WantedBytes& piece) {
    std::string bytes;
    bytes.reserve(piece.range.count);
    auto givers = pull_all(
        piece, 0, [&bytes](std::string_view some) { bytes += some; },
        [&] { return abandoned || over(cancelled); });
    return std::pair(std::move(bytes), std::move(givers));
  };
  std::deque<std::future<std::pair<std::string, std::set<std::size_t>>>> coming;
  const auto ask_ahead = [&](std::size_t pieces) {
    while (coming.size() < pieces && done < wanted.range.count)
      coming.push_back(std::async(std::launch::async, pull_piece, next_piece()));
  };
  try {
    const WantedBytes first = next_piece();
    ask_ahead(kConnections - 1);
    std::set<std::size_t> givers = pull_all(first, 0, sink, cancelled);
    for (; !coming.empty(); coming.pop_front()) {
      ask_ahead(kConnections + 1);
      auto [bytes, its_givers] = coming.front().get();
      givers.merge(its_givers);
      sink(bytes);
    }
    return givers;
  } catch (...) {
    abandoned = true;
    throw;
  }
}

// Fetches everything after `done`, from one mirror after another; returns the mirrors used.
std::set<std::size_t> FileTransfer::pull_all(const WantedBytes& wanted, std::uint64_t done,
                                             const Sink& sink, const Cancelled& cancelled) {
  std::set<std::size_t> givers;
  while (done < wanted.range.count) {
    const std::size_t number = choose(cancelled);
    const std::uint64_t before = done;
    pull(number, wanted, done, sink, cancelled);
    if (done > before) givers.insert(number);
  }
  return givers;
}

// Fetches the rest from mirror `number`. Its failure becomes a note; exceptions from the sink are
// rethrown.
void FileTransfer::pull(std::size_t number, const WantedBytes& wanted, std::uint64_t& done,
                        const Sink& sink, const Cancelled& cancelled) {
  const auto began = Clock::now();
  const std::uint64_t before = done;
  const auto seconds = [&began] {
    return std::chrono::duration<double>(Clock::now() - began).count();
  };
  http::Downloader downloader(mirrors_.options().client, {}, mirrors_.idle());
  std::optional<Clock::time_point> paused;  // until then, if the mirror was left for that
  downloader.set_cancelled([&] {
    if (over(cancelled)) return true;
    if (!downloader.paused_until()) return outrun(number, seconds(), done - before);
    if (has_other(number)) paused = downloader.paused_until();
    return paused.has_value();
  });
  std::array<char, kReadBytes> piece;
  bool open = false, left = false;
  std::exception_ptr failure;
  const auto next = [&]() -> std::size_t {
    try {
      if (!open) {
        const MirrorAddress mirror = mirrors_.mirror(number, downloader);
        downloader.open(mirror.file_url(wanted.file, mirrors_.dataset()),
                        http::ByteRange{wanted.range.first + done, wanted.range.count - done});
        open = true;
      }
      if (done > before && outrun(number, seconds(), done - before))
        throw Error(Errc::interrupted, "");
      return downloader.read(piece.data(), piece.size());
    } catch (const Error& error) {
      if (over(cancelled)) throw;
      left = error.code() == Errc::interrupted;
      if (!left) failure = std::current_exception();
      return 0;
    }
  };
  const auto give_back = [&] {
    const std::lock_guard lock(mutex_);
    Server& server = servers_[number];
    --server.busy;
    --requests_;
    request_ended_.notify_one();
    server.bytes += done - before;
    server.seconds += seconds();
    server.fruitless += done == before ? 1 : 0;
    bytes_ += done - before;
    if (done > before) server.health.delivered();
    if (paused) server.health.busy(*paused, {});
    if (left && !paused && server.health.ask_again() <= Clock::now())
      server.health.outrun(Clock::now());
    if (failure) learn(number, began, failure);
  };
  try {
    while (const std::size_t got = next()) {
      sink({piece.data(), got});
      done += got;
    }
  } catch (...) {
    give_back();
    throw;
  }
  give_back();
}

// The fastest mirror that is available and not busy; untried ones come first. Waits if none is
// available now.
std::size_t FileTransfer::choose(const Cancelled& cancelled) {
  while (true) {
    throw_if_stopped();
    if (over(cancelled)) throw Error(Errc::interrupted, "the file is no longer wanted");
    const int most = is_gentle() ? kConnections / 2 : kConnections;
    std::unique_lock lock(mutex_);
    if (requests_ < most) {
      const auto now = Clock::now();
      std::optional<std::size_t> best;
      double best_rate = -1;
      bool any_usable = false;
      for (std::size_t i = 0; i < servers_.size(); ++i) {
        const Server& server = servers_[i];
        any_usable = any_usable || !server.health.is_unusable();
        if (server.health.dismissed() || now < server.health.ask_again()) continue;
        const double rate = server.rate().value_or(kUntriedFirst) / (1 + server.busy);
        if (rate > best_rate) {
          best = i;
          best_rate = rate;
        }
      }
      if (!any_usable) {
        // One that failed while others still sent may work now, as a standby that has taken over.
        const auto stale =
            std::find_if(servers_.begin(), servers_.end(), [this](const Server& one) {
              return !one.health.dismissed() && one.failed_at != bytes_;
            });
        if (stale == servers_.end()) fail();
        stale->health.busy(now, {});
        best = static_cast<std::size_t>(stale - servers_.begin());
      }
      if (best) {
        ++servers_[*best].busy;
        ++requests_;
        return *best;
      }
    }
    request_ended_.wait_for(lock, std::chrono::milliseconds(20));
  }
}

// Caller holds the lock.
void FileTransfer::note(const std::string& text) {
  if (std::find(notes_.begin(), notes_.end(), text) == notes_.end()) notes_.push_back(text);
}

// Caller holds the lock.
void FileTransfer::learn(std::size_t number, Clock::time_point began,
                         const std::exception_ptr& failure) {
  Server& server = servers_[number];
  server.failed_at = bytes_;
  try {
    std::rethrow_exception(failure);
  } catch (const Error& error) {
    // One break of the link ends all requests that are under way, and counts once.
    if (error.code() == Errc::unavailable && began < server.failed_when) return;
    server.failed_when = Clock::now();
    if (server.health.learn(error, Clock::now()))
      note(mirror_note(mirrors_.name(number), error.what()));
  }
}

// The source of the error is known only if one mirror sent everything.
void FileTransfer::wrong(const std::set<std::size_t>& givers, const std::string& what) {
  if (givers.size() != 1) return;
  const std::lock_guard lock(mutex_);
  servers_[*givers.begin()].failed_at = bytes_;
  servers_[*givers.begin()].health.wrong(Clock::now());
  note(
      mirror_note(mirrors_.name(*givers.begin()),
                  "sent wrong bytes of " + what + " (their SHA-256 does not match the dataset's)"));
}

// Caller holds the lock.
void FileTransfer::fail() const {
  std::string message = "no mirror provides the dataset's files";
  for (const std::string& note : notes_) message += "\n  " + note;
  throw Error(Errc::unavailable, message);
}

// True if a mirror other than `number` may be asked now.
bool FileTransfer::has_other(std::size_t number) const {
  const std::lock_guard lock(mutex_);
  const auto now = Clock::now();
  for (std::size_t i = 0; i < servers_.size(); ++i) {
    const Health& other = servers_[i].health;
    if (i != number && !other.is_unusable() && now >= other.ask_again()) return true;
  }
  return false;
}

// True if an available mirror is untried or expected to be much faster than mirror `number`, which
// took `seconds` for `bytes`.
bool FileTransfer::outrun(std::size_t number, double seconds, std::uint64_t bytes) const {
  constexpr double kPatientSeconds = 1, kMuchFaster = 4;
  if (seconds < kPatientSeconds) return false;
  const double rate = static_cast<double>(bytes) / seconds;
  const std::lock_guard lock(mutex_);
  const auto now = Clock::now();
  for (std::size_t i = 0; i < servers_.size(); ++i) {
    const Server& other = servers_[i];
    if (i == number || other.health.is_unusable() || now < other.health.ask_again()) continue;
    if (!other.rate() && other.busy > 0) continue;  // its trial is under way
    if (other.rate().value_or(kUntriedInstead) > kMuchFaster * rate) return true;
  }
  return false;
}

std::uint64_t FileTransfer::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

std::vector<std::string> FileTransfer::notes() const {
  const std::lock_guard lock(mutex_);
  return notes_;
}

}  // namespace frag
