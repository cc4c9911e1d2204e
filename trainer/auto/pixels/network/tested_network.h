// SPDX-License-Identifier: Apache-2.0
//
// The network of pixels that has not learned from the held-out images. It stays in the model's
// folder, because a warm start from the delivered one could not be tested.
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
  std::uint64_t fragments = 0;    // of all its trainings
  std::string start = {};         // stands for the weights that the first of them began with
  std::string key = {};           // of the run that has trained it, until that has ended
  bool is_warm = false;           // that run began with the network of an earlier one
};

// `folder` is that of the second stage. Absent if it has none, or a damaged one.
std::optional<TestedNetwork> read_tested_network(const std::filesystem::path& folder);
// `file` is the content of its weights, whose path is then filled in.
void keep_tested_network(const std::filesystem::path& folder, TestedNetwork& network,
                         const std::string& file);

}  // namespace frag::trainer
