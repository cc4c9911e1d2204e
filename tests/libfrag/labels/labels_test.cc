// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/labels.h"

#include <catch2/catch.hpp>

#include "libfrag/base/notice.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;
using frag::test::TempDir;
using frag::test::write_text;

TEST_CASE("images are found in their class folders, sorted by name") {
  const TempDir dir;
  for (const char* name : {"b/2.png", "b/1.PNG", "a/deep/x.jpg", "a/notes.txt", ".hidden/y.png",
                           "a/.z.png", "loose.png"}) {
    write_text(dir / name, "x");
  }
  std::vector<std::string> names;
  for (const auto& file : scan_class_folders(dir.path()))
    names.push_back(file.class_name + "|" + file.name);
  CHECK(names == std::vector<std::string>{"a|a/deep/x.jpg", "b|b/1.PNG", "b|b/2.png"});
}

TEST_CASE("a folder without class folders is an error that shows the layout") {
  const TempDir dir;
  write_text(dir / "image.png", "x");
  const Error error = error_of([&] { scan_class_folders(dir.path()); });
  CHECK(error.code() == Errc::bad_input);
  CHECK(std::string(error.what()).find("CLASS") != std::string::npos);
  CHECK(error_of([&] { scan_class_folders(dir / "missing"); }).code() == Errc::not_found);
}

namespace {

// "NAME CLASS GROUP SPLIT", with "-" for missing values.
std::vector<std::string> sources_of(const SourceScan& scan) {
  std::vector<std::string> lines;
  for (const auto& file : scan.files) {
    lines.push_back(file.name + " " + (file.class_name.empty() ? "-" : file.class_name) + " " +
                    file.group.value_or("-") + " " + file.split.value_or("-"));
  }
  return lines;
}

std::vector<std::string> left_out_of(const SourceScan& scan) {
  std::vector<std::string> lines;
  for (const auto& item : scan.left_out) lines.push_back(item.name + " " + name_of(item.reason));
  return lines;
}

void write_files(const TempDir& dir, std::initializer_list<const char*> names) {
  for (const char* name : names) write_text(dir / name, "x");
}

using Lines = std::vector<std::string>;

}  // namespace

TEST_CASE("an image outside class folders is left out with the reason") {
  const TempDir dir;
  write_files(dir, {"a/1.png", "loose.png", "README"});
  const SourceScan scan = scan_sources(dir.path(), {});
  CHECK(sources_of(scan) == Lines{"a/1.png a - -"});
  CHECK(left_out_of(scan) == Lines{"loose.png no_match"});
  CHECK(scan.left_out[0].why.text() == "it is not in a class folder");
}

TEST_CASE("files that are not images are passed over with the reason") {
  const TempDir dir;
  write_files(dir, {"a/1.png", "a/notes.txt", "a/scan", ".git/x.png", "a/.2.png", "a/geo.json"});
  std::filesystem::create_symlink("nowhere.txt", dir / "a" / "dead.txt");
  std::filesystem::create_symlink("nowhere.png", dir / "a" / "dead.png");
  const SourceScan scan = scan_sources(dir.path(), {});
  CHECK(left_out_of(scan) == Lines{"a/dead.png dead_link"});
  Lines passed;
  for (const PassedOver& one : scan.passed) passed.push_back(one.name + ": " + one.text);
  CHECK(passed == Lines{".git/: hidden: its name begins with a dot",
                        "a/.2.png: hidden: its name begins with a dot",
                        "a/dead.txt: a link to a missing file",
                        "a/geo.json: not an image, judging by its extension .json",
                        "a/notes.txt: not an image, judging by its extension .txt",
                        "a/scan: a text file"});
}

TEST_CASE("images with unusual names are found by their first bytes") {
  const TempDir dir;
  const std::string tiff("II\x2a\0", 4);
  for (const char* name : {"a/1.btf", "a/2", "a/3.nef", "a/4.tif~"}) write_text(dir / name, tiff);
  write_text(dir / "a/5.jfif", "\xff\xd8\xff");
  write_text(dir / "a/6.gz", "\x1f\x8b");
  CHECK(sources_of(scan_sources(dir.path(), {})) ==
        Lines{"a/1.btf a - -", "a/2 a - -", "a/5.jfif a - -"});
}

TEST_CASE("files in formats that cannot be read are counted in one note") {
  const TempDir dir;
  write_files(dir, {"a/1.png", "b/1.png", "b/notes.txt", "b/README"});
  CHECK(scan_sources(dir.path(), {}).notes.empty());
  write_text(dir / "b/notes.pdf", "%PDF-1.7");
  const std::string first =
      "b/notes.pdf: not an image that frag reads: a PDF file; save it as PNG or TIFF";
  CHECK(texts_of(scan_sources(dir.path(), {}).notes) == Lines{"1 file is ignored: " + first});
  write_text(dir / "b/scan.gz", "\x1f\x8b");
  CHECK(texts_of(scan_sources(dir.path(), {}).notes) ==
        Lines{"2 files are ignored; the first is " + first});
}

TEST_CASE("the parts of a whole slide or a dataset are neither images nor in a note") {
  const TempDir dir;
  write_files(dir, {"a/1.png", "b/slide.mrxs", "b/set.frag/dataset.json"});
  write_text(dir / "b/slide/Data0000.dat", "\xff\xd8\xff");
  write_text(dir / "b/set.frag/store/00000.tar", std::string(600, '\0'));
  const SourceScan scan = scan_sources(dir.path(), {});
  CHECK(sources_of(scan) == Lines{"a/1.png a - -", "b/slide.mrxs b - -"});
  CHECK(scan.notes.empty());
}

TEST_CASE("a table may list a file with any name, which is then not passed over") {
  const TempDir dir;
  write_files(dir, {"scan.x", "other.x"});
  write_text(dir / "l.csv", "path,class\nscan.x,a\n");
  LabelRule rule;
  rule.from = LabelsFrom::csv;
  rule.file = "l.csv";
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(sources_of(scan) == Lines{"scan.x a - -"});
  REQUIRE(scan.passed.size() == 1);
  CHECK(scan.passed[0].name == "other.x");
}

TEST_CASE("folders that are named like splits give splits on request") {
  const TempDir dir;
  write_files(dir, {"train_set/gel/1.png", "train_set/sol/1.png", "Validation_Images/gel/2.png",
                    "test/sol/3.png"});
  LabelRule rule;
  rule.from = LabelsFrom::path;
  rule.expression = "(?P<split>[^/]+)/(?P<class>[^/]+)/";
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(scan.notes.empty());
  CHECK(sources_of(scan) == Lines{"Validation_Images/gel/2.png gel - val",
                                  "test/sol/3.png sol - test", "train_set/gel/1.png gel - train",
                                  "train_set/sol/1.png sol - train"});
}

TEST_CASE("the usual names of splits are understood, and no others") {
  for (const char* name : {"val", "Valid", "validation_set", "dev", "val2017", "images_val"})
    CHECK(split_named(name) == "val");
  for (const char* name : {"TRAIN", "training-images", "train split"})
    CHECK(split_named(name) == "train");
  CHECK(split_named("Testing Data") == "test");
  CHECK(split_named("fold7") == "fold7");
  for (const char* name : {"", "fold07", "trains", "contest", "value", "latest", "test bench"})
    CHECK_FALSE(split_named(name));
}

TEST_CASE("a single class and folders without images give notes") {
  const TempDir dir;
  write_files(dir, {"smears/blast/1.png", "smears/lymph/1.png", "smears/lymph/2.png"});
  const auto notes = scan_sources(dir.path(), {}).notes;
  REQUIRE(notes.size() == 1);
  CHECK(notes[0].text() == "all images are of one class, \"smears\"");
  CHECK(scan_sources(dir / "smears", {}).notes.empty());
  std::filesystem::create_directory(dir / "smears" / "none");
  write_files(dir, {"smears/texts/a.txt"});
  CHECK(texts_of(scan_sources(dir / "smears", {}).notes) ==
        Lines{"there is no image in the folders none/, texts/; they are not classes"});
}

TEST_CASE("the path gives class, group and split; other paths are left out") {
  const TempDir dir;
  write_files(dir,
              {"x/gel/p1-train-a.png", "x/gel/p2-test-a.png", "x/sol/p1-b.png", "x/other.png"});
  LabelRule rule;
  rule.from = LabelsFrom::path;
  rule.expression = R"((?P<class>\w+)/(?P<group>p\d+)-(?:(?P<split>train|test)-)?)";
  rule.validate();
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(sources_of(scan) == Lines{"x/gel/p1-train-a.png gel p1 train",
                                  "x/gel/p2-test-a.png gel p2 test", "x/sol/p1-b.png sol p1 -"});
  CHECK(left_out_of(scan) == Lines{"x/other.png no_match"});
}

TEST_CASE("an invalid split in a path is an error that names the file") {
  const TempDir dir;
  write_files(dir, {"a/t10k-1.png"});
  LabelRule rule;
  rule.expression = "(?P<split>t10k)";
  const Error error = error_of([&] { scan_sources(dir.path(), rule); });
  CHECK(error.code() == Errc::bad_input);
  CHECK(std::string(error.what())
            .find("a/t10k-1.png: labels.expression captures the split \"t10k\"") == 0);
}

TEST_CASE("sources of unlisted classes are left out") {
  const TempDir dir;
  write_files(dir, {"a/1.png", "b/1.png", "c/1.png"});
  LabelRule rule;
  rule.classes = {"c", "a"};
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(sources_of(scan) == Lines{"a/1.png a - -", "c/1.png c - -"});
  CHECK(left_out_of(scan) == Lines{"b/1.png other_class"});
}

TEST_CASE("a table decides which files are sources; missing and unlisted ones are reported") {
  const TempDir dir;
  write_files(dir, {"a.png", "deep/b.tif", "extra.png", "z.png", ".hidden/h.png", "notes.txt"});
  write_text(dir / "labels.csv",
             "path,class,group,split,page\ndeep/b.tif,x,p2,,1\ndeep/b.tif,y,p3,,0\na.png,x,,val,\n"
             "gone.png,x,,,\n.hidden/h.png,x,,,\n");
  LabelRule rule;
  rule.from = LabelsFrom::csv;
  rule.file = "labels.csv";
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(sources_of(scan) ==
        Lines{".hidden/h.png x - -", "a.png x - val", "deep/b.tif y p3 -", "deep/b.tif x p2 -"});
  CHECK(scan.files[2].page == 0);
  CHECK(scan.files[2].path == dir / "deep/b.tif");
  CHECK(left_out_of(scan) == Lines{"extra.png unlisted", "gone.png missing", "z.png unlisted"});
  CHECK(scan.left_out[1].why.text() == "labels.csv:5 lists it, but the file does not exist");
}

TEST_CASE("the path gives the group if the table does not") {
  const TempDir dir;
  write_files(dir, {"p1-a.png", "p2-a.png", "q.png", "r.png"});
  write_text(dir / "l.csv",
             "path,class,group\np1-a.png,x,\np2-a.png,x,mine\nq.png,x,\nr.png,x,r\n");
  LabelRule rule;
  rule.from = LabelsFrom::csv;
  rule.file = "l.csv";
  rule.expression = R"((?P<group>p\d+))";
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(sources_of(scan) == Lines{"p1-a.png x p1 -", "p2-a.png x mine -", "r.png x r -"});
  CHECK(left_out_of(scan) == Lines{"q.png no_match"});
}

TEST_CASE("a missing table is a not_found error that names it") {
  const TempDir dir;
  write_files(dir, {"a.png"});
  LabelRule rule;
  rule.from = LabelsFrom::csv;
  rule.file = "labels.csv";
  const Error error = error_of([&] { scan_sources(dir.path(), rule); });
  CHECK(error.code() == Errc::not_found);
  CHECK(std::string(error.what()).find("labels.csv") != std::string::npos);
}

TEST_CASE("masks are not sources, and a source without a mask is left out") {
  const TempDir dir;
  const std::string pattern =
      GENERATE(as<std::string>{}, "masks/{dir}/{stem}.png", "{dir}/{stem}_mask.png");
  write_files(dir, {"s/a.png", "s/b.png"});
  write_text(dir / sidecar_name(pattern, "s/a.png"), "x");
  LabelRule rule;
  rule.from = LabelsFrom::mask;
  rule.mask = pattern;
  rule.values = {{"x", 0xffffff}};
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(sources_of(scan) == Lines{"s/a.png - - -"});
  CHECK(scan.files[0].labels == dir / sidecar_name(pattern, "s/a.png"));
  CHECK(left_out_of(scan) == Lines{"s/b.png no_labels"});
  CHECK(scan.left_out[0].why.text().find(sidecar_name(pattern, "s/b.png")) != std::string::npos);
}

TEST_CASE("two sources with one mask are refused and named") {
  const TempDir dir;
  write_files(dir, {"s/a.png", "t/a.png", "masks/a.png"});
  LabelRule rule;
  rule.from = LabelsFrom::mask;
  rule.mask = "masks/{stem}.png";
  rule.values = {{"x", 0xffffff}};
  const Error error = error_of([&] { scan_sources(dir.path(), rule); });
  CHECK(std::string(error.what()) ==
        "masks/a.png would have the labels of both s/a.png and t/a.png; use {dir} or {name} in its "
        "pattern, "
        "\"masks/{stem}.png\"");
}

TEST_CASE("annotations are found next to their sources") {
  const TempDir dir;
  write_files(dir, {"s/a.png", "s/a.geojson"});
  LabelRule rule;
  rule.from = LabelsFrom::geojson;
  rule.annotations = "{dir}/{stem}.geojson";
  const SourceScan scan = scan_sources(dir.path(), rule);
  CHECK(sources_of(scan) == Lines{"s/a.png - - -"});
  CHECK(scan.files.back().labels == dir / "s/a.geojson");
}

TEST_CASE("files of a set are found by name, with their publishers' splits") {
  const TempDir dir;
  write_files(dir,
              {"train-images-idx3-ubyte.gz", "train-labels-idx1-ubyte.gz", "t10k-images.idx3-ubyte",
               "data_batch_1.bin", "test_batch.bin", "batches.meta.txt", "x.png"});
  LabelRule rule;
  rule.from = LabelsFrom::set;
  CHECK(sources_of(scan_sources(dir.path(), rule)) ==
        Lines{"data_batch_1.bin - - train", "t10k-images.idx3-ubyte - - test",
              "test_batch.bin - - test", "train-images-idx3-ubyte.gz - - train"});
}

TEST_CASE("a folder without sources is an error with the first reason") {
  const TempDir dir;
  write_files(dir, {"a.png"});
  LabelRule rule;
  rule.from = LabelsFrom::path;
  rule.expression = "(?P<class>b)";
  const Error error = error_of([&] { scan_sources(dir.path(), rule); });
  CHECK(error.code() == Errc::bad_input);
  CHECK(std::string(error.what())
            .find("there are no images for the labels (?P<class>b) (1 left out, for example a.png: "
                  "the expression of the labels does not "
                  "match its path)") != std::string::npos);
}

TEST_CASE("links to class folders are followed, deeper links to folders are not") {
  const TempDir dir;
  write_files(dir, {"store/gel/1.png", "images/sol/2.png"});
  std::filesystem::create_directory_symlink(dir / "store/gel", dir / "images/gel");
  std::filesystem::create_directory_symlink(dir / "images", dir / "images/sol/loop");
  std::filesystem::create_symlink(dir / "store/gel/1.png", dir / "images/sol/3.png");
  CHECK(sources_of(scan_sources(dir / "images", {})) ==
        Lines{"gel/1.png gel - -", "sol/2.png sol - -", "sol/3.png sol - -"});
}

TEST_CASE("all links are followed on request, each folder once, and loops never") {
  const TempDir dir;
  write_files(dir, {"store/day/1.png", "more/3.png", "images/sol/2.png"});
  for (const auto& [link, target] : {std::pair{"images/sol/a", "store"},
                                     {"images/sol/b", "store/day"},
                                     {"store/next", "more"},
                                     {"more/back", "store"},
                                     {"images/sol/up", "."},
                                     {"images/self", "images"}})
    std::filesystem::create_directory_symlink(dir / target, dir / link);
  const SourceScan scan = scan_sources(dir / "images", {}, {.all_links = true});
  CHECK(sources_of(scan) ==
        Lines{"sol/2.png sol - -", "sol/a/day/1.png sol - -", "sol/a/next/3.png sol - -"});
  CHECK_THAT(scan.notes.back().text(), Catch::Contains("4 files are ignored"));
}

TEST_CASE("a refusal names files of arrays and archives") {
  const TempDir dir;
  const std::string name = GENERATE("a/1.npy", "set.npz", "set.h5", "set.zip");
  write_text(dir / name, std::string(8, '\0'));
  for (const auto& place : {dir.path(), dir / name}) {
    CHECK_THROWS_WITH(
        scan_sources(place, {}),
        Catch::Contains(name) && Catch::Contains(name == "set.zip" ? "unpack" : "NumPy"));
  }
}

TEST_CASE("a name that is not UTF-8 is left out and can be reported") {
  const TempDir dir;
  write_files(dir, {"a/1.png", "a/\xe4.png", "b/1.png", "\xe4/1.png"});
  const SourceScan scan = scan_sources(dir.path(), {});
  CHECK(scan.files.size() == 2);
  CHECK(left_out_of(scan) == Lines{"\\xE4/1.png bad_name", "a/\\xE4.png bad_name"});
  CHECK(scan.notes.empty());
}
