// SPDX-License-Identifier: Apache-2.0
#include "tests/libfrag/similarity/copies.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/resize.h"

namespace frag::test {
namespace {

template <class Change>
Image changed(const Image& image, const Change& change) {
  Image out = image.clone();
  for (std::int64_t y = 0; y < out.height(); ++y) {
    for (std::int64_t x = 0; x < out.width(); ++x)
      out.row(y)[x] = static_cast<std::uint8_t>(std::clamp(change(image.row(y)[x]), 0.0, 255.0));
  }
  return out;
}

Image encoded(const Image& image, int quality) {
  return decode_image(encode_jpeg(image, quality));
}

Image half(const Image& image, std::uint64_t) {
  return resize_area(image, std::max<std::int64_t>(1, image.width() / 2),
                     std::max<std::int64_t>(1, image.height() / 2));
}

Image mirrored(const Image& image, std::uint64_t) {
  Image out(image.width(), image.height(), 1);
  for (std::int64_t y = 0; y < image.height(); ++y)
    std::reverse_copy(image.row(y), image.row(y) + image.width(), out.row(y));
  return out;
}

// Counter-clockwise by 90 or 270 degrees.
Image turned(const Image& image, std::uint64_t seed) {
  Image out(image.height(), image.width(), 1);
  for (std::int64_t y = 0; y < out.height(); ++y) {
    for (std::int64_t x = 0; x < out.width(); ++x) {
      out.row(y)[x] = seed % 2 == 0 ? image.row(x)[image.width() - 1 - y]
                                    : image.row(image.height() - 1 - x)[y];
    }
  }
  return out;
}

// Removes `percent` at all edges, or at two that meet.
Image cropped(const Image& image, int percent, std::uint64_t seed) {
  const std::int64_t x = (image.width() * percent + 50) / 100;
  const std::int64_t y = (image.height() * percent + 50) / 100;
  const bool all = seed % 2 == 0;
  const std::int64_t left = all || seed % 4 == 1 ? x : 0, top = all || seed % 8 < 4 ? y : 0;
  Image out(image.width() - (all ? 2 * x : x), image.height() - (all ? 2 * y : y), 1);
  for (std::int64_t row = 0; row < out.height(); ++row)
    std::copy_n(image.row(row + top) + left, out.width(), out.row(row));
  return out;
}

Image with_gamma(const Image& image, double gamma) {
  return changed(image, [gamma](int level) { return 255 * std::pow(level / 255.0, gamma); });
}

// The sum of 12 uniform numbers is nearly normal, with deviation 1.
Image noisy(const Image& image, double deviation, std::uint64_t seed) {
  SplitMix64 random(seed);
  return changed(image, [&](int level) {
    double sum = -6;
    for (int i = 0; i < 12; ++i) sum += random.uniform();
    return level + deviation * sum;
  });
}

constexpr CopyKind kKinds[] = {
    {"JPEG, quality 50", [](const Image& image, std::uint64_t) { return encoded(image, 50); }},
    {"half size", half},
    {"turned by 90 degrees", turned},
    {"mirrored", mirrored},
    {"cropped by 1 %",
     [](const Image& image, std::uint64_t seed) { return cropped(image, 1, seed); }},
    {"cropped by 3 %",
     [](const Image& image, std::uint64_t seed) { return cropped(image, 3, seed); }},
    {"cropped by 5 %",
     [](const Image& image, std::uint64_t seed) { return cropped(image, 5, seed); }},
    {"gamma 0.6 or 1.6",
     [](const Image& image, std::uint64_t seed) {
       return with_gamma(image, seed % 2 == 0 ? 0.6 : 1.6);
     }},
    {"40 levels brighter or darker",
     [](const Image& image, std::uint64_t seed) {
       return changed(image, [seed](int level) { return level + (seed % 2 == 0 ? 40.0 : -40.0); });
     }},
    {"noise, deviation 10",
     [](const Image& image, std::uint64_t seed) { return noisy(image, 10, seed); }},
    {"noise, deviation 25",
     [](const Image& image, std::uint64_t seed) { return noisy(image, 25, seed); }},
    {"turned, cropped by 2 %, gamma, JPEG",
     [](const Image& image, std::uint64_t seed) {
       return encoded(with_gamma(cropped(turned(image, seed), 2, seed), 1.3), 60);
     }},
};

}  // namespace

std::span<const CopyKind> copy_kinds() {
  return kKinds;
}

std::vector<Image> read_images(const std::filesystem::path& folder, std::size_t step,
                               const std::string& part) {
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file() && looks_like_image(entry.path().string()) &&
        entry.path().filename().string().find(part) != std::string::npos)
      files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  std::vector<Image> images;
  for (std::size_t i = 0; i < files.size(); i += step)
    images.push_back(to_gray(decode_image(read_file(files[i]))));
  return images;
}

}  // namespace frag::test
