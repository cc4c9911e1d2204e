// SPDX-License-Identifier: Apache-2.0
//
// Stores the U-Net as it was tested, before it learned from the held-out images. It stays in the
// model's folder, because a warm start from the final network could not be tested.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>

namespace frag::trainer {

struct TestedNetwork {
  std::filesystem::path weights;
  std::set<std::string> learned;  // the digests of the pixels of its training images
  std::uint64_t fragments = 0;    // how many it has learned from, over all its trainings
  std::string start = {};         // its very first weights: a digest, "random" or "usual"
  std::string key = {};           // identifies the run that trained it; empty once that has ended
  bool is_warm = false;           // the run that trained it was a warm start
};

// Reads the tested network from the second stage's `folder`. Absent if it is missing or damaged.
std::optional<TestedNetwork> read_tested_network(const std::filesystem::path& folder);
// Saves `network` in `folder`, with the bytes `file` as its weights, and sets `network.weights`.
void keep_tested_network(const std::filesystem::path& folder, TestedNetwork& network,
                         const std::string& file);

}  // namespace frag::trainer
