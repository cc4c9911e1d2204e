// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/sample_layout.h"

#include <catch2/catch.hpp>

#include "libfrag/dataset/folder.h"
#include "libfrag/export/sample_export.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::TempDir;

namespace {

// Sources of two sizes, one fragment each.
std::filesystem::path dataset_of_two_sizes(const TempDir& dir) {
  test::write_image_set(dir / "small", 2, 4, 40, 30);
  test::write_image_set(dir / "images", 2, 4, 50, 44);
  for (int i = 0; i < 4; ++i) {
    std::filesystem::copy_file(dir / ("small/class0/" + std::to_string(i) + ".png"),
                               dir / ("images/class0/s" + std::to_string(i) + ".png"));
  }
  CutOptions options = test::small_cut(dir, "two");
  options.recipe.fit = Fit::whole;
  options.recipe.angles = "0";
  cut(options);
  return options.dataset;
}

std::string tar_of(const DatasetFolder& folder, const SampleList& list, std::uint64_t skip) {
  FragmentRenderer renderer(folder);
  SampleExport settings;
  settings.skip = skip;
  std::string bytes;
  export_sample(folder.catalog(), renderer, list, settings,
                [&bytes](std::string_view piece) { bytes += piece; });
  return bytes;
}

}  // namespace

TEST_CASE("a raw layout knows the length of the tar, and where any byte's fragment begins") {
  const TempDir dir;
  const bool even = GENERATE(true, false);
  const DatasetFolder folder(even ? test::small_dataset(dir) : dataset_of_two_sizes(dir));
  const MemberTexts texts(folder.catalog());
  CHECK(texts.tar_bytes_of_each().has_value() == even);
  const Sampler sampler(folder.catalog());
  SampleSpec spec;
  spec.count = 6;
  spec.balance = Balance::none;
  const SampleList list = sampler.draw(spec);
  const SampleRun run(list, 1, std::nullopt);
  CHECK(run.size() == 5);
  const RawLayout layout(texts, run);
  const std::string whole = tar_of(folder, list, 1);
  REQUIRE(layout.size() == whole.size());
  for (std::uint64_t byte = 0; byte < whole.size(); byte += 509) {
    const RawLayout::Start start = layout.start_at(byte);
    REQUIRE(tar_of(folder, list, start.position).substr(start.drop) == whole.substr(byte));
  }
}

TEST_CASE("a run ends where the sample ends") {
  const TempDir dir;
  const DatasetFolder folder(test::small_dataset(dir));
  const Sampler sampler(folder.catalog());
  SampleSpec spec;
  spec.count = 4;
  const SampleList list = sampler.draw(spec);
  CHECK(SampleRun(list, 3, 9).size() == 1);
  CHECK(SampleRun(list, 9, std::nullopt).size() == 0);
  CHECK(SampleRun(list, 1, 2).end() == 3);
  CHECK(SampleRun(list, 1, 2).id_at(2) == list.at(2));
}
