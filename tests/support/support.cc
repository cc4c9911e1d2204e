// SPDX-License-Identifier: Apache-2.0
#include "tests/support/support.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/export/threads.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/source_file.h"

namespace frag::test {

namespace fs = std::filesystem;

#ifdef __SANITIZE_THREAD__
// Debian builds oneTBB without ThreadSanitizer, which then reports every hand-over between oneTBB's
// threads as a race. Only our own threads are under test, so oneTBB gets one.
const ThreadLimit one_tbb_thread(1);
#endif

TempDir::TempDir() : path_(fs::temp_directory_path() / ("libfrag-test-" + random_hex(8))) {
  fs::create_directories(path_);
}

TempDir::~TempDir() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

Unprivileged::Unprivileged() : was_root_(::geteuid() == 0) {
  if (was_root_) REQUIRE(::seteuid(65534) == 0);
}

Unprivileged::~Unprivileged() {
  if (was_root_ && ::seteuid(0) != 0) std::abort();
}

Image noise_image(std::int64_t width, std::int64_t height, std::int64_t channels,
                  std::uint64_t seed, int bits) {
  SplitMix64 random(seed);
  Image image(width, height, channels, bits);
  for (std::int64_t y = 0; y < height; ++y) {
    for (std::int64_t x = 0; x < width * channels; ++x) {
      if (bits == 16) {
        image.row16(y)[x] = static_cast<std::uint16_t>(random.below(65536));
      } else {
        image.row(y)[x] = static_cast<std::uint8_t>(random.below(256));
      }
    }
  }
  return image;
}

Image crop(const Image& image, const Box& box) {
  Image part(box.width, box.height, image.channels(), image.bits());
  for (std::int64_t y = 0; y < box.height; ++y) {
    const std::uint8_t* in = image.row(box.y + y) + box.x * image.pixel_bytes();
    std::copy(in, in + box.width * image.pixel_bytes(), part.row(y));
  }
  return part;
}

void write_text(const fs::path& path, const std::string& text) {
  fs::create_directories(path.parent_path());
  std::ofstream(path, std::ios::binary) << text;
}

void write_png(const fs::path& path, const Image& image) {
  write_text(path, encode_png(image));
}

namespace {

void put_number(std::string& out, std::uint64_t value, int bytes) {
  for (int i = 0; i < bytes; ++i) out.push_back(static_cast<char>(value >> (8 * i)));
}

}  // namespace

std::string tiff_of(const std::vector<TiffPage>& pages) {
  std::string file("II\x2a\0\0\0\0\0", 8);
  std::size_t link = 4;  // where the offset of the next directory belongs
  for (const TiffPage& page : pages) {
    const std::size_t pixels_at = file.size();
    file += page.pixels.empty()
                ? std::string(page.width * page.height * page.samples * page.bits / 8, '\0')
                : page.pixels;
    const std::size_t bits_at = file.size();
    for (std::uint32_t i = 0; i < page.samples; ++i) put_number(file, page.bits, 2);
    const std::size_t text_at = file.size();
    file += page.description + '\0';
    file.resize(file.size() + file.size() % 2);

    struct Value {
      std::uint32_t type, count;
      std::size_t value;
    };
    constexpr std::uint32_t kAscii = 2, kShort = 3, kLong = 4;
    const std::size_t bytes = page.width * page.height * page.samples * page.bits / 8;
    std::map<std::uint16_t, Value> tags = {
        {256, {kLong, 1, page.width}},
        {257, {kLong, 1, page.height}},
        {258, {kShort, page.samples, page.samples > 2 ? bits_at : page.bits * 0x10001}},
        {259, {kShort, 1, 1}},
        {262, {kShort, 1, 1}},
        {273, {kLong, 1, pixels_at}},
        {277, {kShort, 1, page.samples}},
        {278, {kLong, 1, page.height}},
        {279, {kLong, 1, bytes}}};
    if (page.description.size() > 3)
      tags[270] = {kAscii, static_cast<std::uint32_t>(page.description.size() + 1), text_at};
    for (const auto& [tag, value] : page.tags) tags[tag] = {kLong, 1, value};

    std::string offset;
    put_number(offset, file.size(), 4);
    file.replace(link, 4, offset);
    put_number(file, tags.size(), 2);
    for (const auto& [tag, value] : tags) {
      put_number(file, tag, 2);
      put_number(file, value.type, 2);
      put_number(file, value.count, 4);
      put_number(file, value.value, 4);
    }
    link = file.size();
    put_number(file, 0, 4);
  }
  return file;
}

std::string slide_of(const Image& image) {
  constexpr std::int64_t kEdge = 64;
  constexpr std::size_t kTileBytes = kEdge * kEdge * 3, kHeader = 8;
  std::string body;
  const auto append = [&body](const std::string& bytes) {
    body += bytes;
    return kHeader + body.size() - bytes.size();
  };
  std::string offsets, sizes;
  for (std::int64_t y = 0; y < image.height(); y += kEdge) {
    for (std::int64_t x = 0; x < image.width(); x += kEdge) {
      put_number(offsets, append(test::crop(image, {x, y, kEdge, kEdge}).packed()), 4);
      put_number(sizes, kTileBytes, 4);
    }
  }
  const std::size_t tiles = offsets.size() / 4;
  const std::string text = "Aperio Image Library|MPP = 0.5";
  struct Tag {
    std::size_t number, type, count, value;
  };
  const Tag tags[] = {{256, 4, 1, static_cast<std::size_t>(image.width())},
                      {257, 4, 1, static_cast<std::size_t>(image.height())},
                      {258, 3, 3, append({8, 0, 8, 0, 8, 0})},
                      {259, 3, 1, 1},
                      {262, 3, 1, 2},
                      {270, 2, text.size() + 1, append(text + std::string(2, '\0'))},
                      {277, 3, 1, 3},
                      {284, 3, 1, 1},
                      {322, 4, 1, kEdge},
                      {323, 4, 1, kEdge},
                      {324, 4, tiles, tiles == 1 ? kHeader : append(offsets)},
                      {325, 4, tiles, tiles == 1 ? kTileBytes : append(sizes)}};
  std::string file("II\x2a\0", 4);
  put_number(file, kHeader + body.size(), 4);
  file += body;
  put_number(file, std::size(tags), 2);
  for (const Tag& tag : tags) {
    put_number(file, tag.number, 2);
    put_number(file, tag.type, 2);
    put_number(file, tag.count, 4);
    put_number(file, tag.value, 4);
  }
  put_number(file, 0, 4);
  return file;
}

void write_image_set(const fs::path& folder, int classes, int per_class, std::int64_t width,
                     std::int64_t height, std::uint64_t seed) {
  for (int c = 0; c < classes; ++c) {
    for (int i = 0; i < per_class; ++i) {
      const auto picture = seed * 1000 + static_cast<std::uint64_t>(c * 100 + i);
      write_png(folder / ("class" + std::to_string(c)) / (std::to_string(i) + ".png"),
                noise_image(width, height, 1, picture));
    }
  }
}

Recipe small_recipe() {
  Recipe recipe;
  recipe.tile = 32;
  recipe.angles = "0,30,90,200";
  recipe.split = "50/25/25";
  return recipe;
}

CutOptions small_cut(const TempDir& dir, const std::string& dataset) {
  CutOptions options;
  options.images = dir / "images";
  options.dataset = dir / dataset;
  options.recipe = small_recipe();
  return options;
}

fs::path small_dataset(const TempDir& folder, int classes, int per_class, std::uint64_t seed) {
  const fs::path images = folder / ("images" + std::to_string(seed));
  write_image_set(images, classes, per_class, 120, 96, seed);
  CutOptions options;
  options.images = images;
  options.dataset = folder / ("dataset" + std::to_string(seed));
  options.recipe = small_recipe();
  const ThreadLimit alone(1);  // ThreadSanitizer cannot see the synchronisation of oneTBB's stages
  cut(options);
  return options.dataset;
}

fs::path real_image(const std::string& name) {
  const char* folder = std::getenv("FRAG_SKIMAGE_DATA");
  if (folder != nullptr && fs::exists(fs::path(folder) / name)) return fs::path(folder) / name;
  throw Error(Errc::not_found, "FRAG_SKIMAGE_DATA names no folder with " + name +
                                   "; install scikit-image, and run the test with ctest");
}

fs::path copy_real_images(const fs::path& folder) {
  for (const char* name :
       {"samples/cell.png", "samples/coins.png", "samples/ihc.png", "samples/retina.jpg",
        "scenes/astronaut.png", "scenes/camera.png", "scenes/chelsea.png", "scenes/coffee.png",
        "surfaces/brick.png", "surfaces/grass.png", "surfaces/gravel.png", "surfaces/moon.png"}) {
    write_text(folder / name, read_file(real_image(fs::path(name).filename())));
  }
  return folder;
}

std::string tissue_slide() {
  const Image tissue = decode_image(read_file(real_image("ihc.png")));
  Image glass(1536, 1024, 3);
  for (std::int64_t y = 0; y < glass.height(); ++y)
    std::fill_n(glass.row(y), 3 * glass.width(), std::uint8_t{240});
  for (std::int64_t y = 0; y < tissue.height(); ++y)
    std::copy_n(tissue.row(y), 3 * tissue.width(), glass.row(y + 200) + 3 * 300);
  return slide_of(glass);
}

fs::path test_data() {
  const char* place = std::getenv("FRAG_TEST_DATA");
  const fs::path folder = place != nullptr ? place : source_file("../shared/data");
  return fs::is_directory(folder) ? folder : fs::path();
}

Error error_of(const std::function<void()>& work) {
  try {
    work();
  } catch (const Error& error) {
    return error;
  }
  FAIL("no exception was thrown");
  return {Errc::internal, ""};
}

}  // namespace frag::test
