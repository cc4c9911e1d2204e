// SPDX-License-Identifier: Apache-2.0
//
// Fetches a sample from mirrors, for frag fetch and frag sample.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "libfrag/fetch/sample_fetch.h"
#include "tools/mirror_options.h"
#include "tools/sample_options.h"

namespace frag {

struct FetchArguments {
  MirrorPlaces mirrors;
  std::shared_ptr<SampleOptions> sample = std::make_shared<SampleOptions>();
  FetchOptions fetch;
  std::string by = "auto", confirm = name_of(FetchOptions().confirm);
  std::string format;
  std::uint64_t cache_gib = FetchOptions().cache_bytes >> 30;
  std::string output;
  bool json = false;
};

// Fetches a sample from mirrors into the output, and prints how much came from each mirror.
void fetch_sample(FetchArguments& arguments);

}  // namespace frag
