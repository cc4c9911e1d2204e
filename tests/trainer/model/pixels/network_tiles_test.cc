// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/network_tiles.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <opencv2/core.hpp>
#include <vector>

#include "libfrag/image/formats/read.h"
#include "libfrag/image/mat.h"
#include "libfrag/image/resize.h"
#include "tests/support/support.h"
#include "trainer/model/pixels/pixel_mapping.h"
#include "trainer/model/pixels/pixel_parcels.h"
#include "trainer/prediction/planes.h"

using namespace frag;
using namespace frag::trainer;

namespace {

Image tissue_strip(std::int64_t width, std::int64_t height) {
  return mirrored_part(DecodedSource{ImageFile::from_path(test::real_image("ihc.png")).read(0), {}},
                       {0, 0, width, height});
}

Network random_unet(std::int64_t shrink) {
  ModelCard card{.model = models::kUnet,
                 .classes = {"a", "b", "c"},
                 .channels = 3,
                 .input = 32,
                 .mean = {128, 128, 128},
                 .deviation = {200, 200, 200}};
  card.target = Target::pixel;
  card.shrink = shrink;
  return {card, 1};
}

// [pixels, classes]
std::vector<float> mapped_in_tiles(const Image& image, std::int64_t shrink, int views = 1) {
  PixelClassifier classifier{.card = random_unet(shrink).card(), .network = random_unet(shrink)};
  classifier.pack(Precision::full);
  return map_pixels(classifier, {image.clone(), {}}, {.probabilities = true, .views = views})
      .probabilities;
}

}  // namespace

TEST_CASE("a parcel gives the result of its part, and a wrong answer is found", "[network_tiles]") {
  const auto sure_of = [](const std::vector<double>& factors) {
    Network network = random_unet(2);
    network.weigh_classes(factors);
    PixelClassifier classifier{.card = network.card(), .network = std::move(network)};
    classifier.pack(Precision::full);
    return classifier;
  };
  PixelClassifier right = sure_of({1e6, 1, 1}), faulty = sure_of({1, 1e6, 1});
  const DecodedSource pixels{tissue_strip(2601, 37), {}};
  const PixelMapping mapping(right, pixels, {});
  REQUIRE(mapping.size() == 2);
  Parcel parcel;
  CHECK(mapping.compute(1, &parcel).blobs.empty());
  PixelParcels model(right);
  const ComputedPart answer = model.answer(parcel.order, parcel.pixels);
  CHECK((answer.blobs == mapping.compute(1, nullptr).blobs));
  CHECK_NOTHROW(model.require_whole(parcel.order, answer));
  const ComputedPart wrong = PixelParcels(faulty).answer(parcel.order, parcel.pixels);
  for (const std::uint64_t choice : {0UL, 12'345UL, UINT64_MAX}) {
    CHECK(model.fault_of(parcel.order, parcel.pixels, answer, choice).empty());
    CHECK_THAT(model.fault_of(parcel.order, parcel.pixels, wrong, choice),
               Catch::Contains("another class"));
  }
  for (const auto& [name, bytes] : answer.blobs) {
    ComputedPart cut = answer;
    cut.blobs[name].pop_back();
    CHECK_THROWS_AS(model.require_whole(parcel.order, cut), Error);
  }
  parcel.order["tiles"][0]["box"][0] = 0;
  CHECK_THROWS_AS(model.answer(parcel.order, parcel.pixels), Error);
}

TEST_CASE("packed regions with their margins give the map of the whole image", "[network_tiles]") {
  constexpr std::size_t kWidth = 1203, kHeight = 21, kWholeWidth = 1216, kWholeHeight = 32;
  const Image image = tissue_strip(kWidth, kHeight);
  const std::vector<float> found = mapped_in_tiles(image, 1);
  const std::vector<float> whole = random_unet(1)
                                       .map_pixels(mirrored_part(DecodedSource{image.clone(), {}},
                                                                 {0, 0, kWholeWidth, kWholeHeight}))
                                       .probabilities;
  std::size_t far = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    const std::size_t y = i / 3 / kWidth, x = i / 3 % kWidth;
    far += std::abs(found[i] - whole[(i % 3 * kWholeHeight + y) * kWholeWidth + x]) > 0.01 ? 1 : 0;
  }
  CHECK(found.size() == 3 * kWidth * kHeight);
  CHECK(far <= found.size() / 1000);
  CHECK(std::ranges::max(found) - std::ranges::min(found) > 0.2);
}

TEST_CASE("the map of a shrunk image lies on the pixels that it came from", "[network_tiles]") {
  constexpr std::size_t kWidth = 208, kHeight = 16;  // three times that is two tiles
  const Image image = tissue_strip(3 * kWidth, 3 * kHeight);
  const std::vector<float> large = mapped_in_tiles(image, 3),
                           small = mapped_in_tiles(resize_area(image, kWidth, kHeight), 1);
  float gap = 0;
  for (std::size_t i = 0; i < small.size(); ++i) {
    const std::size_t y = 3 * (i / 3 / kWidth) + 1, x = 3 * (i / 3 % kWidth) + 1;
    gap = std::max(gap, std::abs(small[i] - large[(y * 3 * kWidth + x) * 3 + i % 3]));
  }
  CHECK(gap < 1e-3);
}

TEST_CASE("with all views, a turned image has the turned map", "[network_tiles]") {
  constexpr std::int64_t kWidth = 48, kHeight = 32;
  const Image image = tissue_strip(kWidth, kHeight);
  Image turned(kHeight, kWidth, 3);
  for (std::int64_t i = 0; i < kWidth * kHeight; ++i)
    std::copy_n(image.row(i / kWidth) + i % kWidth * 3, 3,
                turned.row(kWidth - 1 - i % kWidth) + i / kWidth * 3);
  const auto gap_with = [&](int views) {
    const std::vector<float> one = mapped_in_tiles(image, 1, views),
                             other = mapped_in_tiles(turned, 1, views);
    float gap = 0;
    for (std::size_t i = 0; i < one.size() / 3; ++i)
      gap = std::max(gap, std::abs(one[3 * i] -
                                   other[3 * ((kWidth - 1 - i % kWidth) * kHeight + i / kWidth)]));
    return gap;
  };
  CHECK(gap_with(8) < 1e-3);
  CHECK(gap_with(1) > 0.01);
}

TEST_CASE("a half turn averages the maps of the image and of the turned image", "[network_tiles]") {
  constexpr std::size_t kPixels = 48UL * 32;
  const Image image = tissue_strip(48, 32);
  Image turned(48, 32, 3);
  cv::rotate(as_mat(image), as_mat(turned), cv::ROTATE_180);
  Network network = random_unet(1);
  const int views = GENERATE(1, 2, 8);
  const std::vector<float> upright = network.map_pixels(image, views).probabilities,
                           other = network.map_pixels(turned, views).probabilities;
  network.set_half_turn(true);
  const std::vector<float> both = network.map_pixels(image, views).probabilities;
  float gap = 0;
  for (std::size_t i = 0; i < both.size(); ++i) {
    const std::size_t opposite = i / kPixels * kPixels + kPixels - 1 - i % kPixels;
    gap = std::max(gap, std::abs(both[i] - (upright[i] + other[opposite]) / 2));
  }
  CHECK(gap < 1e-4);
}

TEST_CASE("a factor changes the odds of its class at every pixel", "[network_tiles]") {
  constexpr std::size_t kEdge = 32, kPixels = kEdge * kEdge;
  const Image image = tissue_strip(kEdge, kEdge);
  Network network = random_unet(1);
  const std::vector<float> before = network.map_pixels(image).probabilities;
  network.weigh_classes(std::vector{1.0, 0.25, 1.0});
  const std::vector<float> after = network.map_pixels(image).probabilities;
  for (std::size_t i = 0; i < kPixels; ++i)
    REQUIRE(after[kPixels + i] / after[i] ==
            Approx(0.25 * before[kPixels + i] / before[i]).epsilon(1e-3));
}
