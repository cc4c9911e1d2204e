// SPDX-License-Identifier: Apache-2.0
//
// The parts of the messages in messages.h that are about the link between a worker and its
// aggregator. Readers throw Errc::bad_input.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/base/json.h"

namespace frag::rounds {

// The sizes and limits for the transfers of a task. They are top-level keys of the lease's JSON.
struct Travel {
  static constexpr int kMostConnections = 8, kMostPieces = 4;

  std::uint64_t weights_bytes = 0;  // size of the file of the task's weights
  std::uint64_t step_bytes = 0;     // size of the update from one version to the next; 0: none
  int connections = 1;              // the most that the worker may use at once
  double beat_s = 0;                // seconds between heartbeats; 0: a third of the lease

  bool operator==(const Travel&) const = default;
};

void add_travel(Json& lease, const Travel& travel);
Travel travel_in(const Json& lease);

// What a heartbeat says about its task.
struct Beat {
  std::string trouble = {};  // why the worker cannot begin or continue; empty if it can
  std::string phase = {};    // "download" | "compute" | "upload"; empty if it does not say
  std::optional<std::int64_t> done = {};  // any count that grows while the task makes progress
};

Json to_json(const Beat& beat);
Beat beat_from_json(const Json& json);

// The time and traffic that a task has cost its worker. Downloads comprise weights, images and
// batches; download_s counts only the seconds in which the computation waited for them.
struct Spent {
  double download_s = 0;
  std::uint64_t download_bytes = 0;
  double compute_s = 0;
  double upload_s = 0;
  std::uint64_t upload_bytes = 0;

  double transfer_s() const { return download_s + upload_s; }
};

Json to_json(const Spent& spent);
Spent spent_from_json(const Json& json);

// The bandwidth and latency between a worker and its aggregator, as the worker has measured them.
struct Link {
  double down = 0, up = 0;  // bytes per second
  double round_trip = 0;    // seconds
};

// The size of the download from /v1/probe, and the largest upload that it accepts.
inline constexpr std::uint64_t kBytesOfProbe = std::uint64_t{1} << 20;

Json to_json(const Link& link);
Link link_from_json(const Json& json);

}  // namespace frag::rounds
