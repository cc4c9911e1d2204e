// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/preparing.h"

#include <catch2/catch.hpp>
#include <map>

#include "frag/check.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/image/formats/read.h"
#include "tests/libfrag/fetch/test_mirror.h"
#include "tests/support/support.h"
#include "trainer/auto/plan/choices.h"

using namespace frag;
using namespace frag::trainer;
using Catch::Contains;
using frag::test::TempDir;
namespace fs = std::filesystem;

namespace {

std::string refusal(const DataRequest& request, const fs::path& model) {
  return test::error_of([&] { prepare_data(request, model); }).what();
}

std::string id_of(const PreparedData& data) {
  return data.folder->catalog().id();
}

// All that a classifier learns from, in the order of the sources.
std::vector<std::string> content_of(const PreparedData& data) {
  std::vector<std::string> lines = data.folder->catalog().classes();
  for (const Source& row : data.folder->catalog().sources())
    lines.push_back(
        join({row.name, row.pixels, std::to_string(row.class_number), row.group, row.split}, " "));
  return lines;
}

std::map<std::string, std::string> splits_of(const PreparedData& data) {
  std::map<std::string, std::string> splits;
  for (const Source& row : data.folder->catalog().sources()) splits[row.name] = row.split;
  return splits;
}

}  // namespace

TEST_CASE("copies among real images get one group, and the model's recipe repeats the dataset") {
  const TempDir dir;
  const fs::path images = test::copy_real_images(dir / "images");
  const Image tissue = decode_image(read_file(images / "samples/ihc.png"));
  test::write_png(images / "samples/cropped.png", test::crop(tissue, {5, 5, 502, 502}));
  const Transcript told;
  const PreparedData data = prepare_data({{images}}, dir / "model");
  std::vector<std::string> topics;
  for (const Choice& choice : choices_in(told)) topics.push_back(choice.topic);
  CHECK(join(topics, " ") == "tile labels groups copies");
  CHECK(data.skipped.empty());
  CHECK(data.groups.size() == 13);
  CHECK(data.group_names.size() == 12);
  CHECK_FALSE(data.stated_groups);
  const AuditReport audit = check(data.folder->path());
  CHECK(audit.united.empty());
  CHECK(audit.groups == data.group_names.size());
  CHECK(cut({.images = images,
             .dataset = dir / "again",
             .recipe = dir / "model" / kModelRecipe,
             .groups = dir / "model" / kModelGroups})
            .id == id_of(data));
}

TEST_CASE("tiles of one photograph are one group, unless the user says otherwise") {
  const TempDir dir;
  const std::vector<std::string> names{"brick", "grass", "gravel", "moon"};
  for (std::size_t k = 0; k < names.size(); ++k) {
    const Image whole = decode_image(read_file(test::real_image(names[k] + ".png")));
    for (std::int64_t i = 0; i < 6; ++i) {
      test::write_png(
          dir / "images" / (k < 2 ? "a" : "b") / (std::to_string(i) + "_" + names[k] + ".png"),
          test::crop(whole, {80 * i, 100, 80, 80}));
    }
  }
  DataRequest request{{dir / "images"}};
  const PreparedData data = prepare_data(request, dir / "model");
  CHECK(data.group_names == std::vector<std::string>{"a/0_brick.png", "a/0_grass.png",
                                                     "b/0_gravel.png", "b/0_moon.png"});
  CHECK(data.image_groups.back() == 23);
  CHECK_FALSE(data.stated_groups);
  CHECK(cut({.images = dir / "images",
             .dataset = dir / "again",
             .recipe = dir / "model" / kModelRecipe,
             .groups = dir / "model" / kModelGroups})
            .id == id_of(data));
  CHECK(prepare_data(request, dir / "model").image_groups == data.image_groups);

  request.independent = GENERATE(false, true);
  if (!request.independent) request.keys = {{"group", "(.*)"}};
  CHECK(prepare_data(request, dir / "model").group_names.size() == 24);
}

TEST_CASE("an image in two classes is a warning and one group") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 64, 64);
  fs::copy(dir / "images/class0/0.png", dir / "images/class1/copy.png");
  DataRequest request{{dir / "images"}};
  if (GENERATE(false, true)) request.keys = {{"split", "3 folds"}};
  const Transcript told;
  const PreparedData data = prepare_data(request, dir / "model");
  CHECK(data.groups.front() == data.groups.back());
  CHECK(check(data.folder->path()).clean());
  const std::vector<std::string> warnings = told.texts(Event::Kind::warning);
  REQUIRE(warnings.size() == 1);
  CHECK_THAT(warnings[0], Contains("two classes") && Contains("class1/copy.png"));
}

TEST_CASE("splits that the labels state are kept, but copies of test images join the test") {
  const TempDir dir;
  test::write_image_set(dir / "images/train", 2, 2, 64, 64);
  fs::copy(dir / "images/train", dir / "images/test", fs::copy_options::recursive);
  const DataRequest request{
      {dir / "images"}, "", {{"labels", "(?P<split>[^/]+)/(?P<class>[^/]+)/"}}};
  CHECK_THROWS_WITH(prepare_data(request, dir / "model"), Contains("no other image is left"));
  for (const char* name : {"class0/1.png", "class1/1.png"}) fs::remove(dir / "images/test" / name);
  const Transcript told;
  const PreparedData data = prepare_data(request, dir / "model");
  const auto splits = splits_of(data);
  CHECK(splits.at("train/class0/0.png") == "test");
  CHECK(splits.at("train/class0/1.png") == "train");
  CHECK(data.group_names.size() == 4);
  CHECK_THAT(join(told.texts(Event::Kind::warning), "\n"),
             Contains("2 images went to the held-out"));
}

TEST_CASE("the survey finds the test folder, and the model's recipe repeats its cut") {
  const TempDir dir;
  std::uint64_t seed = 0;
  for (const char* folder : {"train/a", "train/b", "valid/a", "test/b", "train/a/@eaDir"})
    test::write_png(dir / "images/set" / folder / "1.png", test::noise_image(64, 64, 1, ++seed));
  const PreparedData data = prepare_data({{dir / "images"}}, dir / "model");
  CHECK(join(data.folder->catalog().classes(), " ") == "a b");
  CHECK(splits_of(data).at("set/test/b/1.png") == "test");
  CHECK(data.groups.size() == 4);
  CHECK(cut({dir / "images", dir / "again", dir / "model" / kModelRecipe}).id == id_of(data));
}

TEST_CASE("ambiguous classes are refused with both commands, unless the classes are known") {
  const TempDir dir;
  test::write_image_set(dir / "images/north", 2, 1, 64, 64);
  test::write_image_set(dir / "images/south", 2, 1, 64, 64, 50);
  CHECK_THAT(refusal({.places = {dir / "images"}, .command = "auto -o model"}, dir / "model"),
             Contains("model --labels folder") && Contains("model --labels '^[^/]+/(?P<class>"));
  CHECK_FALSE(fs::exists(dir / "model"));
  const DataRequest known{.places = {dir / "images"}, .classes = {"class0", "class1"}};
  CHECK(prepare_data(known, dir / "model").folder->catalog().classes() == known.classes);
}

TEST_CASE("another run gives the dataset of the images as they are now") {
  const TempDir dir;
  const fs::path images = dir / "images";
  const fs::path model = GENERATE(false, true) ? images / "model" : dir / "model";
  test::write_image_set(images, 2, 3, 64, 64);
  const std::string first = id_of(prepare_data({{images}}, model));
  CHECK(id_of(prepare_data({{images}}, model)) == first);
  CHECK(cut({images, dir / "plain", model / kModelRecipe}).id == first);
  fs::rename(images / "class0/0.png", images / "class1/moved.png");
  fs::remove(images / "class1/1.png");
  fs::rename(images / "class0", images / "a");
  fs::rename(images / "class1", images / "b");
  test::write_png(images / "c/alone.png", test::noise_image(64, 64, 1, 77));
  const PreparedData data = prepare_data({{images}}, model);
  CHECK(join(data.folder->catalog().classes(), " ") == "a b c");
  CHECK(data.folder->catalog().parent() == first);
  CHECK(content_of(data) == content_of(prepare_data({{images}}, dir / "fresh")));
}

TEST_CASE("an updated dataset loses groups, splits and images that no longer hold") {
  const TempDir dir;
  const fs::path images = dir / "images";
  test::write_image_set(images, 2, 4, 64, 64);
  const auto list = [&](const std::string& rows) {
    test::write_text(images / "labels.csv",
                     "path,class,patient,split\n"
                     "class0/0.png,z,p0,train\nclass1/0.png,m,p1,train\n" +
                         rows);
  };
  const DataRequest request{.places = {images}, .keys = {{"labels", "labels.csv"}}};
  int run = 0;
  const auto require_as_fresh = [&] {
    const Transcript told;
    const PreparedData data = prepare_data(request, dir / "model");
    CHECK(to_json(choices_in(told)).dump().contains("updated") == (run > 0));
    CHECK(content_of(data) == content_of(prepare_data(request, dir / std::to_string(run++))));
    CHECK(id_of(prepare_data(request, dir / "model")) == id_of(data));
  };
  list("class0/1.png,z,p0,train\nclass1/1.png,m,p2,test\nclass1/3.png,m,p3,test\n");
  require_as_fresh();
  list("class0/1.png,z,p4,test\nclass1/1.png,m,p2,train\nclass1/3.png,m,p2,train\n");
  require_as_fresh();
  fs::copy_file(images / "class0/0.png", images / "class0/2.png",
                fs::copy_options::overwrite_existing);
  list("class0/2.png,z,p5,train\nclass1/2.png,a,p6,train\nclass1/3.png,m,p2,train\n");
  require_as_fresh();
  test::write_png(images / "class0/2.png", test::noise_image(64, 64, 1, 99));
  test::write_text(images / "class1/3.png", "no longer an image");
  require_as_fresh();
  list("class0/1.png,z,p4,test\nclass1/1.png,m,p2,test\n");
  require_as_fresh();
  test::write_text(images / "labels.csv",
                   "path,class\nclass0/0.png,z\nclass0/1.png,z\nclass1/1.png,m\n");
  require_as_fresh();
}

TEST_CASE("an update repeats what the cut has said about a file") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 2, 64, 64);
  Image dark(64, 64, 1, 16);
  dark.row16(5)[5] = 200;
  test::write_png(dir / "images/class0/dark.png", dark);
  const DataRequest request{.places = {dir / "images"}, .surveys_pixels = false};
  for (int run = 0; run < 3; ++run) {
    const Transcript told;
    prepare_data(request, dir / "model");
    CHECK_THAT(join(told.texts(Event::Kind::note), " "), Contains("dark.png"));
  }
}

TEST_CASE("an update keeps the splits that it has drawn, and another recipe cuts again") {
  const TempDir dir;
  const fs::path images = dir / "images";
  test::write_image_set(images, 2, 10, 64, 64);
  DataRequest request{.places = {images}, .keys = {{"split", "50/0/50"}}};
  fs::copy_file(images / "class0/5.png", images / "class0/copy.png");
  auto splits = splits_of(prepare_data(request, dir / "model"));
  fs::remove(images / "class0/0.png");
  splits.erase("class0/0.png");
  test::write_png(images / "class1/new.png", test::noise_image(64, 64, 1, 99));
  auto later = splits_of(prepare_data(request, dir / "model"));
  CHECK(later.erase("class1/new.png") == 1);
  CHECK(later == splits);
  request.keys.emplace_back("tile", "16");
  const Transcript told;
  prepare_data(request, dir / "model");
  CHECK_THAT(to_json(choices_in(told)).dump(), Contains("cut again") && Contains("tile"));
}

TEST_CASE("the stored images of an unfinished cut among the images are no class") {
  const TempDir dir;
  test::write_image_set(dir.path(), 2, 2, 64, 64);
  test::write_text(dir / "model/dataset.frag.part/journal.jsonl", "");
  test::write_png(dir / "model/dataset.frag.part/store/00000.png", test::noise_image(64, 64, 1, 5));
  CHECK(prepare_data({{dir.path()}}, dir / "model").groups.size() == 4);
}

TEST_CASE("a dataset of other images is replaced only by force") {
  const TempDir dir;
  test::write_image_set(dir / "one", 2, 2, 64, 64);
  test::write_png(dir / "two/x/1.png", test::noise_image(64, 64, 1, 501));
  test::write_png(dir / "two/y/1.png", test::noise_image(64, 64, 1, 502));
  prepare_data({{dir / "one"}}, dir / "model");
  CHECK_THAT(refusal({{dir / "two"}}, dir / "model"), Contains("--force"));
  CHECK(prepare_data({.places = {dir / "two"}, .force = true}, dir / "model").groups.size() == 2);
}

TEST_CASE("a table gives classes, groups and its other columns by source") {
  const TempDir dir;
  test::write_image_set(dir.path() / "images", 2, 2, 64, 64);
  test::write_text(dir / "images/class0/bad.png", "x");
  test::write_text(dir / "images/labels.csv",
                   "site,path,class,patient\nB,class1/1.png,y,p2\nNA,class1/0.png,y,p2\n"
                   "C,class0/bad.png,x,p1\nA,class0/0.png,x,p1\nA,class0/1.png,x,p3\n");
  const PreparedData data =
      prepare_data({{dir / "images"}, "", {{"labels", "labels.csv"}}}, dir / "model");
  CHECK(data.stated_groups);
  CHECK(data.groups == std::vector<std::uint32_t>{0, 1, 2, 2});
  CHECK(join(data.group_names, " ") == "p1 p3 p2");
  CHECK(data.skipped.size() == 1);
  REQUIRE(data.columns.size() == 1);
  CHECK(data.columns[0].name == "site");
  CHECK(join(data.columns[0].values, ",") == "A,A,,B");
}

TEST_CASE("a slide is used in place and without its glass") {
  const TempDir dir;
  test::write_text(dir / "tissue.svs", test::tissue_slide());
  for (const char* name : {"images/a", "images/b"}) {
    make_folders(dir / name);
    fs::create_symlink(dir / "tissue.svs", dir / name / "tissue.svs");
  }
  const PreparedData data = prepare_data({{dir / "images"}}, dir / "model");
  const Catalog& catalog = data.folder->catalog();
  CHECK_FALSE(catalog.in_place().empty());
  CHECK(catalog.kept() < catalog.fragments());
}

TEST_CASE("a dataset is only read, and that of a mirror is copied") {
  const TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const std::string id = DatasetFolder(dataset).catalog().id();
  test::write_text(dir / "groups.csv", "source,group\nclass0/0.png,g\nclass0/1.png,g\n");
  const PreparedData data =
      prepare_data({.places = {dataset}, .groups = dir / "groups.csv"}, dir / "model");
  CHECK(data.stated_groups);
  CHECK(data.groups[0] == data.groups[1]);
  CHECK(DatasetFolder(dataset).catalog().id() == id);
  CHECK(read_recipe(dir / "model" / kModelRecipe) == data.folder->catalog().recipe());
  CHECK_THAT(refusal({{dataset}, "", {{"min_detail", "3"}}}, dir / "m"), Contains("--min-detail"));
  CHECK_THAT(refusal({{dataset}}, dataset / "model"), Contains("within the dataset"));
  const test::TestMirror mirror(dataset);
  CHECK(id_of(prepare_data({{mirror.url()}}, dir / "copy")) == id);
  CHECK(fs::exists(dir / "copy" / kModelDataset));
}

TEST_CASE("input that cannot give a classifier is refused with the way out") {
  const TempDir dir;
  const fs::path model = dir / "model";
  make_folders(dir / "empty");
  CHECK_THAT(refusal({{dir / "empty"}}, model), Contains("into their own folder"));
  test::write_image_set(dir / "one", 1, 2, 64, 64);
  CHECK_THAT(refusal({{dir / "one/class0"}}, model), Contains("--labels"));
  CHECK_THAT(refusal({{dir / "one"}}, model), Contains("two classes") && Contains("class0"));
  CHECK_THAT(refusal({{dir / "one", dir / "empty"}}, model), Contains("one folder"));
  test::write_text(dir / "tars/0.tar", "");
  CHECK_THAT(refusal({{dir / "tars"}}, model), Contains("does not read tars"));
  CHECK_THAT(refusal({{dir / "tars/0.tar"}}, model), Contains("cannot be unpacked"));
  CHECK_FALSE(fs::exists(model));
  test::write_image_set(dir / "two", 2, 2, 64, 64);
  for (const char* inside : {"two", "two/", "two/class1", "two/class1/"})
    CHECK_THAT(refusal({{dir / "two"}}, dir / inside), Contains("contains images"));
  fs::copy(fs::directory_iterator(dir / "two/class0")->path(), dir / "two/listed.png");
  test::write_text(dir / "two/labels.csv", "path,class\nlisted.png,a\n");
  CHECK_THAT(refusal({.places = {dir / "two"}, .keys = {{"labels", "labels.csv"}}}, model),
             Contains("two classes") && Contains("no class to 4 images"));
}
