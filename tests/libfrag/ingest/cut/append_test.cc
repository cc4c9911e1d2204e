// SPDX-License-Identifier: Apache-2.0
//
// Adding images to a dataset: existing content stays unchanged, byte for byte.
#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/image/pixel_digest.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/split/splits.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of, frag::test::small_cut, frag::test::TempDir;

namespace {

void add_pictures(const TempDir& dir, const std::string& class_name, int from, int count) {
  for (int i = from; i < from + count; ++i) {
    test::write_png(
        dir / ("images/" + class_name + "/" + std::to_string(i) + ".png"),
        test::noise_image(120, 96, 1, static_cast<std::uint64_t>(i) * 31 + class_name.size()));
  }
}

std::string rows_of(const TempDir& dir) {
  return read_file(dir / "dataset" / kSourcesFile);
}

std::vector<Source> sources_of(const std::filesystem::path& dataset) {
  const DatasetFolder folder(dataset);
  return {folder.catalog().sources().begin(), folder.catalog().sources().end()};
}

}  // namespace

TEST_CASE("adding images keeps the rows, shards, classes and splits of existing ones") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  const CutResult before = cut(small_cut(dir));
  const std::string rows = rows_of(dir), shard = read_file(dir / "dataset" / shard_file(0));
  add_pictures(dir, "class0", 40, 3);
  add_pictures(dir, "aaa", 50, 4);  // sorts before the old classes
  const CutResult after = cut(small_cut(dir));
  CHECK(after.added == 7);
  CHECK(after.known == 8);
  CHECK(after.sources == 15);
  CHECK(after.parent == before.id);
  CHECK(rows_of(dir).substr(0, rows.size()) == rows);
  CHECK(read_file(dir / "dataset" / shard_file(0)) == shard);
  const DatasetFolder folder(dir / "dataset");
  CHECK(folder.catalog().id() == after.id);
  CHECK(folder.catalog().classes() == std::vector<std::string>{"class0", "class1", "aaa"});
  CHECK(folder.catalog().shards().size() == 2);
  for (std::uint32_t i = 0; i < 15; ++i) folder.decode_source(i);
}

TEST_CASE("fragments keep their pixels and class when images are added") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(small_cut(dir));
  std::map<FragmentId, std::pair<std::string, std::string>> before;
  {
    const DatasetFolder folder(dir / "dataset");
    FragmentRenderer renderer(folder);
    for (FragmentId id = 0; id < folder.catalog().fragments(); id += 17)
      before[id] = {folder.catalog().class_name(id), pixel_digest(renderer.render(id))};
  }
  add_pictures(dir, "aaa", 0, 3);
  cut(small_cut(dir));
  const DatasetFolder folder(dir / "dataset");
  FragmentRenderer renderer(folder);
  for (const auto& [id, expected] : before) {
    REQUIRE(folder.catalog().class_name(id) == expected.first);
    REQUIRE(pixel_digest(renderer.render(id)) == expected.second);
  }
}

TEST_CASE("a dataset keeps its decoder when images are added and when it is split again") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(small_cut(dir));
  Tables tables = DatasetFolder(dir / "dataset").read_tables();
  CHECK(tables.decoder == kNewestDecoder);
  tables.decoder = Decoder::v1;
  replace_metadata(dir / "dataset", tables);
  // Decoder 1 reads only one black pixel in each row.
  std::string pbm = "P1 120 96\n";
  for (int y = 0; y < 96; ++y) pbm += std::string(120, '1') + "\n";
  test::write_text(dir / "images/class0/black.pbm", pbm);
  CHECK(cut(small_cut(dir)).added == 1);
  ResplitOptions options;
  options.seed = 5;
  resplit(dir / "dataset", options);
  const DatasetFolder folder(dir / "dataset");
  CHECK(folder.catalog().decoder() == Decoder::v1);
  const Image image = folder.decode_source(8);
  CHECK(image.row(0)[95] == 0);
  CHECK(image.row(0)[96] == 255);
}

TEST_CASE("a dataset keeps its splitter when images are added; a new split uses the newest") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(small_cut(dir));
  Tables tables = DatasetFolder(dir / "dataset").read_tables();
  CHECK(tables.splitter == Splitter::v2);
  tables.splitter = Splitter::v1;
  replace_metadata(dir / "dataset", tables);
  add_pictures(dir, "class0", 40, 1);
  CHECK(cut(small_cut(dir)).added == 1);
  CHECK(DatasetFolder(dir / "dataset").read_tables().splitter == Splitter::v1);
  ResplitOptions options;
  options.split = "50/50";
  resplit(dir / "dataset", options);
  CHECK(DatasetFolder(dir / "dataset").read_tables().splitter == Splitter::v2);
}

TEST_CASE("an added image joins its group if the dataset spells it in another Unicode form") {
  const TempDir dir;
  const std::string composed = "J\u00e4ger", decomposed = "Ja\u0308ger";
  CutOptions options = small_cut(dir);
  options.recipe.group = "([^/-]+)[^/]*$";  // up to the first "-"
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  test::write_png(dir / ("images/class0/" + decomposed + "-1.png"),
                  test::noise_image(120, 96, 1, 7001));
  cut(options);
  // As earlier versions wrote it.
  Tables tables = DatasetFolder(dir / "dataset").read_tables();
  for (std::size_t i = 0; i < tables.sources.size(); ++i) {
    if (tables.sources.group(i) == composed) tables.sources.set_group(i, decomposed);
  }
  replace_metadata(dir / "dataset", tables);
  test::write_png(dir / ("images/class0/" + composed + "-2.png"),
                  test::noise_image(120, 96, 1, 7002));
  CHECK(cut(options).added == 1);
  tables = DatasetFolder(dir / "dataset").read_tables();
  const Source added = tables.sources[tables.sources.size() - 1];
  CHECK(added.name == "class0/" + composed + "-2.png");
  CHECK(added.group == decomposed);
}

TEST_CASE("adding the same images again changes nothing") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  const CutResult before = cut(small_cut(dir));
  const CutResult after = cut(small_cut(dir));
  CHECK(after.id == before.id);
  CHECK(after.added == 0);
  CHECK(after.known == 8);
  CHECK(after.fragments == before.fragments);
}

TEST_CASE("adding only unusable images leaves the dataset unchanged") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  const CutResult before = cut(small_cut(dir));
  test::write_text(dir / "images" / "class0" / "text.png", "not an image");
  const CutResult after = cut(small_cut(dir));
  CHECK(after.id == before.id);
  CHECK(after.skipped.size() == 1);
}

TEST_CASE("images added without a recipe use the dataset's own") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(small_cut(dir));
  add_pictures(dir, "class1", 40, 2);
  CutOptions options = small_cut(dir);
  options.recipe = Recipe();
  options.asked_keys.emplace();
  CHECK(cut(options).added == 2);
  CHECK(DatasetFolder(options.dataset).catalog().recipe() == test::small_recipe());
}

TEST_CASE("a different recipe is refused with the key that differs, and changes nothing") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  const CutResult before = cut(small_cut(dir));
  CutOptions options = small_cut(dir);
  options.recipe.contrast = Contrast::stretch;
  const Error error = error_of([&] { cut(options); });
  CHECK(error.code() == Errc::usage);
  CHECK(std::string(error.what()).find("contrast \"none\", not \"stretch\"") != std::string::npos);
  CHECK(DatasetFolder(options.dataset).catalog().id() == before.id);
}

TEST_CASE("only the given keys are compared, and a different split suggests frag split") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(small_cut(dir));
  CutOptions options = small_cut(dir);
  options.recipe = Recipe();
  options.recipe.split = "60/40";
  options.asked_keys = {"split"};
  const std::string refused = error_of([&] { cut(options); }).what();
  CHECK(refused.find("with split") != std::string::npos);
  CHECK(refused.find("frag split") != std::string::npos);
  options.asked_keys = {"overlap"};
  options.recipe.overlap.share = 0.25;
  CHECK(std::string(error_of([&] { cut(options); }).what()).find("with overlap") !=
        std::string::npos);
  options.recipe.tile = test::small_recipe().tile;
  options.asked_keys = {"tile"};
  CHECK(cut(options).added == 0);
}

TEST_CASE("an image that was removed since the cut is reported, and a replaced one is refused") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  CHECK(cut(small_cut(dir)).notes.empty());
  CHECK(cut(small_cut(dir)).notes.empty());
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(dir / "images" / "class0"))
    files.push_back(entry.path());
  std::sort(files.begin(), files.end());
  std::filesystem::remove(files[0]);
  const CutResult result = cut(small_cut(dir));
  CHECK(result.added == 0);
  REQUIRE(result.notes.size() == 1);
  CHECK(result.notes[0].contains("1 image, class0/" + files[0].filename().string()));
  test::write_png(files[1], test::noise_image(120, 96, 1, 99));
  CHECK_THROWS_WITH(cut(small_cut(dir)),
                    Catch::Contains("changed since the dataset was cut: 1 image, class0/" +
                                    files[1].filename().string()));
  CHECK(DatasetFolder(dir / "dataset").catalog().id() == result.id);
}

TEST_CASE("a corrected class of a known image is taken, and a corrected box is refused") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 6, 120, 96);
  std::vector<std::string> names;
  for (const std::string name : {"class0", "class1"}) {
    for (const auto& entry : std::filesystem::directory_iterator(dir / "images" / name))
      names.push_back(name + "/" + entry.path().filename().string());
  }
  std::sort(names.begin(), names.end());
  const auto write_table = [&](const std::string& box, const std::string& first_class) {
    std::string csv = "path,class,x,y,w,h\n" + names[0] + "," + first_class + "," + box + "\n";
    for (std::size_t i = 1; i < names.size(); ++i)
      csv += names[i] + "," + names[i].substr(0, 6) + ",,,,\n";
    test::write_text(dir / "images" / "labels.csv", csv);
  };
  CutOptions options = small_cut(dir);
  options.recipe.labels.from = LabelsFrom::csv;
  options.recipe.labels.file = "labels.csv";
  write_table("0,0,80,80", "class0");
  cut(options);
  CHECK(cut(options).notes.empty());
  write_table("8,0,80,80", "class0");
  CHECK_THROWS_WITH(cut(options),
                    Catch::Contains(names[0] + "#0,0,80,80, but that file has other"));
  write_table("0,0,80,80", "class1");
  CHECK_THAT(join(cut(options).notes, "\n"),
             Catch::Contains("corrected labels of 1 image, " + names[0]));
  CHECK(DatasetFolder(options.dataset).catalog().sources().class_number(0) == 1);
}

TEST_CASE("a split that names alone rule out is refused before anything is decoded") {
  const TempDir dir;
  for (const char* name : {"a/0.png", "b/0.png"})
    test::write_text(dir / "images" / name, "no image");
  CutOptions folds = small_cut(dir);
  folds.recipe.split = "3 folds";
  CHECK_THROWS_WITH(cut(folds), Catch::Contains("2 specimens for 3 splits"));
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  CHECK(cut(small_cut(dir)).skipped.size() == 2);
}

TEST_CASE("images added to an existing group get the split of that group") {
  const TempDir dir;
  CutOptions options = small_cut(dir);
  options.recipe.group = R"((patient\d+))";
  for (int i = 0; i < 6; ++i) add_pictures(dir, "class0/patient" + std::to_string(i), i, 1);
  cut(options);
  std::map<std::string, std::string> splits;
  for (const Source& source : sources_of(options.dataset)) splits[source.group] = source.split;
  REQUIRE(splits.size() == 6);
  for (int i = 0; i < 8; ++i)
    add_pictures(dir, "class0/patient" + std::to_string(i), 100 + 2 * i, 2);
  cut(options);
  std::map<std::string, std::set<std::string>> after;
  for (const Source& source : sources_of(options.dataset)) after[source.group].insert(source.split);
  CHECK(after.size() == 8);
  for (const auto& [group, names] : after) {
    CHECK(names.size() == 1);
    if (splits.count(group) != 0) CHECK(*names.begin() == splits[group]);
  }
}

TEST_CASE("a dataset with a new split grows by that split") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 6, 120, 96);
  CutOptions options = small_cut(dir);
  cut(options);
  ResplitOptions folds;
  folds.folds = 3;
  resplit(options.dataset, folds);
  std::map<std::string, std::string> before;
  for (const Source& source : sources_of(options.dataset)) before[source.name] = source.split;
  add_pictures(dir, "class0", 40, 3);
  options.asked_keys.emplace();
  cut(options);
  const DatasetFolder folder(options.dataset);
  CHECK(folder.catalog().splits() == std::vector<std::string>{"fold0", "fold1", "fold2"});
  for (const Source& source : folder.catalog().sources()) {
    if (before.count(source.name) != 0) CHECK(source.split == before[source.name]);
  }
}

TEST_CASE("an interrupted addition gives the same bytes as an uninterrupted one") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(small_cut(dir));
  std::filesystem::copy(dir / "dataset", dir / "other", std::filesystem::copy_options::recursive);
  add_pictures(dir, "class0", 40, 4);
  cut(small_cut(dir));
  CutOptions options = small_cut(dir);
  options.dataset = dir / "other";
  // A folder in place of a shard simulates a disk that fails late, after all images are examined.
  std::filesystem::create_directories(dir / "other" / shard_file(1) / "in the way");
  CHECK(error_of([&] { cut(options); }).code() == Errc::io);
  std::filesystem::remove_all(dir / "other" / shard_file(1));
  REQUIRE(std::filesystem::exists(dir / "other.part" / "journal.jsonl"));
  CHECK(cut(options).resumed == 4);
  for (const std::string& name : {std::string(kDatasetFile), std::string(kSourcesFile),
                                  std::string(kSumsFile), shard_file(1)}) {
    INFO(name);
    CHECK(read_file(dir / "other" / name) == read_file(dir / "dataset" / name));
  }
}

TEST_CASE("replacing a dataset removes the old one only when the new one is complete") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  const CutResult before = cut(small_cut(dir));
  CutOptions options = small_cut(dir);
  options.on_existing = OnExisting::replace;
  options.recipe.tile = 48;
  options.recipe.split = "20 folds";  // more than the number of groups
  CHECK(error_of([&] { cut(options); }).code() == Errc::bad_input);
  CHECK(DatasetFolder(options.dataset).catalog().id() == before.id);
  options.recipe.split = "50/50";
  const CutResult after = cut(options);
  CHECK(after.parent.empty());
  CHECK(DatasetFolder(options.dataset).catalog().recipe().tile == 48);
  CHECK_FALSE(std::filesystem::exists(dir / "dataset.part"));
}

TEST_CASE("a cut replaces only a dataset of its images, in a folder without other files") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  CutOptions options = small_cut(dir);
  cut(options);
  options.on_existing = OnExisting::replace;
  const auto refuses = [&] { return error_of([&] { cut(options); }).code() == Errc::usage; };
  const std::string before = read_file(options.dataset / kDatasetFile);
  SECTION("a file of the user") {
    test::write_text(options.dataset / "labels/notes.txt", "mine");
    CHECK(refuses());
    CHECK(read_file(options.dataset / "labels/notes.txt") == "mine");
  }
  SECTION("other images") {
    test::write_png(dir / "images2/class0/other.png", test::noise_image(120, 96, 1, 9));
    options.images = dir / "images2";
    options.recipe.split = "train";
    CHECK(refuses());
  }
  SECTION("an anonymous dataset without its key") {
    options.anonymous = true;
    cut(options);
    cut(options);
    std::filesystem::remove(key_file_of(options.dataset));
    CHECK(refuses());
    return;
  }
  CHECK(read_file(options.dataset / kDatasetFile) == before);
}

TEST_CASE("the report has one line per image file, with its fate") {
  const TempDir dir;
  test::write_image_set(dir / "images", 1, 4, 120, 96);
  cut(small_cut(dir));
  add_pictures(dir, "class0", 40, 1);
  test::write_text(dir / "images" / "class0" / "a, \"b\".png", "not an image");
  test::write_png(dir / "images" / "astray.png", test::noise_image(120, 96, 1, 1));
  cut(small_cut(dir));
  const auto lines = split_text(read_file(report_file_of(dir / "dataset")), '\n');
  REQUIRE(lines.size() == 9);
  CHECK(lines[0] == "file,fate,sources,fragments,kept,reason");
  CHECK(lines[1] == "astray.png,not a source,,,,it is not in a class folder");
  CHECK(lines[2] == "class0/0.png,already in the dataset,,,,");
  CHECK(lines[6].find("class0/40.png,used,1,") == 0);
  CHECK(lines[7].find("\"class0/a, \"\"b\"\".png\",left out,0,0,0,") == 0);
}
