// SPDX-License-Identifier: Apache-2.0
//
// A real mirror of one or more datasets, for tests of code that uses mirrors.
#pragma once

#include <filesystem>
#include <functional>
#include <list>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/http/server/server.h"
#include "server/mirror/mirror.h"

namespace frag::test {

class TestMirror {
 public:
  // Sees each answer before it is sent, and may change it. Called from many threads.
  using Watch = std::function<void(const http::Request&, http::Response&)>;

  explicit TestMirror(const std::filesystem::path& dataset, const Watch& watch = {})
      : TestMirror(std::vector<std::filesystem::path>{dataset}, watch) {}
  explicit TestMirror(const std::vector<std::filesystem::path>& datasets, const Watch& watch = {})
      : folders_(datasets.begin(), datasets.end()),
        mirror_(addresses(), {.cache_bytes = 1 << 24}),
        server_({}, [this, watch](http::Request& request) {
          http::Response response = mirror_.handle(request);
          if (watch) watch(request, response);
          return response;
        }) {}

  std::string url() const { return server_.url(); }
  int port() const { return server_.port(); }
  std::uint64_t connections() const { return server_.connections().accepted; }

 private:
  std::vector<const DatasetFolder*> addresses() const {
    std::vector<const DatasetFolder*> all;
    for (const DatasetFolder& folder : folders_) all.push_back(&folder);
    return all;
  }

  const std::list<DatasetFolder> folders_;
  Mirror mirror_;
  http::Server server_;
};

}  // namespace frag::test
