// SPDX-License-Identifier: Apache-2.0
//
// A site's side of a secure sum (sum.h). It writes its secrets to a folder before an answer is
// sent, so it gives the same answers after a restart:
//
//   identity     the seed of the key that signs
//   peers.json   the identity of each other site, as first seen
//   sum.json     the secrets of the newest sum, and what the site has answered
//   ledger/      see ledger.h
//
// It answers only one input per stage, so it never reveals both shares of a peer. Functions throw
// Refusal if a call is unsafe to answer. One process per folder.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "libfrag/secure_aggregation/ledger.h"
#include "libfrag/secure_aggregation/total.h"

namespace frag::sums {

class Participant {
 public:
  // Creates `folder`, for its owner alone, and the site's signing key if there is none yet.
  Participant(std::filesystem::path folder, std::string site);

  const Ledger& ledger() const { return ledger_; }
  // Returns the fingerprints of the signing keys of this site and all peers seen, by site name.
  std::map<std::string, std::string> fingerprints() const;

  // These four answer the stages keys, shares, parts and reveal. mask() masks `part` in place.
  Json keys(const Call& call, const Terms& terms, const Input& input);
  Json shares(const Call& call);
  void mask(const Call& call, const Input& input, Part& part);
  Json reveal(const Call& call);

  // Deletes the last sum's secrets when a job ends. With recorded traffic, they unmask its part.
  void forget_secrets() const;

 private:
  struct Secrets;

  Json read_or_empty(const char* name) const;
  Secrets secrets_of(const Call& call) const;
  void keep(const Secrets& secrets) const;
  void recognise(const std::map<std::string, PublicKeys>& peers) const;

  const std::filesystem::path folder_;
  const std::string site_;
  const Key identity_;
  const Ledger ledger_;
};

}  // namespace frag::sums
