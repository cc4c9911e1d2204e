// SPDX-License-Identifier: Apache-2.0
//
// The wheel of the pip worker (python/worker/), which is compiled into the aggregator.
#pragma once

#include <string>
#include <vector>

#include "libfrag/http/server/page.h"

namespace frag {

// Made by cmake/Embed.cmake; it has one file.
std::vector<http::WebFile> worker_wheel_files();

namespace aggregator {

// GET /worker/{name}. It needs no token, since pip has none and the wheel holds no secret.
http::Response wheel_answer(const http::Request& request);

// "/worker/NAME.whl#sha256=..."
std::string path_of_wheel();

// The command that installs it from https://ADDRESS, in any shell. pip does not know the
// aggregator's certificate, so it checks the digest instead.
std::string command_to_install_worker(const std::string& address);

}  // namespace aggregator
}  // namespace frag
