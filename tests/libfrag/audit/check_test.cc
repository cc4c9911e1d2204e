// SPDX-License-Identifier: Apache-2.0
#include "libfrag/audit/check.h"

#include <catch2/catch.hpp>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/export/threads.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/resize.h"
#include "libfrag/image/synth.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/split/splits.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::TempDir;

namespace {

namespace fs = std::filesystem;

Image gel(std::uint32_t index) {
  SynthSpec spec;
  spec.width = 320;
  spec.height = 240;
  spec.index = index;
  spec.per_class = 32;
  return synthesise(spec);
}

// Cuts FOLDER/images into two splits, with images named "copy..." in test and all others in train,
// as in a split made without regard to duplicates.
fs::path cut_apart(const TempDir& folder) {
  CutOptions options = test::small_cut(folder);
  options.recipe.split = "50/50";
  cut(options);
  const DatasetFolder made(options.dataset);
  Tables tables = made.read_tables();
  for (std::size_t i = 0; i < tables.sources.size(); ++i)
    tables.sources.set_split(
        i, tables.sources[i].name.find("/copy") != std::string::npos ? "test" : "train");
  replace_metadata(options.dataset, tables);
  return options.dataset;
}

void write_gels(const TempDir& folder, std::uint32_t count) {
  for (std::uint32_t i = 0; i < count; ++i)
    test::write_png(folder / ("images/gel/" + std::to_string(i) + ".png"), gel(i));
}

void plant(const TempDir& folder, const std::string& name, const std::string& bytes) {
  test::write_text(folder / ("images/gel/copy-" + name), bytes);
}

Image mirrored(const Image& image) {
  Image out(image.width(), image.height(), 1);
  for (std::int64_t y = 0; y < image.height(); ++y)
    std::reverse_copy(image.row(y), image.row(y) + image.width(), out.row(y));
  return out;
}

Image turned(const Image& image) {
  Image out(image.height(), image.width(), 1);
  for (std::int64_t y = 0; y < out.height(); ++y) {
    for (std::int64_t x = 0; x < out.width(); ++x)
      out.row(y)[x] = image.row(x)[image.width() - 1 - y];
  }
  return out;
}

// "kind first second symmetry", one line per finding.
std::string story(const AuditReport& report) {
  std::string text;
  for (const Finding& finding : report.findings) {
    text += std::string(name_of(finding.kind)) + " " + finding.first + " " + finding.second;
    if (finding.kind == FindingKind::picture) text += std::string(" ") + finding.alike.symmetry;
    text += "\n";
  }
  return text;
}

}  // namespace

TEST_CASE("the audit finds every planted copy across splits with its kind, and nothing else") {
  const TempDir dir;
  write_gels(dir, 8);
  plant(dir, "a.png", encode_png(gel(0)));
  plant(dir, "b.jpg", encode_jpeg(gel(1), 60));
  plant(dir, "c.png", encode_png(turned(gel(2))));
  plant(dir, "d.png", encode_png(mirrored(gel(3))));
  plant(dir, "e.jpg", encode_jpeg(resize_area(gel(4), 160, 120), 80));
  plant(dir, "f.png", encode_png(gel(20)));
  const AuditReport report = check(DatasetFolder(cut_apart(dir)));
  CHECK(story(report) ==
        "file gel/0.png gel/copy-a.png\n"
        "picture gel/1.png gel/copy-b.jpg as it is\n"
        "picture gel/2.png gel/copy-c.png turned by 90 degrees\n"
        "picture gel/3.png gel/copy-d.png mirrored\n"
        "picture gel/4.png gel/copy-e.jpg as it is\n");
  CHECK(report.pairs_across == 8 * 6);
}

TEST_CASE("equal pixels in a different file are found by digest") {
  const TempDir dir;
  write_gels(dir, 3);
  std::string other = encode_png(gel(1));
  other.insert(other.size() - 12,
               std::string("\0\0\0\0tIMe\0\0\0\0", 12));  // adds a chunk, same pixels
  plant(dir, "a.png", other);
  plant(dir, "b.png", encode_png(gel(9)));
  CHECK(story(check(DatasetFolder(cut_apart(dir)))) == "pixels gel/1.png gel/copy-a.png\n");
}

TEST_CASE("a report does not depend on the number of threads") {
  const TempDir dir;
  write_gels(dir, 6);
  plant(dir, "a.jpg", encode_jpeg(gel(0), 75));
  plant(dir, "b.png", encode_png(mirrored(gel(5))));
  const DatasetFolder folder(cut_apart(dir));
  const auto with_threads = [&folder](int threads) {
    const ThreadLimit limit(threads);
    return to_json(check(folder)).dump();
  };
  CHECK(with_threads(1) == with_threads(4));
}

TEST_CASE("a group in two splits is a leak although its Unicode forms differ") {
  const TempDir folder;
  write_gels(folder, 4);
  plant(folder, "4.png", encode_png(gel(4)));
  const fs::path path = cut_apart(folder);
  Tables tables = DatasetFolder(path).read_tables();
  for (std::size_t i = 0; i < tables.sources.size(); ++i)
    tables.sources.set_group(i, tables.sources.split(i) == "test" ? "J\u00e4ger" : "Ja\u0308ger");
  replace_metadata(path, tables);
  CHECK(check(DatasetFolder(path)).count(FindingKind::group) == 1);
}

TEST_CASE("small images of noise are not reported as similar") {
  const TempDir dir;
  CHECK(check(DatasetFolder(test::small_dataset(dir))).clean());
}

TEST_CASE("uniform images are listed and compared by digest only") {
  const TempDir dir;
  write_gels(dir, 2);
  Image blank(100, 100, 1);
  test::write_png(dir / "images/gel/blank.png", blank);
  plant(dir, "a.png", encode_png(gel(7)));
  blank.row(0)[0] = 1;
  plant(dir, "b.png", encode_png(blank));
  const AuditReport report = check(DatasetFolder(cut_apart(dir)));
  CHECK(report.clean());
  CHECK(report.even == 2);
  CHECK(report.warnings.size() == 2);
}

TEST_CASE("after a split by the groups of one audit, the next audit finds no leak") {
  const TempDir dir;
  write_gels(dir, 8);
  plant(dir, "a.png", encode_png(gel(0)));
  plant(dir, "b.jpg", encode_jpeg(gel(1), 60));
  plant(dir, "c.png", encode_png(turned(gel(1))));
  plant(dir, "d.png", encode_png(mirrored(gel(3))));
  const fs::path path = cut_apart(dir);
  const AuditReport before = check(DatasetFolder(path));
  CHECK(before.findings.size() == 4);
  CHECK(before.united.size() == 7);
  std::string groups = "source,group\n";
  for (const auto& [source, group] : before.united) groups += source + "," + group + "\n";
  test::write_text(dir / "groups.csv", groups);
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    resplit(path, {.split = "50/50", .seed = seed, .groups = dir / "groups.csv"});
    const AuditReport after = check(DatasetFolder(path));
    CHECK(after.clean());
    CHECK(after.united.empty());
  }
}

TEST_CASE("unrelated real images give no findings") {
  const TempDir dir;
  CutOptions options = test::small_cut(dir);
  test::copy_real_images(options.images);
  cut(options);
  const AuditReport report = check(DatasetFolder(options.dataset));
  CHECK(report.clean());
  CHECK(report.alike_within == 0);
  CHECK(report.pairs_across > 0);
}

TEST_CASE("blood smears split by source give no findings") {
  REQUIRE_TEST_DATA(data);
  const TempDir dir;
  CutOptions options;
  options.images = data / "blood-smears";
  options.dataset = dir / "dataset";
  options.recipe.angles = "0";
  cut(options);
  const AuditReport report = check(DatasetFolder(options.dataset));
  CHECK(report.clean());
  CHECK(report.alike_within == 0);
  CHECK(report.pairs_across == 32 * 4 + 32 * 12 + 4 * 12);  // images in train, val and test
}

TEST_CASE("sources that differ in pixel size are a warning") {
  const TempDir folder;
  for (std::uint32_t i = 0; i < 2; ++i)
    test::write_png(folder / ("images/" + std::to_string(i) + ".png"), gel(i));
  test::write_text(folder / "images/labels.csv", "path,class,mpp\n0.png,a,0.5\n1.png,b,0.25\n");
  CutOptions options = test::small_cut(folder);
  options.recipe = parse_recipe("tile = 64\nsplit = 'train'\nlabels = 'labels.csv'", "recipe");
  cut(options);
  const AuditReport report = check(DatasetFolder(options.dataset), {});
  REQUIRE(report.warnings.size() == 1);
  CHECK(report.warnings[0].kind == WarningKind::scale);
  CHECK(report.warnings[0].subject == "1.png");
}
