// SPDX-License-Identifier: Apache-2.0
//
// Interface of a source of fragments for one sample: a mirror that renders them, or packed shards
// on a static server.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "libfrag/export/archive/sample_tar.h"
#include "libfrag/fetch/health.h"

namespace frag {

class Provider {
 public:
  // Receives the next fragment; returns false to stop.
  using Take = std::function<bool(EncodedFragment fragment)>;

  virtual ~Provider() = default;

  // Calls `take` with the fragments at positions [first, end) of the sample, in order, until it
  // returns false. Fragments are checked first; a wrong one throws WrongAnswer. AnswerError or
  // Errc::unavailable if the mirror refuses or fails. One thread at a time.
  virtual void give(std::uint64_t first, std::uint64_t end, const Take& take) = 0;
};

// One of the connections over which a sample is fetched.
struct Connection {
  std::string url;  // of the mirror
  // Makes the provider on the connection's own thread. Once `cancelled` returns true the request is
  // no longer needed, and anything waiting in the provider should stop.
  std::function<std::unique_ptr<Provider>(std::function<bool()> cancelled)> connect;
};

}  // namespace frag
