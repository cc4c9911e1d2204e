// SPDX-License-Identifier: Apache-2.0
//
// A real mirror of one or more datasets, for tests of code that uses mirrors.
#pragma once

#include <filesystem>
#include <list>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/http/server/server.h"
#include "server/mirror/mirror.h"

namespace frag::test {

class TestMirror {
 public:
  explicit TestMirror(const std::filesystem::path& dataset)
      : TestMirror(std::vector<std::filesystem::path>{dataset}) {}
  explicit TestMirror(const std::vector<std::filesystem::path>& datasets)
      : folders_(datasets.begin(), datasets.end()),
        mirror_(addresses(), {.cache_bytes = 1 << 24}),
        server_({}, [this](http::Request& request) { return mirror_.handle(request); }) {}

  std::string url() const { return server_.url(); }
  int port() const { return server_.port(); }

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
