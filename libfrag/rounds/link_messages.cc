// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/link_messages.h"

#include <algorithm>

#include "libfrag/base/fields.h"

namespace frag::rounds {
namespace {

constexpr double kLargestMeasure = 1e15;

std::uint64_t bytes_at(const Fields& fields, const char* key) {
  return fields.has(key) ? static_cast<std::uint64_t>(fields.count(key)) : 0;
}

}  // namespace

void add_travel(Json& lease, const Travel& travel) {
  if (travel.weights_bytes > 0) lease["weights_bytes"] = travel.weights_bytes;
  if (travel.step_bytes > 0) lease["step_bytes"] = travel.step_bytes;
  if (travel.connections > 1) lease["connections"] = travel.connections;
  if (travel.beat_s > 0) lease["beat_s"] = travel.beat_s;
}

Travel travel_in(const Json& lease) {
  const Fields fields(lease, "lease");
  Travel travel{.weights_bytes = bytes_at(fields, "weights_bytes"),
                .step_bytes = bytes_at(fields, "step_bytes")};
  if (fields.has("connections")) {
    travel.connections = static_cast<int>(
        std::clamp<std::int64_t>(fields.count("connections"), 1, Travel::kMostConnections));
  }
  if (fields.has("beat_s")) travel.beat_s = fields.number("beat_s", 0, kLargestMeasure);
  return travel;
}

Json to_json(const Beat& beat) {
  Json json = Json::object();
  if (!beat.trouble.empty()) json["trouble"] = beat.trouble;
  if (!beat.phase.empty()) json["phase"] = beat.phase;
  if (beat.done) json["done"] = *beat.done;
  return json;
}

Beat beat_from_json(const Json& json) {
  const Fields fields(json, "the heartbeat");
  Beat beat;
  if (fields.has("trouble")) beat.trouble = fields.text("trouble");
  if (fields.has("phase")) {
    const std::vector<std::string> phases{"download", "compute", "upload"};
    beat.phase = phases[fields.position("phase", phases)];
  }
  if (fields.has("done")) beat.done = fields.count("done");
  return beat;
}

Json to_json(const Spent& spent) {
  return {{"download_s", spent.download_s},
          {"download_bytes", spent.download_bytes},
          {"compute_s", spent.compute_s},
          {"upload_s", spent.upload_s},
          {"upload_bytes", spent.upload_bytes}};
}

Spent spent_from_json(const Json& json) {
  const Fields fields(json, "spent");
  return {.download_s = fields.number("download_s", 0, kLargestMeasure),
          .download_bytes = bytes_at(fields, "download_bytes"),
          .compute_s = fields.number("compute_s", 0, kLargestMeasure),
          .upload_s = fields.number("upload_s", 0, kLargestMeasure),
          .upload_bytes = bytes_at(fields, "upload_bytes")};
}

Json to_json(const Link& link) {
  return {{"down", link.down}, {"up", link.up}, {"round_trip", link.round_trip}};
}

Link link_from_json(const Json& json) {
  const Fields fields(json, "link");
  return {.down = fields.number("down", 1, kLargestMeasure),
          .up = fields.number("up", 1, kLargestMeasure),
          .round_trip = fields.number("round_trip", 0, kLargestMeasure)};
}

}  // namespace frag::rounds
