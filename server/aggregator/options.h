// SPDX-License-Identifier: Apache-2.0
//
// Options of fragagg: command-line options, or a TOML file with the same names.
#pragma once

#include <cstdint>
#include <string>

#include "server/aggregator/hosted_data.h"
#include "server/listen.h"

namespace frag::aggregator {

struct Options {
  std::string state;
  ListenOptions listen{.port = 8090};
  std::string token;
  std::string token_file;
  std::string address = {};      // HOST:PORT for TLS; empty: none
  int tls_port = 0;              // 0: that of the address
  bool is_behind_proxy = false;  // the operator's proxy serves `address`
  std::string authority = {};    // file with the root of that proxy's certificate; empty: public
  int mirror_port = 8091;        // where that proxy finds its mirror
  int threads = 512;
  int uploads = 32;
  std::uint64_t quota = kUsualQuota;
  int rate = 100;                  // requests per second per client; 0: no limit
  std::uint64_t min_free_mib = 0;  // 0: twice the newest weights plus 64 MiB
  std::size_t cache_mib = 2048;    // of its mirror
};

// Adds every option to `program`. They write into `options`.
void add_options(cli::Command& program, Options& options);

// Errc::usage if no state directory is named.
void require_state(const Options& options);

// The token from --token or --token-file, "" if neither is given. Errc::usage if the file is empty.
std::string join_token(const Options& options);

}  // namespace frag::aggregator
