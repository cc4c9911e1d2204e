// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/mirror_copy.h"

#include <catch2/catch.hpp>

#include "libfrag/audit/verify.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/signature.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/split/splits.h"
#include "tests/libfrag/fetch/test_mirror.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;
using frag::test::TempDir;
using frag::test::TestMirror;

namespace fs = std::filesystem;

namespace {

MirrorCopy copy_from(const std::vector<std::string>& urls, const fs::path& folder,
                     const std::string& trust = "", OtherDataset other = OtherDataset::refuse) {
  MirrorsOptions options;
  options.trust = trust;
  return copy_dataset(
      *mirrors_for_copy(urls, options, folder), folder, other, [](std::uint64_t) {},
      [](std::uint64_t) {});
}

void sign_dataset(const fs::path& dataset, const fs::path& key) {
  test::write_text(dataset / kSignatureFile, sign(read_file(dataset / "dataset.json"), key));
}

}  // namespace

TEST_CASE("a copy equals the dataset, and copying again does nothing") {
  const TempDir dir;
  const TestMirror mirror(test::small_dataset(dir));
  const MirrorCopy first = copy_from({mirror.url()}, dir / "copy"),
                   second = copy_from({mirror.url()}, dir / "copy");
  CHECK(first.changed);
  CHECK(first.fetched_bytes > 0);
  CHECK_FALSE(second.changed);
  CHECK(second.fetched_bytes == 0);
  CHECK(verify(dir / "copy", PixelCheck::skip).whole());
}

TEST_CASE("a copy follows its dataset when images were added several times, or the split changed") {
  const TempDir dir;
  const fs::path dataset = dir / "dataset";
  const auto copy_equals = [&] {
    CHECK(copy_from({TestMirror(dataset).url()}, dir / "copy").changed);
    CHECK_FALSE(fs::exists(dir / "copy.part"));
    return read_file(dir / "copy/dataset.json") == read_file(dataset / "dataset.json");
  };
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(test::small_cut(dir));
  CHECK(copy_equals());
  for (const std::uint64_t seed : {7, 8}) {
    test::write_png(dir / "images/class0" / ("new" + std::to_string(seed) + ".png"),
                    test::noise_image(120, 96, 1, seed));
    cut(test::small_cut(dir));
  }
  CHECK(copy_equals());
  resplit(dataset, {.split = "50/50"});
  CHECK(copy_equals());
}

TEST_CASE("of two growing datasets on one mirror, a copy follows its own") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  const auto grow = [&dir](std::uint64_t seed) {
    test::write_png(dir / "images/class0" / ("new" + std::to_string(seed) + ".png"),
                    test::noise_image(120, 96, 1, seed));
    for (const char* name : {"gels.frag", "cells.frag"}) {
      CutOptions options = test::small_cut(dir, name);
      options.asked_keys.emplace();  // the dataset's own recipe
      cut(options);
    }
  };
  const auto mirror = [&dir] { return TestMirror({dir / "cells.frag", dir / "gels.frag"}); };
  cut(test::small_cut(dir, "gels.frag"));
  CutOptions cells = test::small_cut(dir, "cells.frag");
  cells.recipe.seed = 9;
  cut(cells);
  copy_from({TestMirror(dir / "gels.frag").url()}, dir / "copy");
  for (std::uint64_t night = 1; night <= 5; ++night) {
    INFO("night " << night);
    for (std::uint64_t step = 0; step < night % 3; ++step) grow(10 * night + step);
    grow(night);
    CHECK(copy_from({mirror().url()}, dir / "copy").changed);
    CHECK_FALSE(copy_from({mirror().url()}, dir / "copy").changed);
    CHECK(read_file(dir / "copy/dataset.json") == read_file(dir / "gels.frag/dataset.json"));
  }
}

TEST_CASE("an update keeps the old folder if it has files that are not the dataset's") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  copy_from({TestMirror(dataset).url()}, dir / "copy");
  test::write_text(dir / "copy/notes.txt", "...");
  resplit(dataset, {.split = "50/50"});
  CHECK(copy_from({TestMirror(dataset).url()}, dir / "copy").moved_to == dir / "copy.old");
  CHECK(fs::exists(dir / "copy.old/notes.txt"));
}

TEST_CASE("a folder with another dataset is refused with both ids and stays as it is") {
  const TempDir dir;
  const fs::path mine = test::small_dataset(dir, 2, 4, 1);
  const TestMirror mirror(test::small_dataset(dir, 2, 4, 2));
  const std::string before = read_file(mine / "dataset.json");
  const Error error = error_of([&] { copy_from({mirror.url()}, mine); });
  CHECK(error.code() == Errc::usage);
  CHECK_THAT(error.what(),
             Catch::Contains(sha256_hex(before)) && Catch::Contains("--force") &&
                 Catch::Contains(sha256_hex(read_file(dir / "dataset2/dataset.json"))));
  CHECK(read_file(mine / "dataset.json") == before);
  CHECK(verify(mine, PixelCheck::skip).whole());
}

TEST_CASE("a copy that was split again is refused, because the mirror lacks that split") {
  const TempDir dir;
  const TestMirror mirror(test::small_dataset(dir));
  copy_from({mirror.url()}, dir / "copy");
  const std::string id = resplit(dir / "copy", {.split = "train"});
  CHECK(error_of([&] { copy_from({mirror.url()}, dir / "copy"); }).code() == Errc::usage);
  CHECK(DatasetFolder(dir / "copy").catalog().id() == id);
}

TEST_CASE("another dataset can be moved aside, each time to a free name") {
  const TempDir dir;
  const fs::path one = test::small_dataset(dir, 2, 4, 1), two = test::small_dataset(dir, 2, 4, 2);
  const auto force = [&](const fs::path& dataset) {
    return copy_from({TestMirror(dataset).url()}, dir / "copy", "", OtherDataset::move_aside);
  };
  CHECK(force(one).moved_to.empty());
  CHECK(force(two).moved_to == dir / "copy.old");
  CHECK(force(one).moved_to == dir / "copy.old2");
  CHECK(read_file(dir / "copy/dataset.json") == read_file(one / "dataset.json"));
  CHECK(verify(dir / "copy.old", PixelCheck::skip).whole());
  CHECK(verify(dir / "copy.old2", PixelCheck::skip).whole());
}

TEST_CASE("a folder that is not a dataset, and one with an unfinished cut, are left alone") {
  const TempDir dir;
  const TestMirror mirror(test::small_dataset(dir));
  test::write_text(dir / "letters/dear.txt", "...");
  test::write_text(dir / "mine.part/journal.jsonl", "...");
  for (const OtherDataset other : {OtherDataset::refuse, OtherDataset::move_aside}) {
    for (const char* folder : {"letters", "mine"}) {
      CHECK(error_of([&] { copy_from({mirror.url()}, dir / folder, "", other); }).code() ==
            Errc::usage);
    }
  }
  CHECK(fs::exists(dir / "letters/dear.txt"));
  CHECK(fs::exists(dir / "mine.part/journal.jsonl"));
}

TEST_CASE("a dry run fails as the copy does, and leaves nothing behind") {
  const TempDir dir;
  const TestMirror mirror(test::small_dataset(dir));
  const Mirrors mirrors({mirror.url()}, {});
  test::write_text(dir / "file", "");
  test::write_text(dir / "taken.part", "");
  test::write_text(dir / "cut.part/journal.jsonl", "...");
  for (const char* name : {"file", "file/copy", "file/deep/copy", "taken", "cut"}) {
    INFO(name);
    CHECK(error_of([&] { plan_copy(mirrors, dir / name, OtherDataset::refuse); }).code() ==
          error_of([&] { copy_from({mirror.url()}, dir / name); }).code());
  }
  CHECK(plan_copy(mirrors, dir / "new/deep/copy", OtherDataset::refuse).changed);
  CHECK_FALSE(fs::exists(dir / "new"));
}

TEST_CASE("an update keeps the description of the replaced version, and says where") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const std::string id = DatasetFolder(dataset).catalog().id();
  copy_from({TestMirror(dataset).url()}, dir / "copy");
  test::write_text(dir / "copy/croissant.json", "described");
  resplit(dataset, {.split = "50/50"});
  const MirrorCopy copy = copy_from({TestMirror(dataset).url()}, dir / "copy");
  CHECK(read_file(dir / "copy.splits" / id / "croissant.json") == "described");
  REQUIRE(copy.notes.size() == 1);
  CHECK_THAT(copy.notes[0], Catch::Contains("croissant.json") && Catch::Contains("copy.splits"));
}

TEST_CASE("a damaged dataset is not updated; the error says how to replace it") {
  const TempDir dir;
  const TestMirror old(test::small_dataset(dir, 2, 4, 1)), grown(test::small_dataset(dir, 2, 4, 2));
  copy_from({old.url()}, dir / "copy");
  test::write_text(dir / "copy/sources.jsonl", "{}\n");
  const Error error = error_of([&] { copy_from({grown.url()}, dir / "copy"); });
  CHECK(error.code() == Errc::bad_input);
  CHECK_THAT(error.what(), Catch::Contains("--force"));
}

TEST_CASE("correct files of an interrupted copy are kept, damaged ones fetched again") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const TestMirror mirror(dataset);
  const std::string shard = read_file(dataset / "store/00000.tar");
  const fs::path left = dir / "copy.part/store/00000.tar";
  test::write_text(left, shard);
  CHECK(copy_from({mirror.url()}, dir / "copy").fetched_bytes == 0);
  fs::remove_all(dir / "copy");
  for (const std::string& wrong :
       {std::string(shard.size(), 'x'), shard.substr(0, shard.size() / 2)}) {
    test::write_text(left, wrong);
    test::write_text(dir / "copy.part" / kSignatureFile, "of something else");
    CHECK(copy_from({mirror.url()}, dir / "copy").fetched_bytes == shard.size());
    CHECK(read_file(dir / "copy/store/00000.tar") == shard);
    CHECK_FALSE(fs::exists(dir / "copy" / kSignatureFile));
    fs::remove_all(dir / "copy");
  }
}

TEST_CASE("a copy takes a later signature, and replaces its own only by a trusted one") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  make_key_pair(dir / "one.key");
  make_key_pair(dir / "two.key");
  copy_from({TestMirror(dataset).url()}, dir / "copy");
  CHECK_FALSE(fs::exists(dir / "copy" / kSignatureFile));
  const auto copied = [&] { return read_file(dir / "copy" / kSignatureFile); };
  sign_dataset(dataset, dir / "one.key");
  const std::string first = read_file(dataset / kSignatureFile);
  copy_from({TestMirror(dataset).url()}, dir / "copy");
  CHECK(copied() == first);
  sign_dataset(dataset, dir / "two.key");
  copy_from({TestMirror(dataset).url()}, dir / "copy");
  CHECK(copied() == first);
  copy_from({TestMirror(dataset).url()}, dir / "copy", dir / "two.key.pub");
  CHECK(copied() == read_file(dataset / kSignatureFile));
}

TEST_CASE("a mirror with an untrusted signature is named, and a trusted one is used") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  fs::copy(dataset, dir / "forged", fs::copy_options::recursive);
  make_key_pair(dir / "owner.key");
  make_key_pair(dir / "other.key");
  sign_dataset(dataset, dir / "owner.key");
  sign_dataset(dir / "forged", dir / "other.key");
  const TestMirror forged(dir / "forged"), right(dataset);
  const MirrorCopy copy =
      copy_from({forged.url(), right.url()}, dir / "copy", dir / "owner.key.pub");
  CHECK(read_file(dir / "copy" / kSignatureFile) == read_file(dataset / kSignatureFile));
  REQUIRE(copy.notes.size() == 1);
  CHECK(copy.notes[0].find(forged.url()) != std::string::npos);
  CHECK(error_of([&] { copy_from({forged.url()}, dir / "x", dir / "owner.key.pub"); }).code() ==
        Errc::refused);
}
