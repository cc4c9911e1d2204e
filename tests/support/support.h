// SPDX-License-Identifier: Apache-2.0
//
// Shared test helpers: a temporary folder, seeded images, small datasets that are really cut.
#pragma once

#include <catch2/catch.hpp>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"

namespace frag {
struct CutOptions;
}

namespace frag::test {

// A unique folder, removed by the destructor.
class TempDir {
 public:
  TempDir();
  ~TempDir();
  TempDir(const TempDir&) = delete;
  TempDir& operator=(const TempDir&) = delete;

  const std::filesystem::path& path() const { return path_; }
  std::filesystem::path operator/(const std::string& name) const { return path_ / name; }

 private:
  std::filesystem::path path_;
};

// Takes away root's permission to read and write everything, until destroyed.
class Unprivileged {
 public:
  Unprivileged();
  ~Unprivileged();
  Unprivileged(const Unprivileged&) = delete;
  Unprivileged& operator=(const Unprivileged&) = delete;

 private:
  const bool was_root_;
};

// Independent samples, uniform over all levels: the hardest image for an interpolation.
Image noise_image(std::int64_t width, std::int64_t height, std::int64_t channels,
                  std::uint64_t seed, int bits = 8);

// The pixels of `box`, which must lie inside the image.
Image crop(const Image& image, const Box& box);

void write_text(const std::filesystem::path& path, const std::string& text);
void write_png(const std::filesystem::path& path, const Image& image);

// A directory of an uncompressed TIFF file, written without libtiff so that it may have any tags.
struct TiffPage {
  std::uint32_t width = 4, height = 3;
  std::string pixels{};  // interleaved, little-endian; default: zeros
  std::uint32_t bits = 8, samples = 1;
  std::string description{};
  std::vector<std::pair<std::uint16_t, std::uint32_t>> tags{};  // further ones, or other values
};
std::string tiff_of(const std::vector<TiffPage>& pages);

// A whole slide as Aperio's scanners write it, with 0.5 micrometres per pixel. The image is RGB,
// and its edges are multiples of 64.
std::string slide_of(const Image& image);

// FOLDER/CLASS/N.png: `per_class` noise images per class; classes are class0, class1, ...
void write_image_set(const std::filesystem::path& folder, int classes, int per_class,
                     std::int64_t width, std::int64_t height, std::uint64_t seed = 1);

// A dataset of small noise images, cut into 32 px tiles at 4 angles.
std::filesystem::path small_dataset(const TempDir& folder, int classes = 3, int per_class = 4,
                                    std::uint64_t seed = 1);
Recipe small_recipe();
// Options for cutting DIR/images into DIR/dataset (or another name) with that recipe; include
// libfrag/ingest/cut/cut.h.
CutOptions small_cut(const TempDir& dir, const std::string& dataset = "dataset");

// A file of scikit-image's data, from the folder FRAG_SKIMAGE_DATA, which ctest sets.
std::filesystem::path real_image(const std::string& name);
// Copies twelve unrelated ones to FOLDER/CLASS/, in three classes. Returns the folder.
std::filesystem::path copy_real_images(const std::filesystem::path& folder);
// A slide of 1536x1024 pixels: real tissue on plain glass.
std::string tissue_slide();

// The folder of real image sets and files of instruments: FRAG_TEST_DATA, else ../shared/data next
// to the project; empty if neither exists. A test that needs it then says SKIPPED.
std::filesystem::path test_data();

// The Error that `work` throws; fails the test if it throws nothing or something else.
Error error_of(const std::function<void()>& work);

}  // namespace frag::test

// Ends the test visibly if the real images are missing.
#define REQUIRE_TEST_DATA(folder)                                     \
  const auto folder = frag::test::test_data();                        \
  if ((folder).empty()) {                                             \
    WARN("SKIPPED: set FRAG_TEST_DATA to the folder of real images"); \
    return;                                                           \
  }
