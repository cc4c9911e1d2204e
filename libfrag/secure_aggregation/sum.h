// SPDX-License-Identifier: Apache-2.0
//
// One sum at the aggregator: its record, and how answers change it. A secure sum follows Bonawitz
// et al., "Practical secure aggregation for privacy-preserving machine learning", 2017.
//
//   secure   keys -> shares -> parts -> reveal -> adding -> done    each may end in `refused`
//   plain                      parts ->           adding -> done
//
// Only a site that has answered a stage may answer the next, and a stage never opens again. Values
// and pure functions.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libfrag/secure_aggregation/messages.h"

namespace frag::sums {

// The answers in one stage, by the name of the site.
using Answers = std::map<std::string, Json>;

struct Sum {
  std::string id;  // random: keys and masks are bound to it
  Question question;
  Stage stage = Stage::parts;
  // Indexed by Stage. An answer in `parts` is {"digest", "bytes", "note"}; its numbers are a file.
  std::array<Answers, 4> answers{};
  std::map<std::string, std::string> declined{};  // the sites that declined, with their reasons
  std::set<std::string> late{};
  std::string total{};           // XXH3-128 of the total's file, once the sum is done
  std::string reason{};          // why the sum was refused, if it was
  double opened = 0, ended = 0;  // seconds since the Unix epoch
  bool pruned = false;           // its files and shares are removed

  const Answers& of(Stage at) const { return answers.at(static_cast<std::size_t>(at)); }
  bool is_over() const { return stage == Stage::done || stage == Stage::refused; }
  bool takes_answers() const { return stage < Stage::adding; }
};

Json to_json(const Sum& sum);
// Parses the output of to_json(Sum). Errc::bad_input names the invalid key.
Sum sum_from_json(const Json& json);

// Returns the sites that may answer the current stage but have not, including those that declined.
std::vector<std::string> missing_sites(const Sum& sum, const Terms& terms);
// Whether the current stage has enough answers to end.
bool has_quorum(const Sum& sum, const Terms& terms);
// Whether so many sites have declined that the stage cannot reach its quorum. Never true in the
// first stage, in which a site may still repair its problem and answer.
bool cannot_reach_quorum(const Sum& sum, const Terms& terms);
// Returns a message on why the current stage has no quorum, naming the silent and declining sites.
std::string lack_of_quorum(const Sum& sum, const Terms& terms);
Stage next_stage(const Sum& sum, const Terms& terms);

Call call_for(const Sum& sum, const Terms& terms, const std::string& site);

// Records a site's answer in `sum`. Returns false if it has given the same answer before.
// Errc::refused if the stage wants no answer from it; Errc::bad_input if the answer is malformed.
bool add_answer(Sum& sum, const Terms& terms, const std::string& site, Stage stage, Json answer);

// Returns the site's status in the sum: "counted", "late", "lost" (it began but sent no part),
// "declined", "absent", "awaited", or "answered" (while the sum has no total).
std::string fate_of(const Sum& sum, const Terms& terms, const std::string& site);

// Drops the sum's keys and shares, and sets `pruned`. What fate_of() and the status need stays.
void prune_record(Sum& sum);

}  // namespace frag::sums
