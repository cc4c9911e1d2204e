// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/link_probe.h"

#include <chrono>

#include "libfrag/base/stop.h"
#include "trainer/distributed/client/lanes.h"

namespace frag::trainer {

std::optional<rounds::Link> probe_link(const std::string& aggregator, const std::string& token) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::duration<double> kLongest{5};
  constexpr std::size_t kLanes = rounds::Travel::kMostPieces;
  constexpr std::uint64_t kDown = rounds::kBytesOfProbe, kUp = kDown / 2;

  const std::string url = aggregator + "/v1/probe";
  Lanes lanes({.bearer_token = token});
  bool has_failed = false;
  const auto seconds_of = [&](std::size_t count, const auto& transfer) {
    const Clock::time_point began = Clock::now();
    lanes.set_cancelled([=] { return stop_requested() || Clock::now() - began > kLongest; });
    try {
      lanes.on_each(count, transfer);
      return std::chrono::duration<double>(Clock::now() - began).count();
    } catch (const Error& error) {
      throw_if_stopped();
      has_failed = has_failed || error.code() != Errc::interrupted;
      return 2 * kLongest.count();
    }
  };
  const auto download = [&url](std::uint64_t bytes) {
    return [&url, bytes](std::size_t lane, http::Client& client) {
      http::PartialBody range{"", "", lane * bytes, bytes};
      client.get_rest(url, range, kDown).expect_ok(url);
    };
  };
  const auto upload = [&url](std::size_t, http::Client& client) {
    client.put(url, std::string(kUp / kLanes, 'x')).expect_ok(url);
  };

  seconds_of(kLanes, download(1));  // opens the connections
  const double round_trip = seconds_of(1, download(1));
  const rounds::Link link{.down = kDown / seconds_of(kLanes, download(kDown / kLanes)),
                          .up = kUp / seconds_of(kLanes, upload),
                          .round_trip = round_trip};
  return has_failed ? std::nullopt : std::optional(link);
}

}  // namespace frag::trainer
