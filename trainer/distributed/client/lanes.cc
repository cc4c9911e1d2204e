// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/lanes.h"

#include <algorithm>
#include <atomic>
#include <exception>
#include <future>
#include <mutex>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/text.h"
#include "libfrag/rounds/link_messages.h"

namespace frag::trainer {
namespace {

constexpr int kAccepted = 202, kPartialContent = 206, kConflict = 409;
// A smaller piece would be there before another connection has gained speed.
constexpr std::uint64_t kLeastOfLane = std::uint64_t{64} << 10;
// What is in memory at once for each connection of an upload.
constexpr std::uint64_t kSentAtOnce = std::uint64_t{32} << 20;

std::uint64_t bytes_in(const std::vector<http::ByteRange>& ranges) {
  std::uint64_t bytes = 0;
  for (const http::ByteRange& range : ranges) bytes += range.count;
  return bytes;
}

// One piece for each connection: a further request would cost a round trip, and the server might
// have deleted an old version by then.
std::vector<http::PartialBody> pieces_to_fetch(const ArrivingFile& file, std::size_t lanes) {
  const std::uint64_t size = std::max(kLeastOfLane, (bytes_in(file.missing) + lanes - 1) / lanes);
  std::vector<http::PartialBody> pieces;
  for (const auto& [first, count] : file.missing) {
    for (std::uint64_t done = 0; done < count; done += size)
      pieces.push_back({"", file.tag, first + done, std::min(size, count - done)});
  }
  return pieces;
}

std::optional<std::uint64_t> offset_in(const http::Answer& answer) {
  const auto header = answer.headers.find("upload-offset");
  if (header == answer.headers.end()) return std::nullopt;
  return std::max<std::int64_t>(0, parse_integer(header->second).value_or(0));
}

http::Answer ask_what_is_kept(http::Client& client, const std::string& url) {
  http::Answer answer = client.head(url);
  constexpr int kNotImplemented = 501;  // the upload then begins again
  if (answer.status == 429 || (answer.status >= 500 && answer.status != kNotImplemented))
    answer.expect_ok(url + ": asking how much of the upload arrived");
  return answer;
}

// Sends a range of the file as an upload of its own, from `kept` on.
http::Answer put_range(http::Client& client, const std::string& url, const LeavingFile& file,
                       const http::ByteRange& range, std::uint64_t kept) {
  if (file.count) file.count(kept);
  while (true) {
    const std::uint64_t count = std::min(kSentAtOnce, range.count - kept);
    std::vector<std::string> headers{"Content-Type: application/octet-stream"};
    if (count < range.count) {
      headers.push_back("Content-Range: bytes " + std::to_string(kept) + "-" +
                        std::to_string(kept + count - 1) + "/" + std::to_string(range.count));
    }
    http::Answer answer = client.put(url, file.read(range.first + kept, count), headers);
    if (answer.status / 100 == 2 && file.count) file.count(count);
    kept += count;
    if (answer.status != kAccepted || kept == range.count) return answer;
  }
}

std::string digest_of(const LeavingFile& file) {
  Xxh3 digest;
  for (std::uint64_t first = 0; first < file.size; first += kSentAtOnce)
    digest.update(file.read(first, std::min(kSentAtOnce, file.size - first)));
  return digest.hex();
}

}  // namespace

LeavingFile leaving(const std::string& bytes) {
  return {bytes.size(), [&bytes](auto first, auto count) { return bytes.substr(first, count); }};
}

Lanes::Lanes(http::ClientOptions options) : options_(std::move(options)) {
  clients_.emplace_back(options_);
}

void Lanes::allow(int connections) {
  allowed_ = static_cast<std::size_t>(std::clamp(connections, 1, rounds::Travel::kMostConnections));
  if (clients_.size() > allowed_) clients_.resize(allowed_);
}

void Lanes::set_bearer_token(const std::string& token) {
  options_.bearer_token = token;
  for (http::Client& client : clients_) client.set_bearer_token(token);
}

void Lanes::set_cancelled(const std::function<bool()>& cancelled) {
  options_.cancelled = cancelled;
  for (http::Client& client : clients_) client.set_cancelled(cancelled);
}

void Lanes::on_each(std::size_t count, const std::function<void(std::size_t, http::Client&)>& use) {
  while (clients_.size() < count) clients_.emplace_back(options_);
  std::vector<std::future<void>> others;  // each waits for its thread when it is destroyed
  for (std::size_t lane = 1; lane < count; ++lane)
    others.push_back(std::async(std::launch::async, use, lane, std::ref(clients_[lane])));
  if (count > 0) use(0, first());
  for (std::future<void>& other : others) other.get();
}

ArrivingFile Lanes::begin(const std::string& url, std::uint64_t wanted, std::uint64_t most,
                          const std::string& what) {
  http::PartialBody head{"", "", 0, wanted};
  http::Answer answer = first().get_rest(url, head, most);
  if (answer.expect_ok(what).status != kPartialContent)
    return {std::move(head.bytes), {}, head.tag};
  const auto place = http::parse_content_range(answer.headers["content-range"]);
  if (!place || place->total > most || head.bytes.size() > place->total)
    throw Error(Errc::bad_input, what + ": its size is not stated, or over " + format_bytes(most));
  ArrivingFile file{std::move(head.bytes), {}, head.tag};
  if (const std::uint64_t there = file.bytes.size(); there < place->total)
    file.missing.push_back({there, place->total - there});
  file.bytes.resize(place->total);
  return file;
}

void Lanes::fill(const std::string& url, ArrivingFile& file, const std::string& what) {
  std::vector<http::PartialBody> pieces = pieces_to_fetch(file, allowed_);
  std::atomic<std::size_t> next = 0;
  std::mutex mutex;  // guards `file` and the two below
  std::exception_ptr failure;
  bool is_whole = false;
  const auto fetch = [&](http::PartialBody& piece, http::Client& client) {
    http::PartialBody asked = piece;
    std::exception_ptr thrown;
    try {
      client.get_rest(url, asked, file.bytes.size()).expect_ok(what);
    } catch (...) {
      thrown = std::current_exception();
    }
    const std::lock_guard lock(mutex);
    // If the range was ignored, `asked` begins at 0 and has no end.
    const std::uint64_t wanted = asked.count == 0 ? file.bytes.size() : asked.count;
    if (!thrown && asked.bytes.size() != wanted)
      thrown = std::make_exception_ptr(Error(Errc::bad_input, what + ": it has another size"));
    const std::uint64_t arrived = std::min<std::uint64_t>(asked.bytes.size(), wanted);
    std::copy_n(asked.bytes.data(), arrived, file.bytes.data() + asked.first);
    if (file.tag.empty()) file.tag = asked.tag;
    is_whole = is_whole || arrived == file.bytes.size();
    if (asked.count > 0) {
      piece.first += arrived;
      piece.count -= arrived;
    }
    if (!failure) failure = thrown;
    if (failure || is_whole) next = pieces.size();
  };
  on_each(std::min(allowed_, pieces.size()), [&](std::size_t, http::Client& client) {
    for (std::size_t i = next++; i < pieces.size(); i = next++) fetch(pieces[i], client);
  });
  file.missing.clear();
  if (is_whole) return;
  for (const http::PartialBody& piece : pieces) {
    if (piece.count > 0) file.missing.push_back({piece.first, piece.count});
  }
  if (failure) std::rethrow_exception(failure);
}

http::Answer Lanes::put(const std::string& url, const LeavingFile& file, bool resumes) {
  const auto count = std::clamp<std::uint64_t>(
      file.size / kLeastOfLane, 1, std::min<std::size_t>(allowed_, rounds::Travel::kMostPieces));
  const std::string pieces = count == 1 ? ""
                                        : (url.contains('?') ? "&" : "?") +
                                              ("pieces=" + std::to_string(count)) +
                                              "&digest=" + digest_of(file) + "&piece=";
  const auto place_of = [&](std::size_t k) {
    return count == 1 ? url : url + pieces + std::to_string(k);
  };
  std::vector<http::Answer> answers(count);
  // All are asked first: once one completes the file, the aggregator no longer has the pieces.
  on_each(resumes ? count : 0, [&](std::size_t k, http::Client& client) {
    answers[k] = ask_what_is_kept(client, place_of(k));
  });
  on_each(count, [&](std::size_t k, http::Client& client) {
    const std::uint64_t first = file.size * k / count, size = file.size * (k + 1) / count - first;
    if (answers[k].headers.contains("upload-accepted")) return;  // only the answer was lost
    const std::uint64_t kept = offset_in(answers[k]).value_or(0);
    if (count > 1 && kept == size) {
      answers[k].status = kAccepted;
      if (file.count) file.count(size);
    } else {
      answers[k] = put_range(client, place_of(k), file, {first, size}, kept < size ? kept : 0);
    }
  });
  const auto is_final = [](const http::Answer& one) {
    return one.status != kAccepted && (one.status != kConflict || !offset_in(one));
  };
  // A success counts first: a piece that was sent again may have come too late.
  const auto best = std::ranges::min_element(
      answers, {}, [&](const http::Answer& one) { return std::pair(!is_final(one), one.status); });
  if (is_final(*best)) return std::move(*best);
  throw Error(Errc::unavailable, url + ": the aggregator has lost a part of the upload");
}

}  // namespace frag::trainer
