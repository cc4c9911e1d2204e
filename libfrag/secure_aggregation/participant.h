// SPDX-License-Identifier: Apache-2.0
//
// A site's half of a secure sum (sum.h). It keeps its secrets in a folder, and has written them
// before an answer leaves. So it gives the same answers after a restart:
//
//   identity     the seed of the key that signs
//   peers.json   the identity of each other site, as first seen
//   sum.json     the secrets of the newest sum, and what the site has answered
//   ledger/      see ledger.h
//
// It answers one question per stage, so it never gives both shares of a peer. Functions throw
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
  // Creates the folder, for its owner alone.
  Participant(std::filesystem::path folder, std::string site);

  const Ledger& ledger() const { return ledger_; }
  // By site, with this one.
  std::map<std::string, std::string> fingerprints() const;

  // The answers to the stages.
  Json keys(const Call& call, const Terms& terms, const Input& input);
  Json shares(const Call& call);
  void mask(const Call& call, const Input& input, Part& part);
  Json reveal(const Call& call);

  // For the end of a job: with a record of the traffic, the secrets would unmask the last part.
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
