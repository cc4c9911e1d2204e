// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/version_fetch.h"

#include <algorithm>

#include "libfrag/base/stop.h"
#include "libfrag/base/user_cache.h"
#include "libfrag/weights/public_tensors.h"
#include "trainer/distributed/worker/lease_checks.h"

namespace frag::trainer {
namespace {

constexpr int kStatusGone = 410;
constexpr std::uint64_t kUsualHeader = std::uint64_t{64} << 10;
constexpr std::uint64_t kLargestWeights = std::uint64_t{4} << 30;

ArrivingFile all_missing(std::uint64_t bytes) {
  return {std::string(bytes, '\0'), {{0, bytes}}};
}

// The ranges from `first` on that these tensors leave; they lie in the order of the file.
std::vector<http::ByteRange> around(const std::vector<rounds::PublicTensor>& tensors,
                                    std::uint64_t first, std::uint64_t end) {
  std::vector<http::ByteRange> ranges;
  for (const rounds::PublicTensor& tensor : tensors) {
    if (tensor.offset > first) ranges.push_back({first, tensor.offset - first});
    first = std::max(first, tensor.offset + tensor.bytes);
  }
  if (end > first) ranges.push_back({first, end - first});
  return ranges;
}

}  // namespace

template <class Ask>
auto VersionFetch::persist(const WantedVersion& wanted, const Heartbeat& heartbeat,
                           const Ask& ask) {
  struct Ending {
    AggregatorLink& link;
    ~Ending() { link.end_if(stop_requested); }
  } const ending{link_};
  if (!wanted.outlasts_lease) link_.end_if([&] { return stop_requested() || !heartbeat.wanted(); });
  return RetryPolicy(link_.url()).persist([&] {
    try {
      return ask();
    } catch (const Error& error) {
      heartbeat.expect_wanted();
      if (is_outage(error)) heartbeat.tell_trouble(error.what());
      throw;
    }
  });
}

void VersionFetch::fill(const WantedVersion& wanted, const Heartbeat& heartbeat, ArrivingFile& file,
                        std::optional<std::int64_t> since) {
  persist(wanted, heartbeat, [&] {
    link_.fill_weights(wanted.version, file, since);
    return true;
  });
}

void VersionFetch::catch_up(const WantedVersion& wanted, const Heartbeat& heartbeat) {
  const auto is_behind = [&] { return held_.version() && held_.digest() != wanted.digest; };
  const std::uint64_t step = wanted.travel.step_bytes;
  if (is_behind() && job_ == wanted.job && step > 0 && *held_.version() < wanted.version) {
    const auto count = static_cast<std::uint64_t>(wanted.version - *held_.version());
    const std::uint64_t changing = held_.changing_bytes();
    if (count <= (changing > 0 ? changing : held_.file_bytes()) / step) {
      try {
        ArrivingFile steps = all_missing(count * step);
        fill(wanted, heartbeat, steps, held_.version());
        held_.advance(steps.bytes, step, wanted.digest);
      } catch (const http::AnswerError& error) {
        if (error.status() != kStatusGone) throw;
      }
    }
  }
  // Another job may have the same encoder.
  const std::uint64_t stated = wanted.travel.weights_bytes;
  const bool may_fit = stated == 0 ? job_ == wanted.job : stated == held_.file_bytes();
  if (!is_behind() || held_.changing_bytes() == 0 || !may_fit) return;
  ArrivingFile file = all_missing(held_.file_bytes());
  file.missing = {{0, held_.changing_bytes()}};
  fill(wanted, heartbeat, file);
  file.bytes.resize(held_.changing_bytes());
  held_.renew(std::move(file.bytes), wanted.digest);
}

std::string VersionFetch::fetch_whole(const WantedVersion& wanted, const Heartbeat& heartbeat) {
  const std::uint64_t size = wanted.travel.weights_bytes;
  if (size == 0 || size > kLargestWeights)
    return persist(wanted, heartbeat, [&] { return link_.weights(wanted.version); });

  // Within a job, nothing public is left to take, and the header would cost a round trip.
  ArrivingFile file = all_missing(size);
  if (job_ == wanted.job) {
    fill(wanted, heartbeat, file);
    return std::move(file.bytes);
  }
  std::uint64_t there = 0;
  const auto fill_up_to = [&](std::uint64_t end) {
    file.missing = around({}, there, std::min(end, size));
    there = std::clamp(end, there, size);
    fill(wanted, heartbeat, file);
  };
  fill_up_to(kUsualHeader);
  fill_up_to(rounds::header_bytes(file.bytes));

  std::vector<rounds::PublicTensor> listed = rounds::public_tensors_in(file.bytes, size), taken;
  std::erase_if(listed, [&](const auto& one) { return !wanted.is_first && !one.is_fixed; });
  const std::filesystem::path cache = user_cache_folder();
  rounds::PublicTensors kept(cache.empty() ? cache : cache / "public-tensors");
  for (const rounds::PublicTensor& tensor : listed) {
    const std::optional<std::string> bytes = kept.find(tensor);
    if (!bytes) continue;
    std::ranges::copy(*bytes, &file.bytes[tensor.offset]);
    taken.push_back(tensor);
  }
  const auto keep_what_has_arrived = [&] {
    for (const rounds::PublicTensor& tensor : listed)
      kept.keep(tensor, std::string_view(file.bytes).substr(tensor.offset, tensor.bytes));
  };
  try {
    file.missing = around(taken, there, size);
    fill(wanted, heartbeat, file);
    if (!taken.empty() && xxh3_128_hex(file.bytes) != wanted.digest) {  // the list was wrong
      for (const rounds::PublicTensor& tensor : taken)
        file.missing.push_back({tensor.offset, tensor.bytes});
      fill(wanted, heartbeat, file);
    }
  } catch (const GivenUp&) {
    keep_what_has_arrived();
    throw;
  }
  keep_what_has_arrived();
  return std::move(file.bytes);
}

const rounds::ModelWeights& VersionFetch::get(const WantedVersion& wanted,
                                              const Heartbeat& heartbeat) {
  link_.allow(wanted.travel.connections);
  try {
    if (!wanted.digest.empty()) catch_up(wanted, heartbeat);
    const auto fetch = [&] {
      std::string file = fetch_whole(wanted, heartbeat);
      if (wanted.travel.weights_bytes == 0 || xxh3_128_hex(file) == wanted.digest) return file;
      // It was damaged on its way. This download is repeated until it fits its ETag.
      return persist(wanted, heartbeat, [&] { return link_.weights(wanted.version); });
    };
    const rounds::ModelWeights& weights = held_.get(wanted.version, fetch, wanted.digest);
    job_ = wanted.job;
    heartbeat.tell_trouble("");
    check_digest("what " + link_.url() + " sent", wanted.version, wanted.digest, held_.digest());
    return weights;
  } catch (const http::AnswerError& error) {
    if (error.status() != kStatusGone) throw;
    throw GivenUp{error.what()};
  }
}

}  // namespace frag::trainer
