// SPDX-License-Identifier: Apache-2.0
#include "libfrag/audit/verify.h"

#include <catch2/catch.hpp>
#include <fstream>

#include "libfrag/base/file.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/export/pack.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;
using frag::test::TempDir;

namespace fs = std::filesystem;

namespace {

void flip(const fs::path& path, std::uint64_t at) {
  std::string bytes = read_file(path);
  bytes.at(at) ^= 1;
  test::write_text(path, bytes);
}

// True if a line of the report names the file.
bool names(const VerifyReport& report, const std::string& file) {
  for (const Damage& damage : report.damage) {
    if (damage.file == file) return true;
  }
  return false;
}

struct Pack {
  TempDir dir;
  fs::path folder = dir / "p";

  explicit Pack(PackLayout layout, SampleFormat format = SampleFormat::png) {
    PackOptions options;
    options.dataset = test::small_dataset(dir);
    options.folder = folder;
    options.layout = layout;
    options.format = format;
    options.shard_fragments = 200;
    // An image folder syncs the whole file system once per split.
    if (layout == PackLayout::imagefolder) options.split = "val";
    pack(options);
  }
};

}  // namespace

TEST_CASE("a freshly cut dataset verifies, including its pixels") {
  const TempDir dir;
  const VerifyReport report = verify(test::small_dataset(dir), PixelCheck::decode);
  CHECK(report.whole());
  CHECK(report.kind == "dataset");
  CHECK(report.files == 3);
  CHECK(report.members == 12);
}

TEST_CASE("a changed byte in any file of a dataset is reported with the file") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const std::string file =
      GENERATE(as<std::string>{}, "dataset.json", "sources.jsonl", "SHA256SUMS", "store/00000.tar");
  flip(dataset / file, read_file(dataset / file).size() / 2);
  const VerifyReport report = verify(dataset);
  CHECK_FALSE(report.whole());
  CHECK(names(report, file));
}

TEST_CASE("a changed byte in a stored file is attributed to its source and byte range") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const Source source = DatasetFolder(dataset).catalog().sources()[7];
  flip(dataset / "store/00000.tar", source.file.offset + 100);
  const VerifyReport report = verify(dataset);
  REQUIRE(report.damage.size() == 2);  // the tar as a whole, and the source
  CHECK(report.damage[1].member == source.name);
  CHECK(report.damage[1].first == source.file.offset);
  CHECK(report.damage[1].end == source.file.offset + source.file.bytes);
}

TEST_CASE("a truncated store lists the sources that it lost") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const Source source = DatasetFolder(dataset).catalog().sources()[10];
  fs::resize_file(dataset / "store/00000.tar", source.file.offset + 1);
  const VerifyReport report = verify(dataset, PixelCheck::decode);
  REQUIRE(report.damage.size() == 3);  // the tar and the last two sources
  CHECK(report.damage[1].member == source.name);
  CHECK_FALSE(report.notes.empty());  // no pixels were compared
}

TEST_CASE("a missing file of a dataset is reported") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const std::string file =
      GENERATE(as<std::string>{}, "dataset.json", "sources.jsonl", "SHA256SUMS", "store/00000.tar");
  fs::remove(dataset / file);
  CHECK(names(verify(dataset), file));
}

TEST_CASE("a file with many sources is not read again for each of them") {
  constexpr std::uint32_t kRecords = 2000;
  const TempDir dir;
  const auto big_endian = [](std::initializer_list<std::uint32_t> numbers) {
    std::string bytes;
    for (const std::uint32_t number : numbers) {
      for (const int shift : {24, 16, 8, 0}) bytes += static_cast<char>(number >> shift);
    }
    return bytes;
  };
  for (const int set : {1, 2}) {
    const std::string name = "images/set" + std::to_string(set);
    test::write_text(dir / (name + "-images-idx3-ubyte"),
                     big_endian({0x803, kRecords, 32, 32}) +
                         test::noise_image(32, std::int64_t{32} * kRecords, 1, set).packed());
    test::write_text(dir / (name + "-labels-idx1-ubyte"),
                     big_endian({0x801, kRecords}) + std::string(kRecords, '\1'));
  }
  CutOptions options = test::small_cut(dir);
  options.recipe = parse_recipe("tile = 32\nangles = '0'\nsplit = 'train'\nlabels = 'set'", "");
  cut(options);
  const auto bytes_read = [] {
    std::string key;
    std::uint64_t count = 0;
    REQUIRE(std::ifstream("/proc/self/io") >> key >> count);
    return count;
  };
  const fs::path shard = options.dataset / "store/00000.tar";
  const std::uint64_t before = bytes_read();
  const VerifyReport report = verify(options.dataset, PixelCheck::decode);
  CHECK(bytes_read() - before < 10 * fs::file_size(shard));
  CHECK(report.whole());
  CHECK(report.members == 2 * kRecords);
  flip(shard, fs::file_size(shard) / 4);
  CHECK(verify(options.dataset).damage.size() == 1 + kRecords);
}

TEST_CASE("a freshly written export verifies in every layout") {
  const auto layout =
      GENERATE(PackLayout::webdataset, PackLayout::imagefolder, PackLayout::coordinates);
  const Pack pack(layout);
  const VerifyReport report = verify(pack.folder, PixelCheck::decode);
  CHECK(report.whole());
  CHECK(report.kind == "pack");
  CHECK(report.notes.empty());
}

TEST_CASE("a changed byte in any file of an export is reported with the file") {
  const auto layout =
      GENERATE(PackLayout::webdataset, PackLayout::imagefolder, PackLayout::coordinates);
  const Pack pack(layout);
  std::vector<std::string> files;
  for (const auto& entry : fs::recursive_directory_iterator(pack.folder)) {
    const std::string name = fs::relative(entry.path(), pack.folder).string();
    // One image per class is enough.
    if (entry.is_regular_file() && (entry.path().extension() != ".png" || files.size() < 8))
      files.push_back(name);
  }
  REQUIRE(files.size() >= 3);
  for (const std::string& file : files) {
    const std::uint64_t at = read_file(pack.folder / file).size() / 2;
    flip(pack.folder / file, at);
    const VerifyReport report = verify(pack.folder);
    INFO(file);
    CHECK_FALSE(report.whole());
    if (file != "pack.json" && file != "SHA256SUMS") CHECK(names(report, file));
    flip(pack.folder / file, at);
  }
  CHECK(verify(pack.folder).whole());
}

TEST_CASE("a damaged shard reports the damaged member, alone or in its export") {
  const Pack pack(PackLayout::webdataset);
  flip(pack.folder / "val-000000.tar", 512 + 40);
  const VerifyReport alone = verify(pack.folder / "val-000000.tar");
  REQUIRE(alone.damage.size() == 1);
  CHECK(alone.damage[0].first == 512);
  CHECK_THAT(alone.damage[0].member, Catch::Contains(".png"));
  CHECK(verify(pack.folder).damage == alone.damage);
  CHECK(verify(pack.folder / "train-000000.tar").whole());
}

TEST_CASE("a shard outside its folder is checked by its own digests, with a note") {
  const auto format = GENERATE(SampleFormat::raw, SampleFormat::png);
  const Pack pack(PackLayout::webdataset, format);
  fs::create_directory(pack.dir / "away");
  const fs::path shard = pack.dir / "away" / "val-000000.tar";
  fs::rename(pack.folder / "val-000000.tar", shard);
  VerifyReport report = verify(shard);
  CHECK(report.whole());
  CHECK_THAT(report.notes.at(0), Catch::Contains("KEY.json"));
  flip(shard, 512 + 200);
  CHECK(verify(shard).damage.size() == 1);
}

TEST_CASE("an unfinished export fails verification and says how to resume") {
  const Pack pack(PackLayout::webdataset);
  PackManifest manifest = decode_pack_manifest(read_file(pack.folder / "pack.json"), "pack.json");
  manifest.complete = false;
  test::write_text(pack.folder / "pack.json", encode(manifest));
  const VerifyReport report = verify(pack.folder);
  REQUIRE(report.damage.size() == 1);
  CHECK_THAT(report.damage[0].problem, Catch::Contains("unfinished"));
}

TEST_CASE("a folder that is neither dataset nor export is an error") {
  const TempDir dir;
  CHECK(error_of([&] { verify(dir.path()); }).code() == Errc::not_found);
  CHECK(error_of([&] { verify(dir / "nothing"); }).code() == Errc::not_found);
}

TEST_CASE("a text file named as a shard is reported as damaged") {
  const TempDir dir;
  test::write_text(dir / "notes.tar", std::string(3000, 'x'));
  CHECK_FALSE(verify(dir / "notes.tar").whole());
}

TEST_CASE(
    "images of a dataset in place are checked at their path: changed and missing ones are "
    "reported") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 3, 100, 100);
  CutOptions options = test::small_cut(dir);
  options.recipe.split = "50/50";
  options.storage = Storage::in_place;
  cut(options);
  CHECK(verify(options.dataset).damage.empty());
  flip(dir / "images" / "class0" / "1.png", 60);
  fs::remove(dir / "images" / "class1" / "2.png");
  const VerifyReport report = verify(options.dataset);
  REQUIRE(report.damage.size() == 2);
  CHECK(report.damage[0].member == "class0/1.png");
  CHECK(report.damage[1].problem.find("missing") != std::string::npos);
}

TEST_CASE("an export of 16-bit images verifies in every format that supports them") {
  const TempDir dir;
  for (const char* name : {"1.png", "2.png"})
    test::write_png(dir / "images" / "class" / name, test::noise_image(80, 70, 1, name[0], 16));
  CutOptions options = test::small_cut(dir);
  options.recipe.split = "50/50";
  options.recipe.bits = 16;
  cut(options);
  for (const SampleFormat format : {SampleFormat::raw, SampleFormat::png}) {
    PackOptions packing;
    packing.dataset = options.dataset;
    packing.folder = dir / name_of(format);
    packing.format = format;
    pack(packing);
    INFO(name_of(format));
    CHECK(verify(packing.folder / "train-000000.tar", PixelCheck::decode).damage.empty());
    fs::remove(packing.folder / "train-000000.index.jsonl");
    fs::remove(packing.folder / "pack.json");
    CHECK(verify(packing.folder / "train-000000.tar", PixelCheck::decode).damage.empty());
  }
}
