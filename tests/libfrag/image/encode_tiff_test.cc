// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/encode_tiff.h"

#include <catch2/catch.hpp>

#include "libfrag/image/formats/read.h"
#include "tests/support/support.h"

using namespace frag;

TEST_CASE("samples in memory are read back from their TIFF file, channel by channel") {
  const std::int64_t channels = GENERATE(1, 2, 3, 5, 16), width = 7, height = 131;
  const int bits = GENERATE(8, 16);
  const double micrometres = GENERATE(0.0, 0.25, 40.0);
  CAPTURE(channels, bits, micrometres);
  const std::string bytes = test::noise_image(width * channels, height, 1, 1, bits).packed();
  const ImageFile file = ImageFile::from_bytes(
      encode_tiff({width, height, channels, bits, {bytes.begin(), bytes.end()}}, micrometres));
  CHECK(file.pages() == 1);
  CHECK(file.info(0, {0}).micrometres_per_pixel == Approx(micrometres));
  const auto sample = static_cast<std::size_t>(bits / 8), all = sample * channels;
  for (std::int64_t c = 0; c < channels; ++c) {
    std::string plane;
    for (std::size_t at = c * sample; at < bytes.size(); at += all)
      plane += bytes.substr(at, sample);
    CHECK(file.read(0, {.bits = bits, .picked = {static_cast<std::uint8_t>(c)}}).packed() == plane);
  }
}

TEST_CASE("samples that do not match their shape are refused") {
  const std::vector<std::uint8_t> four(4);
  for (const Pixels& wrong :
       {Pixels{2, 1, 1, 8, four}, Pixels{2, 2, 1, 12, four}, Pixels{-2, -2, 1, 8, four},
        Pixels{0, 4, 1, 8, {}}, Pixels{std::int64_t{1} << 40, std::int64_t{1} << 40, 1, 8, {}}})
    CHECK(test::error_of([&] { encode_tiff(wrong); }).code() == Errc::bad_input);
}
