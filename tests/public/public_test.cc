// SPDX-License-Identifier: Apache-2.0
//
// Uses libfrag through its public headers only. The root of the project is not on the include path.
#include <catch2/catch.hpp>

#include "frag/batches.h"
#include "frag/check.h"
#include "frag/cut.h"
#include "frag/dataset.h"
#include "frag/error.h"
#include "frag/fetch.h"
#include "frag/plan.h"
#include "frag/render.h"
#include "frag/sample.h"
#include "frag/split.h"
#include "private_results.h"

#if __has_include("libfrag/base/error.h")
#error "this test must not see the private headers"
#endif

namespace frag {
namespace {

std::filesystem::path cut_dataset(const test::ImageFolder& folder) {
  const std::filesystem::path dataset = folder.path() / "gels.frag";
  cut({.images = folder.path() / "images",
       .dataset = dataset,
       .keys = {{"tile", "32"}, {"angles", "0,30"}, {"split", "50/25/25"}}});
  return dataset;
}

Errc code_of(const std::function<void()>& work) {
  try {
    work();
  } catch (const Error& error) {
    return error.code();
  }
  return Errc::internal;
}

std::string packed(const Pixels& pixels) {
  return {pixels.bytes.begin(), pixels.bytes.end()};
}

const SampleSpec kSample{.split = "train", .count = 30, .seed = 7};

TEST_CASE("samples and pixels equal those of the private interfaces") {
  const test::ImageFolder folder;
  const std::filesystem::path path = cut_dataset(folder);
  const Dataset dataset(path);
  CHECK(dataset.id() == test::private_id(path));
  CHECK(dataset.classes() == std::vector<std::string>{"class0", "class1", "class2"});
  CHECK(dataset.splits() == std::vector<std::string>{"train", "val", "test"});
  CHECK(dataset.sources() == 12);

  const std::vector<FragmentId> ids = dataset.draw(kSample);
  CHECK(ids == test::private_draw(path, kSample));
  const std::vector<std::string> expected = test::private_render(path, ids);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const Pixels pixels = dataset.render(ids[i]);
    REQUIRE((pixels.width == 32 && pixels.height == 32));
    REQUIRE(packed(pixels) == expected[i]);
  }
}

TEST_CASE("a batch reader gives its share of a sample in order") {
  const test::ImageFolder folder;
  const Dataset dataset = open_dataset({cut_dataset(folder).string()});
  const std::vector<FragmentId> ids = dataset.draw(kSample);
  BatchReader reader(dataset, {.spec = kSample, .first = 1, .step = 3, .size = 4});
  std::vector<std::int64_t> sizes;
  std::size_t position = 1;
  while (const auto batch = reader.next()) {
    sizes.push_back(batch->size);
    for (std::int64_t i = 0; i < batch->size; ++i, position += 3) {
      const std::uint8_t* pixels = batch->pixels.get() + i * 32 * 32 * batch->channels;
      const Batch expected = render_batch(dataset, {ids[position]});
      REQUIRE(std::equal(pixels, pixels + 32 * 32 * batch->channels, expected.pixels.get()));
      REQUIRE(dataset.classes()[batch->classes[i]] == dataset.class_of(ids[position]));
    }
  }
  CHECK(sizes == std::vector<std::int64_t>{4, 4, 2});
}

TEST_CASE("a batch reader can be destroyed while it renders") {
  const test::ImageFolder folder;
  const Dataset dataset(cut_dataset(folder));
  BatchReader reader(dataset, {.spec = kSample, .size = 1});
  CHECK(reader.next());
}

TEST_CASE("a plan predicts the cut") {
  const test::ImageFolder folder;
  const CutPlan planned = plan({.images = folder.path() / "images",
                                .dataset = {},
                                .keys = {{"tile", "32"}, {"angles", "0,30"}}});
  CHECK(planned.fragments == Dataset(cut_dataset(folder)).fragments());
  CHECK(planned.classes.size() == 3);
}

TEST_CASE("counts, classes and sources match the fragments") {
  const test::ImageFolder folder;
  const Dataset dataset(cut_dataset(folder));
  const std::vector<SplitCount> counts = dataset.counts();
  REQUIRE(counts.size() == 9);
  CHECK(counts[0].split == "train");
  CHECK(counts[0].class_name == "class0");
  CHECK(counts[0].sources == 2);
  std::uint64_t sum = 0;
  for (const SplitCount& count : counts) sum += count.fragments;
  CHECK(sum == dataset.kept());
  CHECK(dataset.kept() == dataset.fragments());
  CHECK(dataset.source_of(0) == "class0/0.png");
  CHECK(dataset.class_of(dataset.fragments() - 1) == "class2");
}

TEST_CASE("fetching from a folder gives the fragments of draw()") {
  const test::ImageFolder folder;
  const std::filesystem::path path = cut_dataset(folder);
  const Dataset dataset(path);
  const std::vector<FragmentId> ids = dataset.draw(kSample);
  Fetcher fetcher({path.string()}, dataset.id());
  std::uint64_t position = 5;
  fetcher.fetch({.spec = kSample, .skip = 5}, [&](const FetchedFragment& fragment) {
    REQUIRE(fragment.position == position);
    REQUIRE(fragment.id == ids[position++]);
    REQUIRE(fragment.pixels == dataset.render(fragment.id));
    REQUIRE(fragment.class_name == dataset.class_of(fragment.id));
    REQUIRE(fragment.source == dataset.source_of(fragment.id));
  });
  CHECK(position == ids.size());
  CHECK(fetcher.notes().empty());
  CHECK(code_of([&] { Fetcher({path.string()}, std::string(64, '0')); }) == Errc::refused);
}

TEST_CASE("pixels can be encoded as PNG and JPEG") {
  const test::ImageFolder folder;
  const Pixels pixels = Dataset(cut_dataset(folder)).render(3);
  const std::string text = "32x32x" + std::to_string(pixels.channels) + "x8 " + packed(pixels);
  CHECK(test::private_decode(encode_png(pixels)) == text);
  CHECK(encode_jpeg(pixels).starts_with("\xff\xd8"));
  CHECK(code_of([&] { encode_jpeg(pixels, 0); }) == Errc::usage);
  Pixels broken = pixels;
  broken.bytes.pop_back();
  CHECK(code_of([&] { encode_png(broken); }) == Errc::bad_input);
}

TEST_CASE("a new split changes the dataset's id and can be audited") {
  const test::ImageFolder folder;
  const std::filesystem::path path = cut_dataset(folder);
  const std::string before = test::private_id(path);
  const std::string after = resplit(path, {.folds = 4});
  CHECK(after != before);
  CHECK(Dataset(path).id() == after);
  CHECK(Dataset(path).splits().size() == 4);
  const AuditReport report = check(path);
  CHECK(report.dataset == after);
  CHECK(report.sources == 12);
  CHECK(report.findings.size() == test::private_findings(path));
}

TEST_CASE("every error has its code") {
  const test::ImageFolder folder;
  const std::filesystem::path path = cut_dataset(folder);
  CHECK(code_of([&] { Dataset(folder.path() / "nothing"); }) == Errc::not_found);
  CHECK(code_of([&] { Dataset(path).draw({.split = "nothing"}); }) == Errc::not_found);
  CHECK(code_of([&] { Dataset(path).render(1'000'000); }) == Errc::not_found);
  CHECK(code_of([&] {
          cut({.images = folder.path() / "images", .dataset = path, .keys = {{"tyle", "32"}}});
        }) == Errc::usage);
  // The dataset exists with other angles, and the request does not replace it.
  CHECK(code_of([&] {
          cut({.images = folder.path() / "images", .dataset = path, .keys = {{"angles", "0"}}});
        }) == Errc::usage);
  CHECK(cut({.images = folder.path() / "images", .dataset = path}).added == 0);
  CHECK(exit_status(Errc::not_found) == 4);
}

}  // namespace
}  // namespace frag
