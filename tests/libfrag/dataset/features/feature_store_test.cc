// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/features/feature_store.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <array>
#include <catch2/catch.hpp>
#include <filesystem>

#include "libfrag/base/file.h"
#include "libfrag/dataset/features/feature_cache.h"
#include "libfrag/fetch/access.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

std::vector<float> row_of(FragmentId id) {
  return {static_cast<float>(id), 0.5F};
}

// Its sources have more fragments than a block.
struct KeptInFolder {
  test::TempDir dir;
  EncoderFolder folder = EncoderFolder::create(dir / "features", {{"weights", "a"}}, 2, "one");
  std::unique_ptr<Access> access;

  KeptInFolder() {
    test::write_image_set(dir / "images", 2, 1, 160, 160);
    access = cut_with("dataset", 4);
  }

  std::unique_ptr<Access> cut_with(const std::string& name, std::int64_t stride) const {
    CutOptions options = test::small_cut(dir, name);
    options.recipe.tile = 16;
    options.recipe.stride = stride;
    options.recipe.angles = "0";
    options.recipe.split = "train";
    cut(options);
    return open_access({(dir / name).string()});
  }

  FeatureStore store() const { return FeatureStore(folder); }
  FeatureKey at(FragmentId id) const { return FragmentPlaces(access->catalog())(id); }

  void keep(const std::vector<FragmentId>& ids) const {
    FeatureStore writer = store();
    for (const FragmentId id : ids) writer.add(at(id), row_of(id));
    writer.flush();
  }
};

}  // namespace

TEST_CASE_METHOD(KeptInFolder, "features come back by id, across blocks and sources") {
  const FragmentId second = access->catalog().sources().first_fragment(1);
  REQUIRE(second > FeatureStore::kBlock + 1);
  keep({0, FeatureStore::kBlock - 1, FeatureStore::kBlock, second - 1, second});
  const std::vector<FragmentId> wanted{second, FeatureStore::kBlock, 0, second};
  std::vector<float> expected;
  for (const FragmentId id : wanted) std::ranges::copy(row_of(id), std::back_inserter(expected));
  CHECK(store().read(access->catalog(), wanted) == expected);
  CHECK(store().find(at(1)).empty());
  CHECK(test::error_of([&] {
          store().read(access->catalog(), std::vector<FragmentId>{0, 1});
        }).code() == Errc::not_found);
  CHECK(test::error_of([&] { at(2 * second); }).code() == Errc::not_found);
}

TEST_CASE_METHOD(KeptInFolder, "two writers of one block keep each other's features") {
  FeatureStore first = store();
  first.add(at(1), row_of(1));
  keep({2});
  first.flush();
  CHECK(store().read(access->catalog(), std::vector<FragmentId>{1, 2}) ==
        std::vector<float>{1, 0.5F, 2, 0.5F});
}

TEST_CASE_METHOD(KeptInFolder, "another tiling or encoder does not find the features") {
  keep({0});
  CHECK_FALSE(store().find(FragmentPlaces(cut_with("same", 4)->catalog())(0)).empty());
  CHECK(store().find(FragmentPlaces(cut_with("other", 5)->catalog())(0)).empty());
  const auto other = EncoderFolder::create(dir / "features", {{"weights", "b"}}, 2, "one");
  CHECK(FeatureStore(other).find(at(0)).empty());
}

TEST_CASE_METHOD(KeptInFolder, "features of a twin are copied when they are asked for") {
  keep({0, 1});
  CHECK_FALSE(EncoderFolder::find(dir / "features", {{"layers", "a"}}, 2));
  const auto other = EncoderFolder::create(dir / "features", {{"layers", "a"}}, 2, "one");
  FeatureStore copying(other, FeatureDamage::noted,
                       EncoderFolder::find(dir / "features", {{"weights", "a"}}, 2));
  CHECK(copying.find(at(1)).size() == 2);
  copying.flush();
  CHECK(FeatureStore(other).read(access->catalog(), std::vector<FragmentId>{1}) == row_of(1));
  CHECK(FeatureStore(other).find(at(0)).empty());
}

TEST_CASE_METHOD(KeptInFolder,
                 "trimming removes what was not used for longest, and only features") {
  const FragmentId second = access->catalog().sources().first_fragment(1);
  keep({0, FeatureStore::kBlock, second});
  write_file_atomic(dir / "features/mine.safetensors", "of a user");
  for (const auto& entry : std::filesystem::recursive_directory_iterator(dir / "features")) {
    const std::array<timespec, 2> long_ago{{{1000, 0}, {1000, 0}}};
    ::utimensat(AT_FDCWD, entry.path().c_str(), long_ago.data(), 0);
  }
  const std::uint64_t bytes = cached_encoders(dir / "features").at(0).bytes;
  const auto later = std::chrono::system_clock::time_point::max();
  CHECK(trim_features(dir / "features", bytes, later) == 0);
  CHECK_FALSE(store().find(at(second)).empty());
  CHECK(trim_features(dir / "features", bytes - 1, later) == bytes / 3);
  CHECK(trim_features(dir / "features", 0, std::chrono::system_clock::from_time_t(2000)) ==
        bytes / 3);
  CHECK_FALSE(store().find(at(second)).empty());
  CHECK(trim_features(dir / "features", 0, later) == bytes / 3);
  CHECK(std::filesystem::exists(dir / "features/mine.safetensors"));
}

TEST_CASE_METHOD(KeptInFolder, "an unknown encoder is refused with a list of the known ones") {
  CHECK(EncoderFolder::open(dir / "features", folder.digest()).width() == 2);
  CHECK_THAT(test::error_of([&] { EncoderFolder::open(dir / "features", "one"); }).what(),
             Catch::Contains(folder.digest() + " (one)"));
}

TEST_CASE("a block with any changed or missing byte gives no other features") {
  const FeatureBlock block{{3, {1, 2}}, {7, {3, 4}}};
  const std::string file = write_feature_block(block, 2, "key");
  CHECK(parse_feature_block(file, 2, "key") == block);
  CHECK_FALSE(parse_feature_block(file, 2, "other key"));
  CHECK_FALSE(parse_feature_block(file, 1, "key"));
  for (std::size_t i = 0; i < file.size(); ++i) {
    CHECK_FALSE(parse_feature_block(file.substr(0, i), 2, "key"));
    std::string changed = file;
    changed[i] = static_cast<char>(changed[i] ^ 1);
    CHECK(parse_feature_block(changed, 2, "key").value_or(block) == block);
  }
}
