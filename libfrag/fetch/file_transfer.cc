// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/file_transfer.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <exception>
#include <optional>
#include <set>
#include <thread>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"

namespace frag {
namespace {

namespace fs = std::filesystem;
using Clock = Health::Clock;

constexpr std::size_t kPiece = 65536;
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
  while (true) {
    FileWriter file(path, kept);
    std::set<std::size_t> givers;
    try {
      givers = pull_all(
          wanted, kept,
          [&](std::string_view bytes) {
            file.write(bytes);
            if (step) step(bytes.size());
          },
          cancelled);
    } catch (...) {
      file.flush();
      throw;
    }
    file.close();
    const FileReader reader(path);
    if (sha256_of(reader, 0, reader.size()) == wanted.sha256) return;
    if (kept == 0) wrong(givers, wanted.file);
    kept = 0;
  }
}

std::string FileTransfer::get(const WantedBytes& wanted, const Cancelled& cancelled) {
  while (true) {
    std::string all;
    const auto givers = pull_all(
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
  const std::set<std::size_t> givers = pull_all(all, 0, divide, cancelled);
  if (!damaged.empty()) wrong(givers, all.file);
  for (const std::size_t index : damaged) take(index, get(parts[index], cancelled));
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
  auto downloader = take_downloader();
  std::optional<Clock::time_point> paused;  // until then, if the mirror was left for that
  downloader->set_cancelled([&] {
    if (over(cancelled)) return true;
    if (!downloader->paused_until()) return outrun(number, seconds(), done - before);
    if (has_other(number)) paused = downloader->paused_until();
    return paused.has_value();
  });
  std::array<char, kPiece> piece;
  bool open = false, left = false;
  std::exception_ptr failure;
  const auto next = [&]() -> std::size_t {
    try {
      if (!open) {
        const MirrorAddress mirror = mirrors_.mirror(number, *downloader);
        downloader->open(mirror.file_url(wanted.file, mirrors_.dataset()),
                         http::ByteRange{wanted.range.first + done, wanted.range.count - done});
        open = true;
      }
      if (done > before && outrun(number, seconds(), done - before))
        throw Error(Errc::interrupted, "");
      return downloader->read(piece.data(), piece.size());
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
    server.bytes += done - before;
    server.seconds += seconds();
    server.fruitless += done == before ? 1 : 0;
    bytes_ += done - before;
    if (done > before) server.health.delivered();
    if (paused) server.health.busy(*paused, {});
    if (left && !paused) server.health.outrun(Clock::now());
    if (failure) learn(number, failure);
    if (!failure && !left) idle_.push_back(std::move(downloader));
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
    {
      const std::lock_guard lock(mutex_);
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
        return *best;
      }
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

// Caller holds the lock.
void FileTransfer::note(const std::string& text) {
  if (std::find(notes_.begin(), notes_.end(), text) == notes_.end()) notes_.push_back(text);
}

// Caller holds the lock.
void FileTransfer::learn(std::size_t number, const std::exception_ptr& failure) {
  servers_[number].failed_at = bytes_;
  try {
    std::rethrow_exception(failure);
  } catch (const Error& error) {
    if (servers_[number].health.learn(error, Clock::now()))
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
    if (other.rate().value_or(kUntriedInstead) > kMuchFaster * rate) return true;
  }
  return false;
}

std::unique_ptr<http::Downloader> FileTransfer::take_downloader() {
  const std::lock_guard lock(mutex_);
  if (idle_.empty()) return std::make_unique<http::Downloader>(mirrors_.options().client);
  auto downloader = std::move(idle_.back());
  idle_.pop_back();
  return downloader;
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
