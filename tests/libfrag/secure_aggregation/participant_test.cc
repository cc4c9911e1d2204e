// SPDX-License-Identifier: Apache-2.0
//
// What an aggregator can learn that keeps everything, and asks whatever it likes.
#include "libfrag/secure_aggregation/participant.h"

#include <catch2/catch.hpp>
#include <set>

#include "libfrag/secure_aggregation/refusal.h"
#include "tests/libfrag/secure_aggregation/scene.h"

namespace frag::sums::testing {
namespace {

using Catch::Contains;

const Sites kAll{"a", "b", "c", "d", "e"};
const Sites kButLast{"a", "b", "c", "d"};

// Knows the record of a sum, and removes from a part every mask whose seed it can compute.
class CuriousAggregator {
 public:
  explicit CuriousAggregator(const Scene& scene) : sum_(scene.sum()), terms_(scene.job.terms) {}

  Numbers best_guess(const std::string& site, const std::string& part) const {
    const Numbers seen = numbers_in(part, sum_.question.length);
    std::vector<std::uint64_t> words(seen.begin(), seen.end());
    apply_masks(known_masks(site), 0, words);
    return {words.begin(), words.end()};
  }

  // With the opposite sign.
  std::vector<Mask> known_masks(const std::string& site) const {
    std::vector<Mask> masks;
    if (!terms_.secure) return masks;
    if (commitment_of(joined(site)) == keys(site).commitment) masks.push_back({joined(site), true});
    for (const auto& [peer, shares] : sum_.of(Stage::shares)) {
      if (peer == site) continue;
      if (public_key_of(joined(peer)) == keys(peer).mask) {
        masks.push_back(mask_of_pair(sum_.id, peer, joined(peer), site, keys(site).mask));
      } else if (public_key_of(joined(site)) == keys(site).mask) {
        masks.push_back(mask_of_pair(sum_.id, site, joined(site), peer, keys(peer).mask));
        masks.back().subtracted = !masks.back().subtracted;
      }
    }
    return masks;
  }

 private:
  PublicKeys keys(const std::string& site) const {
    return public_keys_from_json(sum_.of(Stage::keys).at(site), sum_.id, site);
  }

  Key joined(const std::string& site) const {
    std::map<std::size_t, Key> shares;
    for (const auto& [helper, answer] : sum_.of(Stage::reveal))
      shares[terms_.place_of(helper)] = key_from_hex(answer.at(site).get<std::string>());
    return join_shares(shares);
  }

  const Sum sum_;
  const Terms terms_;
};

// True numbers are small, so each guess is as far from them as a random word.
void check_is_noise(const Numbers& guess) {
  constexpr std::int64_t kNear = std::int64_t{1} << 24;
  CHECK(std::ranges::none_of(guess, [](std::int64_t one) { return one > -kNear && one < kNear; }));
}

std::string stored_part(const Scene& scene, const std::string& site) {
  return read_file(part_file(scene.board->folder_of(scene.id), site));
}

void ask_until_parts(Scene& scene) {
  scene.ask();
  while (scene.sum().stage != Stage::parts) scene.stage_with(scene.job.terms.sites);
}

}  // namespace

TEST_CASE("the aggregator recovers no part, not even a late one, unless the masks are off") {
  const bool secure = GENERATE(true, false);
  Scene scene(kAll, 3, secure);
  ask_until_parts(scene);
  const std::string late = scene.part_of("e", scene.call("e"));
  REQUIRE(scene.finish_with(kButLast) == total_of(kButLast, scene.length));
  const CuriousAggregator curious(scene);
  for (const std::string& site : kAll) {
    const Numbers guess = curious.best_guess(site, site == "e" ? late : stored_part(scene, site));
    CHECK((guess == numbers_of(site, scene.length)) == !secure);
    if (secure) check_is_noise(guess);
  }
  if (!secure) return;
  // It does get all but one mask of the late site, and that one keeps the part unreadable.
  CHECK(curious.known_masks("e").size() == 4);
  CHECK(curious.known_masks("a").size() == 2);
}

TEST_CASE("a site never gives both shares of a peer") {
  Scene scene(kAll, 3);
  ask_until_parts(scene);
  scene.stage_with(kAll);
  Call call = scene.call("a");
  const Json shares = scene.site("a").reveal(call);
  CHECK(scene.site("a").reveal(call) == shares);
  call.given = kButLast;
  CHECK_THROWS_AS(scene.site("a").reveal(call), Refusal);
  scene.site("a").ledger().forget_all();
  CHECK_THROWS_AS(scene.site("a").reveal(call), Refusal);
}

TEST_CASE("a site unmasks no total of too few sites, or without itself") {
  Scene scene(kAll, 3);
  ask_until_parts(scene);
  scene.stage_with(kAll);
  Call call = scene.call("a");
  call.given =
      GENERATE(Sites{"a", "b"}, Sites{"a", "b", "b"}, Sites{"b", "c", "d"}, Sites{"a", "b", "z"});
  CHECK_THROWS_AS(scene.site("a").reveal(call), Refusal);
}

TEST_CASE("a second attempt without one site gives no total, unless the masks are off") {
  const bool secure = GENERATE(true, false);
  Scene scene(kAll, 3, secure);
  scene.ask();
  Numbers difference = scene.finish_with(kAll);
  scene.submit(scene.job.terms);
  ask_until_parts(scene);
  scene.stage_with(kButLast);
  if (!secure) {
    std::ranges::transform(difference, scene.add(), difference.begin(), std::minus());
    CHECK(difference == numbers_of("e", scene.length));
    return;
  }
  std::size_t helpers = 0;
  for (const std::string& site : kButLast) {
    try {
      scene.answer({site});
      ++helpers;
    } catch (const Refusal& refusal) {
      CHECK_THAT(refusal.told(), Contains("for the total of a, b, c, d, e"));
    }
  }
  CHECK(helpers < scene.job.terms.threshold());
  CHECK(scene.sum().stage == Stage::reveal);
}

TEST_CASE("a question is answered again only with the same sites and images") {
  Scene scene(kAll, 3);
  scene.ask();
  scene.finish_with(kAll);
  const std::string first = stored_part(scene, "a");
  Terms terms = scene.job.terms;
  std::string reason;
  SECTION("the same: the same total, under new masks") {
    scene.submit(terms);
    scene.ask();
    CHECK(scene.finish_with(kAll) == total_of(kAll, scene.length));
    CHECK(stored_part(scene, "a") != first);
    return;
  }
  SECTION("fewer sites") {
    terms.sites = kButLast;
    reason = "in a job of a, b, c, d, e";
  }
  SECTION("other images") {
    scene.input.images = "one more";
    reason = "with other images";
  }
  SECTION("no masks") {
    terms.secure = false;
    reason = "in a secure sum";
  }
  scene.submit(terms);
  scene.ask();
  CHECK_THROWS_WITH(scene.answer({"d"}), Contains(reason) && Contains("--again"));
  scene.site("d").ledger().forget_all();
  CHECK_NOTHROW(scene.answer({"d"}));
}

TEST_CASE("the same masks never lie on two parts") {
  Scene scene(kAll, 3);
  ask_until_parts(scene);
  Call call = scene.call("a");
  CHECK(scene.part_of("a", call) == scene.part_of("a", call));
  Part other(numbers_of("other", scene.length), Json::object());
  CHECK_THROWS_AS(scene.site("a").mask(call, scene.input, other), Refusal);
  call.given.erase("e");
  CHECK_THROWS_AS(scene.part_of("a", call), Refusal);
}

TEST_CASE("a site notices another key under a known name") {
  Scene scene({"a", "b", "c"}, 3);
  scene.ask();
  scene.finish_with({"a", "b", "c"});
  CHECK(scene.site("a").fingerprints() == scene.site("b").fingerprints());
  std::filesystem::remove_all(scene.folder.path() / "c");
  scene.ask("second");
  scene.stage_with({"a", "b", "c"});
  CHECK_THROWS_WITH(scene.answer({"a"}), Contains("the key of c has changed") &&
                                             Contains(scene.site("c").fingerprints()["c"]));
}

}  // namespace frag::sums::testing
