// SPDX-License-Identifier: Apache-2.0
//
// Writes the job files of `fragtrain auto`, and fits their rounds to the workers' links. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/rounds/link_messages.h"

namespace frag::trainer {

// The workers that train a job.
struct Workforce {
  std::int64_t workers = 1;
  // The speeds of the workers that have measured their link. nullopt: the job runs locally.
  std::optional<std::vector<rounds::Link>> links = {};
  bool prefers_whole_numbers = false;  // send uncompressed weights unless the links are too slow
};

// The round that a node would have if transfers took no time.
struct UsualRound {
  double steps = 0;
  double all_steps = 0;        // of a node, in all rounds
  double seconds_of_step = 0;  // on two cores
  std::int64_t weights = 0;    // about how many weights change
  bool refines = false;        // the job only adjusts a trained network, at a lower rate
};

struct RoundPlan {
  double steps = 0;
  // The end of the job file: [compression], with the reason for a longer round as a comment.
  std::string text = {};
};

// Chooses the compression, and lengthens the round until its transfers take a small share of it on
// the slowest link that a quorum needs.
RoundPlan plan_round(const UsualRound& usual, const Workforce& workforce);

// Formats `keys` as TOML, with a table for each object among them.
std::string toml_text(const Json& keys);

// The text of a job file with the top-level `keys`, and the tables [local], [sample] and [rule].
std::string job_text(const Json& keys, const Json& local, const Json& sample, const Json& rule);

}  // namespace frag::trainer
