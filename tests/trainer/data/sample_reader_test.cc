// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/sample_reader.h"

#include <catch2/catch.hpp>

#include <set>
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

namespace {

ModelCard card_for(const Catalog& catalog) {
  ModelCard card;
  card.classes = catalog.classes();
  card.input = 16;
  return card;
}

}  // namespace

TEST_CASE("a local set is the lease's sample at the card's size, and needs the card's classes") {
  const test::TempDir folder;
  const std::string place = test::small_dataset(folder).string();
  const auto access = open_access({place});
  ModelCard card = card_for(access->catalog());
  SampleReader reader({.mirrors = {place}, .data = "", .who = "w"});
  WantedSet wanted{
      .dataset = access->catalog().id(), .mirrors = {}, .sample = {}, .title = "round 2"};
  wanted.sample = {.split = "train", .count = 9, .seed = 4, .round = 2, .part = 1, .parts = 3};
  const FragmentSet set = reader.read(wanted, card);
  CHECK(set.size() == 9);
  CHECK(set.shape().edge == 16);
  const SampleList drawn = Sampler(access->catalog()).draw(wanted.sample);
  CHECK(set.ids().at(8) == drawn.at(8));
  card.classes = {"other", "classes"};
  CHECK(test::error_of([&] { reader.read(wanted, card); }).code() == Errc::bad_input);
}

TEST_CASE("a worker's own dataset is drawn from as a whole, up to its size, whatever its id") {
  const test::TempDir folder;
  const std::string place = test::small_dataset(folder).string();
  const auto access = open_access({place});
  const SampleSpec of_job{.split = "train",
                          .count = 1'000'000,
                          .seed = 4,
                          .round = 2,
                          .part = 1,
                          .parts = 3,
                          .policy = SamplePolicy::fixed_parts};
  const SampleSpec own = sample_of_own(of_job, access->catalog());
  CHECK(own.parts == 1);
  CHECK(own.part == 0);
  SampleSpec all = own;
  all.count.reset();
  CHECK(own.count == Sampler(access->catalog()).draw(all).size());
  SampleSpec few = of_job;
  few.count = 5;
  CHECK(sample_of_own(few, access->catalog()).count == 5u);

  SampleReader reader({.mirrors = {}, .data = place, .who = "w"});
  const WantedSet wanted{.dataset = std::string(64, 'f'),
                         .mirrors = {"http://127.0.0.1:1"},
                         .sample = few,
                         .title = "t"};
  CHECK(reader.read(wanted, card_for(access->catalog())).size() == 5);
  WantedSet of_job_itself = wanted;
  of_job_itself.dataset = access->catalog().id();
  CHECK(reader.read(of_job_itself, card_for(access->catalog())).ids().at(0) ==
        Sampler(access->catalog()).draw(few).at(0));
}

TEST_CASE("a copy with more images neither trains on the job's holdout nor measures on the rest") {
  const test::TempDir dir;
  const auto cut_all = [&dir](const std::string& name, int per_class) {
    test::write_image_set(dir / "images", 2, per_class, 64, 48);
    CutOptions options = test::small_cut(dir, name);
    options.recipe.split = "train";
    cut(options);
    return options.dataset.string();
  };
  const auto of_job = open_access({cut_all("job", 12)});
  const Catalog& catalog = of_job->catalog();
  WantedSet wanted{.dataset = catalog.id(), .mirrors = {}, .sample = {.holdout = 400}, .title = ""};
  SourceUse use{.trained = Sampler(catalog).sources_in_pool(catalog, wanted.sample)};
  use.reserved = use.trained;
  use.reserved.flip();
  ModelCard card = card_for(catalog);
  card.seen.trainings = {record_of(catalog, use)};
  wanted.measures = GENERATE(false, true);
  if (wanted.measures) wanted.sample.side = SampleSide::test;
  std::set<std::string> forbidden;
  for (std::uint32_t i = 0; i < use.trained.size(); ++i) {
    if (use.trained[i] == wanted.measures) forbidden.insert(catalog.sources()[i].pixels);
  }

  SampleReader reader({.mirrors = {}, .data = cut_all("own", 14), .who = ""});
  const TaskSample sample = reader.open(wanted, card);
  CHECK(sample.own);
  CHECK(sample.instead);
  const FragmentSet set = reader.read(wanted, card);
  for (const std::uint32_t source : std::set(set.sources().begin(), set.sources().end()))
    CHECK_FALSE(forbidden.contains(sample.access->catalog().sources()[source].pixels));
}
