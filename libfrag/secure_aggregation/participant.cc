// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/participant.h"

#include <algorithm>

#include "libfrag/base/digest.h"
#include "libfrag/base/fields.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/secure_aggregation/refusal.h"

namespace frag::sums {
namespace {

constexpr const char* kSecretsFile = "sum.json";
constexpr const char* kPeersFile = "peers.json";
constexpr std::size_t kKeyDigits = 2 * sizeof(Key);

Key identity_in(const std::filesystem::path& folder) {
  make_folders(folder);
  std::error_code ignored;  // some file systems have no permissions
  std::filesystem::permissions(folder, std::filesystem::perms::owner_all, ignored);
  const std::filesystem::path file = folder / "identity";
  if (!std::filesystem::exists(file)) write_file_atomic(file, to_hex(random_key()));
  return key_from_hex(trimmed(read_file(file)));
}

[[noreturn]] void refuse_call(const std::string& problem) {
  throw Refusal(problem, "the aggregator does not keep to the protocol; tell its operator");
}

// Binds sealed shares to their sum and their direction.
std::string envelope(const std::string& sum, const std::string& from, const std::string& to) {
  return sum + "|" + from + "|" + to + "|";
}

void require_quorum(std::size_t sites, const Terms& terms) {
  if (sites >= terms.quorum) return;
  refuse_call("it is asked to continue with " + count_of(sites, "site") + ", below the quorum");
}

}  // namespace

struct Participant::Secrets {
  std::string sum;
  Terms terms;
  std::string topic;
  Key cipher{}, mask{}, seed{};
  // What each stage was given, and what it has made; see Call::given.
  Json kept = Json::object();

  // Remembers a value, and refuses another one for the same sum.
  void settle(const char* name, const Json& value) {
    if (!kept.contains(name)) kept[name] = value;
    if (kept[name] != value)
      throw Refusal("this sum has changed since it last answered", "take part in the next one");
  }

  const Json& of_earlier_stage(const char* name) const {
    if (!kept.contains(name)) refuse_call("it is asked to skip a stage");
    return kept[name];
  }

  std::map<std::string, PublicKeys> peers() const {
    std::map<std::string, PublicKeys> all;
    for (const auto& [site, keys] : of_earlier_stage("keys").items()) {
      if (!terms.has(site)) refuse_call("it is given keys of a site that the job does not name");
      all[site] = public_keys_from_json(keys, sum, site);
    }
    return all;
  }

  PublicKeys public_keys(const std::string& site, const Key& identity) const {
    PublicKeys keys{.identity = identity_of(identity),
                    .cipher = public_key_of(cipher),
                    .mask = public_key_of(mask),
                    .commitment = commitment_of(seed)};
    keys.signature = signature_of(signed_text(keys, sum, site), identity);
    return keys;
  }

  // By site, with this one: a share of its secret for masks, then a share of its seed.
  std::map<std::string, std::string> held_shares(const std::string& site) const {
    const std::map<std::string, PublicKeys> keys = peers();
    std::map<std::string, std::string> held{{site, of_earlier_stage("own").get<std::string>()}};
    for (const auto& [peer, sealed] : of_earlier_stage("sealed").items()) {
      if (peer == site || !keys.contains(peer) || !sealed.is_string())
        refuse_call("it is given shares of a site without keys");
      const std::string start = envelope(sum, peer, site);
      const auto text = unseal(sealed.get<std::string>(), cipher, keys.at(peer).cipher);
      if (!text || !text->starts_with(start) || text->size() != start.size() + 2 * kKeyDigits)
        refuse_call("the shares of " + peer + " are not from that site");
      held[peer] = text->substr(start.size());
    }
    return held;
  }
};

Participant::Participant(std::filesystem::path folder, std::string site)
    : folder_(std::move(folder)),
      site_(std::move(site)),
      identity_(identity_in(folder_)),
      ledger_(folder_ / "ledger") {}

Json Participant::read_or_empty(const char* name) const {
  const std::filesystem::path file = folder_ / name;
  return std::filesystem::exists(file) ? parse_json(read_file(file), file.string())
                                       : Json::object();
}

std::map<std::string, std::string> Participant::fingerprints() const {
  std::map<std::string, std::string> all;
  const Json peers = read_or_empty(kPeersFile);
  const Fields fields(peers, (folder_ / kPeersFile).string());
  for (const auto& [site, identity] : peers.items())
    all[site] = fingerprint_of(key_from_hex(fields.digest(site.c_str())));
  all[site_] = fingerprint_of(identity_of(identity_));
  return all;
}

Participant::Secrets Participant::secrets_of(const Call& call) const {
  const Json json = read_or_empty(kSecretsFile);
  const Fields fields(json, (folder_ / kSecretsFile).string());
  if (!fields.has("sum") || fields.text("sum") != call.sum)
    throw Refusal("it has lost its secrets for this sum", "keep its work folder between starts");
  return {.sum = call.sum,
          .terms = terms_from_json(fields.at("terms")),
          .topic = fields.text("topic"),
          .cipher = key_from_hex(fields.text("cipher")),
          .mask = key_from_hex(fields.text("mask")),
          .seed = key_from_hex(fields.text("seed")),
          .kept = fields.at("kept")};
}

void Participant::keep(const Secrets& secrets) const {
  write_file_atomic(folder_ / kSecretsFile, json_text({{"sum", secrets.sum},
                                                       {"terms", to_json(secrets.terms)},
                                                       {"topic", secrets.topic},
                                                       {"cipher", to_hex(secrets.cipher)},
                                                       {"mask", to_hex(secrets.mask)},
                                                       {"seed", to_hex(secrets.seed)},
                                                       {"kept", secrets.kept}}));
}

void Participant::forget_secrets() const {
  std::filesystem::remove(folder_ / kSecretsFile);
}

void Participant::recognise(const std::map<std::string, PublicKeys>& peers) const {
  Json known = read_or_empty(kPeersFile);
  const std::size_t before = known.size();
  for (const auto& [site, keys] : peers) {
    if (site == site_) continue;
    if (!known.contains(site)) known[site] = to_hex(keys.identity);
    if (known[site] == to_hex(keys.identity)) continue;
    throw Refusal("the key of " + site + " has changed",
                  "ask that site whether its fingerprint is now " + fingerprint_of(keys.identity) +
                      ". If so, remove it from " + (folder_ / kPeersFile).string());
  }
  if (known.size() > before) write_file_atomic(folder_ / kPeersFile, json_text(known, 2) + "\n");
}

Json Participant::keys(const Call& call, const Terms& terms, const Input& input) {
  ledger_.check(input, terms);
  if (read_or_empty(kSecretsFile).value("sum", "") != call.sum) {
    keep({.sum = call.sum,
          .terms = terms,
          .topic = input.topic,
          .cipher = random_key(),
          .mask = random_key(),
          .seed = random_key()});
  }
  return to_json(secrets_of(call).public_keys(site_, identity_));
}

Json Participant::shares(const Call& call) {
  Secrets secrets = secrets_of(call);
  const Terms& terms = secrets.terms;
  if (!call.given.is_object() ||
      call.given.value(site_, Json()) != to_json(secrets.public_keys(site_, identity_)))
    refuse_call("it is given other keys than its own");
  secrets.settle("keys", call.given);
  if (secrets.kept.contains("shares")) return secrets.kept["shares"];
  const std::map<std::string, PublicKeys> peers = secrets.peers();
  require_quorum(peers.size(), terms);
  recognise(peers);
  const std::vector<Key> of_mask =
      split_secret(secrets.mask, terms.sites.size(), terms.threshold());
  const std::vector<Key> of_seed =
      split_secret(secrets.seed, terms.sites.size(), terms.threshold());
  Json sealed = Json::object();
  for (const auto& [peer, keys] : peers) {
    const std::size_t place = terms.place_of(peer);
    const std::string both = to_hex(of_mask[place]) + to_hex(of_seed[place]);
    if (peer == site_) {
      secrets.kept["own"] = both;
    } else {
      sealed[peer] = seal(envelope(call.sum, site_, peer) + both, secrets.cipher, keys.cipher);
    }
  }
  secrets.kept["shares"] = sealed;
  keep(secrets);
  return sealed;
}

void Participant::mask(const Call& call, const Input& input, Part& part) {
  Secrets secrets = secrets_of(call);
  if (!call.given.is_object() || input.topic != secrets.topic)
    refuse_call("the question has changed within a sum");
  secrets.settle("sealed", call.given);
  // Two parts under the same masks would show their difference.
  secrets.settle("part", xxh3_128_hex(part.bytes()));
  const std::map<std::string, PublicKeys> keys = secrets.peers();
  std::vector<Mask> masks{{.seed = secrets.seed}};
  for (const auto& [peer, shares] : secrets.held_shares(site_)) {
    if (peer != site_)
      masks.push_back(mask_of_pair(call.sum, site_, secrets.mask, peer, keys.at(peer).mask));
  }
  require_quorum(masks.size(), secrets.terms);
  ledger_.enter(input, secrets.terms);
  keep(secrets);
  apply_masks(masks, 0, part.masked_words());
}

Json Participant::reveal(const Call& call) {
  Secrets secrets = secrets_of(call);
  const std::map<std::string, std::string> held = secrets.held_shares(site_);
  std::set<std::string> counted;
  for (const Json& site : call.given) {
    if (!site.is_string() || !held.contains(site.get<std::string>()))
      refuse_call("it is told that a site without shares counts");
    counted.insert(site.get<std::string>());
  }
  if (!counted.contains(site_)) refuse_call("it is asked to unmask a total without its own part");
  require_quorum(counted.size(), secrets.terms);
  secrets.settle("counted", counted);
  ledger_.reveal(secrets.topic, counted);
  keep(secrets);
  Json revealed = Json::object();
  for (const auto& [site, both] : held)
    revealed[site] = both.substr(counted.contains(site) ? kKeyDigits : 0, kKeyDigits);
  return revealed;
}

}  // namespace frag::sums
