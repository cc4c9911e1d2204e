// SPDX-License-Identifier: Apache-2.0
//
// Options shared by the commands that use mirrors.
#pragma once

#include <string>
#include <vector>

#include "libfrag/cli/command.h"
#include "libfrag/fetch/mirrors.h"

namespace frag {

struct MirrorPlaces {
  std::vector<std::string> urls;
  std::string dataset;
  std::string trust;
  std::string token_file;
  unsigned stall_seconds = 15;

  // Errc::not_found if there is no token file, Errc::bad_input if it is empty.
  MirrorsOptions options() const;
};

// Adds --dataset, --trust, --token-file, --stall and those of add_connection_options(). `places`
// must outlive the command.
void add_mirror_access(cli::Command& command, MirrorPlaces& places);

// The same with the argument for the addresses, which it returns.
cli::Option add_mirror_options(cli::Command& command, MirrorPlaces& places);

}  // namespace frag
