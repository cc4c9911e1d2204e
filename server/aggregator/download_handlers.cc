// SPDX-License-Identifier: Apache-2.0
//
// What workers download: versions of the weights, the steps between them, and the bytes with which
// they measure their links.
#include <algorithm>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/base/text.h"
#include "libfrag/http/ranges.h"
#include "server/aggregator/requests.h"
#include "server/aggregator/service.h"

namespace frag::aggregator {
namespace {

using http::HttpError;
using http::Request;
using http::Response;
using Files = std::vector<std::shared_ptr<const FileReader>>;

// Weights can also be pruned after their record was read and before their file is opened. Both
// cases get the same answer.
[[noreturn]] void refuse_pruned(std::int64_t version) {
  throw HttpError(410, "weights " + std::to_string(version) +
                           " are no longer kept (see the job's keep_weights)");
}

// Of the files one after the other, which have equal sizes.
std::string read_across(const Files& files, std::uint64_t offset, std::uint64_t count) {
  const std::uint64_t size = files.front()->size();
  std::string bytes(count, '\0');
  for (std::uint64_t done = 0; done < count;) {
    const std::uint64_t within = (offset + done) % size;
    const std::uint64_t some = std::min(count - done, size - within);
    files.at((offset + done) / size)->read_into(within, &bytes[done], some);
    done += some;
  }
  return bytes;
}

// No proxy can compress it.
std::string noise(std::uint64_t offset, std::uint64_t count) {
  std::string bytes(count, '\0');
  for (char& byte : bytes) byte = static_cast<char>(mix64(offset++));
  return bytes;
}

}  // namespace

rounds::Travel Service::travel_of(const rounds::JobRecord& job, std::int64_t version) {
  constexpr double kShortestBeat = 2, kBeatsPerSecond = 100;
  const rounds::JobSpec& spec = job.spec;
  const std::int64_t uploads = options_.uploads.at_once;
  // A job that computes has far more parts than workers.
  const std::int64_t busy =
      spec.compute ? std::clamp<std::int64_t>(coordinator_.able_workers(), 1, spec.nodes)
                   : spec.nodes;
  rounds::Travel travel{
      .weights_bytes = coordinator_.weights(version).value().bytes,
      .connections = static_cast<int>(
          std::clamp<std::int64_t>(uploads / busy, 1, rounds::Travel::kMostConnections)),
      .beat_s = std::min(spec.lease_s / 3,
                         std::max(kShortestBeat, static_cast<double>(busy) / kBeatsPerSecond))};
  if (spec.compression.bits_of_steps() > 0) {
    std::error_code none;
    const std::uint64_t bytes = std::filesystem::file_size(directory_.step(version), none);
    if (!none) travel.step_bytes = bytes;
  }
  return travel;
}

std::shared_ptr<const FileReader> Service::open_weights(std::int64_t version) {
  try {
    return std::make_shared<const FileReader>(directory_.weights(version));
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    const auto weights = coordinate([&](rounds::Coordinator& c) { return c.weights(version); });
    if (!weights || weights->pruned) refuse_pruned(version);
    throw HttpError(404, "the file of weights " + std::to_string(version) + " is missing");
  }
}

Files Service::open_steps(std::int64_t since, const rounds::WeightsRecord& weights) {
  if (since >= weights.version)
    throw HttpError(400, "the parameter since must be the number of an earlier version");
  const auto gone = [&] {
    return HttpError(410, "the steps since weights " + std::to_string(since) +
                              " are not kept; fetch the whole version");
  };
  // The versions of a job have consecutive numbers.
  if (since < weights.version - weights.round) throw gone();
  Files steps;
  try {
    for (std::int64_t version = since + 1; version <= weights.version; ++version)
      steps.push_back(std::make_shared<const FileReader>(directory_.step(version)));
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    throw gone();
  }
  return steps;
}

Response Service::get_weights(Request& request) {
  const bool is_session = !authorizer_.may_read(request);
  if (is_session) require_worker(request);
  const std::int64_t version = number_in_path(request, "version");
  const auto weights = coordinate([&](rounds::Coordinator& c) { return c.weights(version); });
  if (!weights && version < coordinate([](rounds::Coordinator& c) { return c.next_version(); }))
    throw HttpError(410, "the job of weights " + std::to_string(version) + " was removed");
  if (!weights) throw HttpError(404, "there are no weights of version " + std::to_string(version));
  if (weights->pruned) refuse_pruned(version);
  try {
    coordinate([&](rounds::Coordinator&) { require_job(request, weights->job, Right::weights); });
  } catch (const HttpError& error) {
    // A worker whose job has just ended gives up its lease after 410, but would end after 403.
    if (is_session && error.status() == 403) throw HttpError(410, error.what());
    throw;
  }
  const auto seat = room_.take(Errand::download, request.remote, coordinator_.now());
  const std::optional<std::string> since = request.param("since");
  const Files files = since ? open_steps(parse_integer(*since).value_or(version), *weights)
                            : Files{open_weights(version)};
  const auto read = [this, files, seat](auto offset, auto count) {
    coordinate([&](rounds::Coordinator& c) { c.count_bytes(0, count); });
    return read_across(files, offset, count);
  };
  const std::string tag = weights->digest + (since ? "-" + std::to_string(files.size()) : "");
  return http::serve(request, http::readable(files.size() * files.front()->size(), tag,
                                             "application/octet-stream", read));
}

Response Service::probe(Request& request) {
  require_worker(request, kWorker);
  const auto seat = room_.take(Errand::download, request.remote, coordinator_.now());
  if (request.method == "PUT")
    return Response::json({{"bytes", http::read_body(request, rounds::kBytesOfProbe).size()}});
  const auto read = [seat](auto offset, auto count) { return noise(offset, count); };
  Response response = http::serve(
      request, http::readable(rounds::kBytesOfProbe, "probe", "application/octet-stream", read));
  response.headers.emplace_back("Cache-Control", "no-store");
  return response;
}

}  // namespace frag::aggregator
