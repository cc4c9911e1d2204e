// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/portable/sample.h"

#include <ATen/Functions.h>

#include <cstring>

#include "libfrag/base/option_names.h"
#include "libfrag/image/encode_tiff.h"
#include "libfrag/image/synth.h"
#include "trainer/prediction/input/page_cutter.h"

namespace frag::trainer::portable {
namespace {

// [channels, height, width]
at::Tensor levels_in(const Image& image) {
  const at::Tensor levels = at::empty({image.height(), image.width(), image.channels()});
  auto* next = levels.data_ptr<float>();
  const std::int64_t count = image.width() * image.channels();
  for (std::int64_t y = 0; y < image.height(); ++y) {
    next = image.bits() == 16 ? std::copy_n(image.row16(y), count, next)
                              : std::copy_n(image.row(y), count, next);
  }
  return levels.permute({2, 0, 1});
}

// Oblong, and large enough for several tiles.
at::Tensor synthetic_levels(const PortableInput& input, const ModelCard& card,
                            const Recipe& recipe) {
  constexpr std::int64_t kLeastSynthetic = 128, kMostSynthetic = 2048;
  const std::int64_t edge = std::clamp<std::int64_t>(
      card.views.empty() ? card.fragment * 3 / 2 : card.views.least_edge, 48, kMostSynthetic);
  const Crop& crop = input.crop;
  const std::int64_t height = input.tile > 0 ? input.tile : edge + crop.top + crop.bottom;
  const std::int64_t width = input.tile > 0 ? input.tile : edge * 4 / 3 + crop.left + crop.right;
  const auto gel = [&](std::uint32_t seed) {
    return levels_in(synthesise({std::max(width, kLeastSynthetic),
                                 std::max(height, kLeastSynthetic), seed}))
        .slice(1, 0, height)
        .slice(2, 0, width)
        .div(255);
  };
  const at::Tensor common = gel(0);
  std::vector<at::Tensor> channels;
  for (std::uint32_t c = 0; c < input.channels; ++c) {
    const auto pick =
        static_cast<std::size_t>(std::ranges::find(recipe.picked, c) - recipe.picked.begin());
    Stretch range{0, static_cast<std::uint16_t>((1 << input.bits) - 1)};
    if (input.bits == 16 && !recipe.range.empty())
      range = recipe.range[std::min(pick, recipe.range.size() - 1)];
    channels.push_back(common.lerp(gel(c + 1), 0.2).mul(range.high - range.low).add(range.low));
  }
  return at::cat(channels).round();
}

std::uint32_t page_number(const ImageFile& file, const Recipe& recipe) {
  return file.pages() > 1 ? static_cast<std::uint32_t>(recipe.page.value_or(0)) : 0;
}

at::Tensor levels_of_file(const PortableInput& input, const PortableRequest& request,
                          const Recipe& recipe) {
  const ImageFile file = ImageFile::from_path(request.sample);
  const std::uint32_t number = page_number(file, recipe);
  const PageInfo page = file.info(number, recipe.picked);
  const std::int64_t most = input.tile > 0 ? input.tile : kLongestEdge;
  const PageLevel& all = page.levels.front();
  const std::int64_t width = std::min(all.width, most), height = std::min(all.height, most);
  const Box middle{(all.width - width) / 2, (all.height - height) / 2, width, height};
  ReadOptions options{.bits = input.bits};
  if (recipe.picked.empty()) {
    options.gray = input.channels == 1;
    return levels_in(file.read_region(number, options, middle)).expand({input.channels, -1, -1});
  }
  std::vector<at::Tensor> channels;
  while (std::ssize(channels) < input.channels) {
    options.picked = {static_cast<std::uint8_t>(channels.size())};
    channels.push_back(levels_in(file.read_region(number, options, middle)));
  }
  return at::cat(channels);
}

}  // namespace

PageInfo page_of_sample(const PortableRequest& request, const Recipe& recipe) {
  try {
    const ImageFile file = ImageFile::from_path(request.sample);
    return file.info(page_number(file, recipe), recipe.picked);
  } catch (const Error& error) {
    throw Error(error.code(), "the sample " + request.sample.string() + ": " + error.what());
  }
}

at::Tensor sample_for(const PortableInput& input, const PortableRequest& request,
                      const ModelCard& card, const Recipe& recipe) {
  if (request.sample.empty())
    return synthetic_levels(input, card, recipe).unsqueeze(0).contiguous();
  if (page_of_sample(request, recipe).bits != input.bits) {
    throw Error(Errc::bad_input, "the sample does not have " + std::to_string(input.bits) +
                                     " bits; give another, or leave out <bits>"_spelled);
  }
  at::Tensor levels = levels_of_file(input, request, recipe);
  for (const std::int64_t axis : {1, 2}) {
    while (levels.size(axis) < input.tile)
      levels = at::cat({levels, levels.flip(axis)}, axis).slice(axis, 0, input.tile);
  }
  return levels.unsqueeze(0).contiguous();
}

Picture picture_of_sample(const at::Tensor& levels, const PortableInput& input,
                          const ModelCard& card, Recipe recipe) {
  const at::Tensor samples = levels[0]
                                 .permute({1, 2, 0})
                                 .to(at::kInt)
                                 .to(input.bits == 16 ? at::kShort : at::kByte)
                                 .contiguous();
  Pixels pixels;
  pixels.width = levels.size(3);
  pixels.height = levels.size(2);
  pixels.channels = input.channels;
  pixels.bits = input.bits;
  pixels.bytes.resize(samples.nbytes());
  std::memcpy(pixels.bytes.data(), samples.data_ptr(), samples.nbytes());

  recipe.micrometres_per_pixel = 0;
  recipe.level = 0;
  recipe.channel_files.clear();
  recipe.crop = input.crop;
  if (input.tile > 0) {
    recipe.field = FieldOfView::all;
    recipe.min_detail = recipe.min_foreground = 0;
  }
  return cut_page(ImageFile::from_bytes(encode_tiff(pixels), {}, card.decoder), {}, 0, recipe,
                  {.recipe = recipe});
}

}  // namespace frag::trainer::portable
