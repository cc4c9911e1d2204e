// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/batches.h"

#include "server/mirror/rendered_body.h"
#include "server/mirror/samples.h"

namespace frag {

http::Response batches_answer(const trainer::BatchSource& source, RenderGate& gate,
                              const http::Request& request) {
  constexpr std::uint64_t kLongestRequest = 1 << 20, kMostBatches = 1024;
  const std::shared_ptr<trainer::TaskBatches> batches = trainer::batches_of_task(
      parse_json(http::read_body(request, kLongestRequest), "the request's body"), source);
  RenderedBody body;
  body.next = body.end = number_param(request, "skip").value_or(0);
  if (body.next >= batches->size()) {
    throw http::HttpError(
        400, "skip must be less than the number of batches, " + std::to_string(batches->size()));
  }
  const std::uint64_t last = std::min(batches->size(), body.next + kMostBatches);
  for (std::uint64_t bytes = 0; body.end < last && bytes < kBytesOfBatchAnswer; ++body.end)
    bytes += batches->bytes_of(body.end);

  Json head{{"batches", batches->size()}, {"end", body.end}};
  if (body.next == 0) {
    const RenderGate::Slot slot = gate.start(request.remote);
    head.update(batches->outline());
  }
  body.head = json_text(head) + "\n";
  body.append = [batches, &gate](std::uint64_t number, std::string& out) {
    gate.count_fragment(batches->append(number, out));
  };
  http::Response response = http::Response::text("", "application/octet-stream");
  response.headers.emplace_back("Cache-Control", "no-store");
  response.stream = open_rendered(gate, request.remote, std::move(body));
  return response;
}

}  // namespace frag
