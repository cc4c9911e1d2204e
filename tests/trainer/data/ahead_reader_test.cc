// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/ahead_reader.h"

#include <catch2/catch.hpp>
#include <thread>

#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

namespace {

struct AheadScene {
  test::TempDir folder;
  SampleReaderOptions options{
      .mirrors = {}, .data = test::small_dataset(folder).string(), .who = ""};
  WantedSet wanted{
      .dataset = {}, .mirrors = {}, .sample = {.split = "train", .count = 12}, .title = "round 1"};
  ModelCard card;

  AheadScene() {
    const auto access = open_access({options.data});
    wanted.dataset = access->catalog().id();
    card.classes = access->catalog().classes();
    card.input = 16;
  }
};

}  // namespace

TEST_CASE("a prefetched set equals the set read directly, and is used once") {
  AheadScene scene;
  AheadReader ahead(scene.options);
  CHECK_FALSE(ahead.take(scene.wanted, scene.card));
  ahead.begin(scene.wanted, scene.card);
  const auto set = ahead.take(scene.wanted, scene.card);
  REQUIRE(set);
  CHECK(set->ids() == SampleReader(scene.options).read(scene.wanted, scene.card).ids());
  CHECK_FALSE(ahead.take(scene.wanted, scene.card));
}

TEST_CASE("a prefetched set is dropped if another one is requested") {
  AheadScene scene;
  AheadReader ahead(scene.options);
  ahead.begin(scene.wanted, scene.card);
  WantedSet other = scene.wanted;
  other.sample.round = 1;
  CHECK_FALSE(ahead.take(other, scene.card));
  CHECK_FALSE(ahead.take(scene.wanted, scene.card));
  ahead.begin(scene.wanted, scene.card);
  ModelCard larger = scene.card;
  larger.input = 32;
  CHECK_FALSE(ahead.take(scene.wanted, larger));
  ahead.begin(other, scene.card);
  ahead.begin(scene.wanted, scene.card);
  CHECK(ahead.take(scene.wanted, scene.card));
}

TEST_CASE("a prefetch that fails leaves the error to the next read") {
  AheadScene scene;
  AheadReader ahead(scene.options);
  scene.wanted.sample.split = "nowhere";
  ahead.begin(scene.wanted, scene.card);
  CHECK_FALSE(ahead.take(scene.wanted, scene.card));
}

TEST_CASE("a set that was not prefetched is read on demand") {
  AheadScene scene;
  AheadReader reader(scene.options);
  const auto ids = SampleReader(scene.options).read(scene.wanted, scene.card).ids();
  CHECK(reader.read(scene.wanted, scene.card).ids() == ids);
  WantedSet other = scene.wanted;
  other.sample.round = 1;
  reader.begin(other, scene.card);
  CHECK(reader.read(scene.wanted, scene.card).ids() == ids);
  reader.begin(scene.wanted, scene.card);
  CHECK(reader.read(scene.wanted, scene.card).ids() == ids);
}

TEST_CASE("a cancelled read does not read") {
  AheadScene scene;
  AheadReader reader(scene.options);
  const auto cancelled = [] { return true; };
  CHECK(test::error_of([&] { reader.read(scene.wanted, scene.card, cancelled); }).code() ==
        Errc::interrupted);
}

TEST_CASE("destroying a reader cancels its prefetch") {
  bool was_cancelled = false;
  {
    AheadReader ahead(
        [&](const WantedSet&, const ModelCard& card, const std::function<bool()>& cancelled) {
          // Without a cancellation, this read ends after a minute at the earliest.
          for (int waited = 0; waited < 60'000 && !cancelled(); ++waited)
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
          was_cancelled = cancelled();
          return FragmentSet(shape_of(card));
        });
    ModelCard card;
    card.input = 16;
    ahead.begin({}, card);
  }
  CHECK(was_cancelled);
}
