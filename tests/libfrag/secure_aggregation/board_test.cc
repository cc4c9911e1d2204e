// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/board.h"

#include <catch2/catch.hpp>

#include "libfrag/secure_aggregation/status.h"
#include "tests/libfrag/secure_aggregation/scene.h"

namespace frag::sums::testing {
namespace {

using Catch::Contains;

const Sites kFive{"a", "b", "c", "d", "e"};

Json status_in(const Scene& scene, Notes notes = Notes::shown) {
  return status_of(scene.board->record().value(), scene.now, notes);
}

}  // namespace

TEST_CASE("plain and secure totals are equal, at every length around a block") {
  const std::size_t length = GENERATE(1U, 32767U, 32768U, 70001U);
  for (const bool secure : {false, true}) {
    Scene scene({"a", "b", "c"}, 3, secure);
    scene.length = length;
    scene.ask();
    CHECK(scene.finish_with({"c", "a", "b"}) == total_of({"a", "b", "c"}, length));
  }
}

TEST_CASE("a site may be lost in each stage, and the aggregator restarted before each") {
  Scene scene({"a", "b", "c", "d", "e", "f", "g", "h", "i"}, 5);
  scene.ask();
  Sites present = scene.job.terms.sites;
  for (int stage = 0; stage < 4; ++stage) {
    present.pop_back();
    scene.restart();
    scene.stage_with(present);
  }
  scene.restart();
  CHECK(scene.add() == total_of({"a", "b", "c", "d", "e", "f"}, scene.length));
  const Json fates = status_in(scene)["sums"][0]["sites"];
  CHECK(fates["f"] == "counted");
  CHECK(fates["g"] == "lost");
  CHECK(fates["i"] == "absent");
}

TEST_CASE("a site gives one part, and none for another") {
  Scene scene(kFive, 2, false);
  scene.ask();
  const std::string part = scene.part_of("a", scene.call("a"));
  scene.send_part("a", part);
  scene.send_part("a", part);
  CHECK_THROWS_WITH(scene.send_part("a", scene.part_of("b", scene.call("b"))),
                    Contains("another answer from a"));
  CHECK_THROWS_WITH(scene.send_part("z", part), Contains("not a site"));
  CHECK(!scene.call("a").wanted);
  scene.pass(99);
  CHECK(scene.sum().stage == Stage::parts);
}

TEST_CASE("a sum without its quorum is refused by name, and can be asked again") {
  Scene scene(kFive, 4);
  scene.ask();
  scene.board->decline(scene.id, "d", "tile is 64, not 128");
  scene.stage_with({"a", "b", "c"});
  CHECK(scene.sum().stage == Stage::keys);
  scene.pass(90);
  CHECK(scene.sum().stage == Stage::refused);
  CHECK_THAT(scene.sum().reason,
             Contains("d declines: tile is 64, not 128") && Contains("no answer from e"));
  scene.ask();
  CHECK(scene.finish_with(kFive) == total_of(kFive, scene.length));
  const std::string done = scene.id;
  scene.ask();
  CHECK(scene.id == done);
}

TEST_CASE("the status tells a site that computes from one that is gone or has declined") {
  Scene scene({"a", "b", "c", "d", "e", "f"}, 4, false);
  scene.ask();
  const auto states = [&] {
    const Json status = status_in(scene);
    Sites all;
    for (const Json& site : status["sites"]) all.push_back(site["state"]);
    return all;
  };
  for (const char* site : {"a", "b", "c", "d", "e"}) scene.board->turn(site);
  for (const char* site : {"a", "b", "c", "d"}) scene.board->pulse(site);
  scene.board->decline(scene.id, "d", "tile is 64, not 128");
  scene.pass(40);
  scene.board->pulse("a");
  scene.send_part("b", scene.part_of("b", scene.call("b")));
  scene.board->turn("b");
  CHECK(states() == Sites{"computing", "waiting", "gone", "declined", "silent", "not seen"});
  scene.board->pulse("d");
  CHECK(states()[3] == "computing");
}

TEST_CASE("a late part does not count, and a site that is always late is named") {
  Scene scene({"a", "b", "c"}, 2, false);
  for (const char* title : {"round 1", "round 2", "round 3"}) {
    scene.ask(title);
    const std::string late = scene.part_of("c", scene.call("c"));
    scene.answer({"a", "b"});
    CHECK(scene.sum().stage == Stage::parts);
    scene.pass(10);
    CHECK_THROWS_WITH(scene.send_part("c", late), Contains("not open to c"));
    CHECK(scene.add() == total_of({"a", "b"}, scene.length));
  }
  const Json status = status_in(scene);
  CHECK(status["sites"][2]["missed"] == "late: round 1 to round 3");
  REQUIRE(status["warnings"].size() == 1);
  CHECK_THAT(status["warnings"][0].get<std::string>(),
             Contains("leaves out c") && Contains("raise wait_s"));
  CHECK(!status_in(scene, Notes::hidden)["sums"][0].contains("notes"));
}

TEST_CASE("waiting longer is not advised for a site that has declined") {
  Scene scene({"a", "b", "c"}, 2, false);
  scene.ask();
  scene.board->decline(scene.id, "c", "tile is 64, not 128");
  scene.finish_with({"a", "b"});
  CHECK_THAT(status_in(scene)["warnings"].at(0).get<std::string>(),
             Contains("leaves out c") && !Contains("wait_s"));
}

TEST_CASE("an absent site is waited for once, and again when it is back") {
  Scene scene({"a", "b", "c"}, 2, false);
  scene.ask("round 1");
  scene.finish_with({"a", "b"});
  scene.ask("round 2");
  scene.answer({"a", "b"});
  CHECK(scene.sum().stage == Stage::adding);
  scene.add();
  scene.ask("round 3");
  scene.call("c");
  scene.answer({"a", "b"});
  CHECK(scene.sum().stage == Stage::parts);
}

TEST_CASE("only the newest sums keep their parts, and all keep their attendance") {
  Scene scene({"a", "b", "c"}, 3);
  std::vector<std::filesystem::path> parts;
  for (const char* title : {"1", "2", "3"}) {
    scene.ask(title);
    scene.finish_with({"a", "b", "c"});
    parts.push_back(part_file(scene.board->folder_of(scene.id), "a"));
  }
  scene.restart();
  CHECK(!std::filesystem::exists(parts[0]));
  CHECK(std::filesystem::exists(parts[1]));
  CHECK(status_in(scene)["sites"][0]["counted"] == 3);
  CHECK(status_in(scene)["sites"][0]["fingerprint"] == scene.site("b").fingerprints()["a"]);
}

TEST_CASE("damage gives no total") {
  Scene scene({"a", "b", "c"}, 3);
  scene.ask();
  scene.stage_with({"a", "b", "c"});
  scene.stage_with({"a", "b", "c"});
  SECTION("a part with other masks") {
    scene.part_of("a", scene.call("a"));
    scene.send_part("a", scene.part_of("b", scene.call("b")));
    scene.answer({"b", "c"});
    CHECK_THROWS_WITH(scene.finish_with({"b", "c"}), Contains("do not add up"));
  }
  SECTION("a part that changes on disk") {
    scene.stage_with({"a", "b", "c"});
    const std::filesystem::path file = part_file(scene.board->folder_of(scene.id), "b");
    std::string bytes = read_file(file);
    ++bytes[5];
    write_file_atomic(file, bytes);
    CHECK_THROWS_WITH(scene.finish_with({"a", "b"}), Contains("part of b is damaged"));
  }
  SECTION("a wrong share") {
    scene.stage_with({"a", "b", "c"});
    Json shares = scene.site("a").reveal(scene.call("a"));
    shares["c"] = to_hex(random_key());
    scene.board->answer(scene.id, "a", Stage::reveal, shares);
    CHECK_THROWS_WITH(scene.finish_with({"b"}), Contains("secret of c"));
  }
}

TEST_CASE("terms that cannot be secure are refused") {
  CHECK_THROWS_WITH(validate({.sites = {"a", "b"}, .secure = true, .quorum = 2}),
                    Contains("needs three sites"));
  CHECK_THROWS_WITH(validate({.sites = {"a", "b", "c"}, .secure = true, .quorum = 2}),
                    Contains("at least 3"));
  CHECK_THROWS_WITH(
      validate({.sites = {"a", "b", "c", "d", "e", "f"}, .secure = true, .quorum = 3}),
      Contains("at least 4"));
  CHECK_THROWS_WITH(validate({.sites = {"a", "../b"}, .quorum = 1}), Contains("../b"));
}

}  // namespace frag::sums::testing
