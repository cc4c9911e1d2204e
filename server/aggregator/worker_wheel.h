// SPDX-License-Identifier: Apache-2.0
//
// The wheel of the pip worker (python/worker/), which is compiled into the aggregator.
#pragma once

#include <string>
#include <vector>

#include "libfrag/http/server/page.h"

namespace frag {

// Returns the embedded wheel as a list of one file. cmake/Embed.cmake generates this function.
std::vector<http::WebFile> worker_wheel_files();

namespace aggregator {

// Serves the wheel at GET /worker/{name}, without a token: pip has none, and the wheel is public.
http::Response wheel_answer(const http::Request& request);

// Returns the wheel's URL path with its digest: "/worker/NAME.whl#sha256=...".
std::string path_of_wheel();

// Returns the pip command, for any shell, that installs the worker from https://ADDRESS. pip does
// not know the aggregator's certificate, so it checks the wheel's digest instead.
std::string command_to_install_worker(const std::string& address);

}  // namespace aggregator
}  // namespace frag
