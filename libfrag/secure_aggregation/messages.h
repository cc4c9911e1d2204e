// SPDX-License-Identifier: Apache-2.0
//
// The messages between a lead, an aggregator and sites (trainer/federated/protocol.md). A federated
// job is a series of sums: the lead asks a question, each site answers with integers, and the
// aggregator adds them without knowing what they mean.
//
// Values and pure functions. Readers throw Errc::bad_input that names the key.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/secure_aggregation/ciphers.h"

namespace frag::sums {

inline constexpr std::size_t kMostSites = 64;
// A secure sum needs three sites: in a total of two, each could subtract its own part.
inline constexpr std::size_t kLeastSecureSites = 3;
inline constexpr std::uint64_t kMostNumbers = std::uint64_t{1} << 29;
inline constexpr std::uint64_t kMostNoteBytes = 4096;

// The rules for all sums of a job.
struct Terms {
  std::vector<std::string> sites;
  bool secure = false;
  std::size_t quorum = 0;             // number of sites that a total needs
  double wait_s = 600;                // wait for further sites once a stage has its quorum
  double deadline_s = 7 * 24 * 3600;  // a stage without its quorum fails after this time

  // Returns how many sites must help to remove masks: a majority, so any two such sets overlap.
  std::size_t threshold() const { return sites.size() / 2 + 1; }
  // Returns the index of `site` in `sites`. Errc::refused if it is not there.
  std::size_t place_of(const std::string& site) const;
  bool has(const std::string& site) const;
  bool operator==(const Terms&) const = default;
};

// The name in the invitation of the lead; no site has it.
inline constexpr const char* kLead = "lead";

// Throws Errc::bad_input, with the key and a remedy, if the sites, quorum or times are invalid.
void validate(const Terms& terms);
Json to_json(const Terms& terms);
Terms terms_from_json(const Json& json);

struct Job {
  std::string id;  // random, so that a lead finds its own job again
  std::string name;
  Terms terms;
  Json task;  // for the sites
};

Json to_json(const Job& job);
Job job_from_json(const Json& json);

struct Question {
  std::string title;               // unique in its job: "round 3"
  Json task;                       // for the sites
  std::vector<std::string> files;  // XXH3-128 of what the sites need for it
  std::uint64_t length = 0;        // integers in an answer

  bool operator==(const Question&) const = default;
};

// Whether `text` is 32 hexadecimal digits in lower case, as ids and digests are.
bool is_short_digest(const std::string& text);

Json to_json(const Question& question);
Question question_from_json(const Json& json);

// The stages of a sum. Sites answer in the first four; a plain sum has only `parts` of these.
enum class Stage { keys, shares, parts, reveal, adding, done, refused };
inline constexpr const char* kStageNames[] = {"keys",   "shares", "parts",  "reveal",
                                              "adding", "done",   "refused"};

inline const char* name_of(Stage stage) {
  return kStageNames[static_cast<std::size_t>(stage)];
}
inline Stage first_stage(const Terms& terms) {
  return terms.secure ? Stage::keys : Stage::parts;
}

// A site's answer in the stage `keys`. All keys but `identity` are new for each sum.
struct PublicKeys {
  Key identity{};
  Key cipher{};      // encrypts the shares that other sites send to this one
  Key mask{};        // gives the pairwise masks with other sites
  Key commitment{};  // hash of the seed of the site's own mask
  std::string signature{};
};

// Returns the text that PublicKeys::signature signs, which binds the keys to a sum and a site.
std::string signed_text(const PublicKeys& keys, const std::string& sum, const std::string& site);
Json to_json(const PublicKeys& keys);
// Parses the keys of `site` for `sum`. Errc::bad_input if they are malformed or wrongly signed.
PublicKeys public_keys_from_json(const Json& json, const std::string& sum, const std::string& site);

// Returns the pairwise mask that `site` puts on its part; `peer` puts on the opposite one.
Mask mask_of_pair(const std::string& sum, const std::string& site, const Key& secret,
                  const std::string& peer, const Key& peer_key);

// The newest sum, as one site sees it.
struct Call {
  std::string sum;  // its id
  Question question;
  Stage stage = Stage::parts;
  bool wanted = false;  // the current stage still needs this site's answer
  // The input for a wanted answer of a secure sum, by stage. shares: each site's public keys.
  // parts: the sealed shares from each other site. reveal: the sites whose parts are in the total.
  Json given = nullptr;
  std::string reason = {};  // why the sum was refused, if it was
};

// What the lead leaves for the sites when a job ends.
struct Outcome {
  std::string file;  // the digest of the model
  std::string text;
};

Json to_json(const Outcome& outcome);
Outcome outcome_from_json(const Json& json);

// The newest job, as one site sees it.
struct Turn {
  std::optional<Job> job;
  std::optional<Call> call = {};
  std::optional<Outcome> outcome = {};
};

Json to_json(const Turn& turn);
Turn turn_from_json(const Json& json);

}  // namespace frag::sums
