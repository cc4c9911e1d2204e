// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/budget.h"

#include <algorithm>
#include <cmath>

#include "trainer/viewing/views.h"

namespace frag::trainer {
namespace {

// Of two cores with AVX-512, in 32 bits.
constexpr double kOperationsPerSecond = 80e9;
constexpr double kSecondsPerView = 0.003;  // to render it, and to fit heads to it
constexpr double kSecondsPerImage = 0.01, kSecondsPerMegapixel = 0.04;
constexpr double kSecondsToBegin = 5;

// Shorter edges in pixels, from which on an image has enough detail for another scale.
constexpr std::int64_t kEdgeForHalves = 16, kEdgeForSixths = 256, kEdgeForDetail = 1400;
constexpr std::int64_t kEdgeOfSlides = 4097;
constexpr std::int64_t kMostCovering = 96, kMostOfSlides = 512;  // views
constexpr double kLeastFragments = 300, kEnoughFragments = 3000;

ImageSize median_size(std::vector<ImageSize> images) {
  const auto middle = images.begin() + std::ssize(images) / 2;
  std::ranges::nth_element(images, middle, {}, [](const ImageSize& size) {
    return std::pair(std::min(size.width, size.height), std::max(size.width, size.height));
  });
  return *middle;
}

// A scale with as many views as are worth their time.
struct Wish {
  ViewScale scale;
  bool usual = false;
  bool covers = false;  // it looks for a small region, so it needs all of its views
};

// The image as a whole shows shapes, and rotated halves show what does not depend on direction.
std::vector<Wish> wishes_for(const ImageSize& size, const EncoderCosts& encoder, AskedViews asked) {
  const std::int64_t edge = std::min(size.width, size.height);
  const std::int64_t large = encoder.input_near(encoder.input * 3 / 4);
  const std::int64_t small = encoder.input_near(encoder.input * 3 / 8);
  std::vector<Wish> wishes;
  if (asked.tile > 0) {
    const std::int64_t most = edge >= kEdgeOfSlides ? kMostOfSlides : kMostCovering;
    wishes = {{{asked.tile, asked.tile > small ? large : small, most, 0, true}, true}};
  } else if (edge >= kEdgeOfSlides) {
    wishes = {{{.tile = 1024, .input = large, .most = 32, .turned = true}, true},
              {{.tile = 256, .input = large, .most = kMostOfSlides}, true}};
  } else {
    if (edge >= kEdgeForHalves)
      wishes.push_back({{.tile = edge / 2, .input = large, .most = 6, .turned = true}, true});
    if (edge >= kEdgeForSixths)
      wishes.push_back({{.tile = edge / 6, .input = small, .most = kMostCovering}, false, true});
    if (edge >= kEdgeForDetail)
      wishes.push_back({{.tile = 224, .input = large, .most = 8, .turned = true}});
  }
  for (Wish& wish : wishes) {
    const std::uint64_t tiles = view_grid(size.width, size.height, wish.scale.tile).tiles();
    wish.scale.most = std::min(wish.scale.most, static_cast<std::int64_t>(tiles));
    wish.scale.turned = wish.scale.turned && !asked.upright;
  }
  return wishes;
}

}  // namespace

double seconds_of(const ViewScale& scale, const EncoderCosts& encoder) {
  const auto operations = static_cast<double>(encoder.operations(scale.input));
  return static_cast<double>(scale.most) * (operations / kOperationsPerSecond + kSecondsPerView);
}

double seconds_to_prepare(const std::vector<ImageSize>& images) {
  double seconds = kSecondsToBegin;
  for (const ImageSize& size : images) {
    if (std::min(size.width, size.height) >= kEdgeOfSlides) continue;
    seconds += kSecondsPerImage +
               kSecondsPerMegapixel * static_cast<double>(size.width * size.height) / 1e6;
  }
  return seconds;
}

ViewBudget plan_views(const std::vector<ImageSize>& images, const EncoderCosts& encoder,
                      double seconds, AskedViews asked) {
  const auto cost = [&](const ViewScale& scale) {
    return static_cast<double>(images.size()) * seconds_of(scale, encoder);
  };
  ViewBudget budget{.scales = {{.tile = 0, .input = encoder.input}}};
  budget.seconds = budget.enough_seconds = seconds_to_prepare(images) + cost(budget.scales[0]);
  std::vector<Wish> wishes = wishes_for(median_size(images), encoder, asked);
  double divisible = 0;
  for (const Wish& wish : wishes) {
    budget.enough_seconds += cost(wish.scale);
    if (!wish.covers) divisible += cost(wish.scale);
  }
  const double left = std::max(0.0, seconds - budget.seconds);
  for (Wish& wish : wishes) {
    const double share = wish.covers ? static_cast<double>(divisible + cost(wish.scale) <= left)
                                     : std::min(1.0, left / divisible);
    wish.scale.most = static_cast<std::int64_t>(share * static_cast<double>(wish.scale.most));
    if (asked.tile > 0) wish.scale.most = std::max<std::int64_t>(1, wish.scale.most);
    if (wish.scale.most == 0) continue;
    budget.scales.push_back(wish.scale);
    budget.seconds += cost(wish.scale);
    if (wish.usual) ++budget.usual_scales;
  }
  return budget;
}

std::uint64_t plan_fragments(const EncoderCosts& encoder, double seconds) {
  const double affordable = seconds / seconds_of({.tile = 0, .input = encoder.input}, encoder);
  return static_cast<std::uint64_t>(std::clamp(affordable, kLeastFragments, kEnoughFragments));
}

}  // namespace frag::trainer
