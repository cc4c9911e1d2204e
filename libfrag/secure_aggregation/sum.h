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

// By site.
using Answers = std::map<std::string, Json>;

struct Sum {
  std::string id;  // random: keys and masks are bound to it
  Question question;
  Stage stage = Stage::parts;
  // By stage. That of `parts` is {"digest", "bytes", "note"}; the numbers are in a file.
  std::array<Answers, 4> answers{};
  std::map<std::string, std::string> declined{};  // the reason of each site
  std::set<std::string> late{};
  std::string total{};           // XXH3-128 of its file, once it is done
  std::string reason{};          // why it is refused
  double opened = 0, ended = 0;  // seconds since the Unix epoch
  bool pruned = false;           // its files and shares are removed

  const Answers& of(Stage at) const { return answers.at(static_cast<std::size_t>(at)); }
  bool is_over() const { return stage == Stage::done || stage == Stage::refused; }
  bool takes_answers() const { return stage < Stage::adding; }
};

Json to_json(const Sum& sum);
// Errc::bad_input names the key.
Sum sum_from_json(const Json& json);

// The sites whose answer the current stage lacks, even if they have declined.
std::vector<std::string> missing_sites(const Sum& sum, const Terms& terms);
// Whether the current stage has enough answers to end.
bool has_quorum(const Sum& sum, const Terms& terms);
// Whether sites that have declined for good keep it from getting enough.
bool is_hopeless(const Sum& sum, const Terms& terms);
// Why the current stage has no quorum, with the names of the sites.
std::string lack_of_quorum(const Sum& sum, const Terms& terms);
Stage next_stage(const Sum& sum, const Terms& terms);

Call call_for(const Sum& sum, const Terms& terms, const std::string& site);

// False if the site has given this answer before. Errc::refused if the stage does not want one from
// it; Errc::bad_input if it is malformed.
bool add_answer(Sum& sum, const Terms& terms, const std::string& site, Stage stage, Json answer);

// "counted", "late", "lost" (it began but sent no part), "declined", "absent"; "answered" if the
// sum has no total; or "awaited".
std::string fate_of(const Sum& sum, const Terms& terms, const std::string& site);

// Drops keys and shares. What fate_of() and the status need stays.
void prune_record(Sum& sum);

}  // namespace frag::sums
