// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/plan/budget.h"

#include <algorithm>
#include <cmath>

#include "trainer/auto/plan/rules.h"
#include "trainer/data/views.h"

namespace frag::trainer {
namespace {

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
  ScaleRole role = ScaleRole::given;
};

// The image as a whole shows shapes, and rotated halves show what does not depend on direction.
std::vector<Wish> tiles_for(std::int64_t edge, const EncoderCosts& encoder, std::int64_t asked,
                            bool of_groups) {
  const std::int64_t large = encoder.input_near(encoder.input * 3 / 4);
  const std::int64_t small = encoder.input_near(encoder.input * 3 / 8);
  if (asked > 0) {
    const std::int64_t most = edge >= kEdgeOfSlides ? kMostOfSlides : kMostCovering;
    return {{{asked, asked > small ? large : small, most, 0, true}}};
  }
  if (edge >= kEdgeOfSlides) {
    return {{{.tile = 1024, .input = large, .most = 32, .turned = true}},
            {{.tile = 256, .input = large, .most = kMostOfSlides}}};
  }
  std::vector<Wish> wishes;
  // With depths, the halves of an image that is enlarged twice show nothing new. Attention to the
  // images of a group needs many views.
  if (edge >= kEdgeForHalves && (!encoder.has_depths || of_groups || edge >= encoder.input / 2))
    wishes.push_back({{edge / 2, large, 6, 0, true}, ScaleRole::usual});
  if (edge >= kEdgeForSixths)
    wishes.push_back({{edge / 6, small, kMostCovering}, ScaleRole::search});
  if (edge >= kEdgeForDetail) wishes.push_back({{224, large, 8, 0, true}, ScaleRole::extra});
  return wishes;
}

// All but the whole image, which has that input.
std::vector<Wish> wishes_for(const Workload& work, const EncoderCosts& encoder, std::int64_t input,
                             AskedViews asked) {
  const ImageSize size = median_size(work.images);
  const std::int64_t edge = std::min(size.width, size.height);
  std::vector<Wish> wishes = tiles_for(edge, encoder, asked.tile, work.groups.has_value());
  for (Wish& wish : wishes) {
    const std::uint64_t tiles = view_grid(size.width, size.height, wish.scale.tile).tiles();
    wish.scale.most = std::min(wish.scale.most, static_cast<std::int64_t>(tiles));
    wish.scale.turned = wish.scale.turned && !asked.upright;
  }
  // Further examples help only if there are few.
  if (encoder.has_depths && !asked.upright && edge < kEdgeOfSlides &&
      !judges_on_part(work.images.size(), work.classes))
    wishes.insert(wishes.begin(), {{.input = input, .turned = true}, ScaleRole::rotated});
  return wishes;
}

// The inputs for the whole image, ascending. The smaller ones still have nearly all of its pixels.
std::vector<std::int64_t> inputs_for(const Workload& work, const EncoderCosts& encoder,
                                     AskedViews asked) {
  std::vector<std::int64_t> inputs{encoder.input};
  if (asked.input || !judges_on_part(work.images.size(), work.classes)) return inputs;
  const ImageSize size = median_size(work.images);
  for (const std::int64_t quarters : {3, 2}) {
    const std::int64_t input = encoder.input_near(encoder.input * quarters / 4);
    if (input < inputs.front() && 8 * input >= 7 * std::max(size.width, size.height))
      inputs.insert(inputs.begin(), input);
  }
  return inputs;
}

}  // namespace

std::string describe(const ViewScale& scale, ScaleRole role) {
  return role == ScaleRole::rotated ? "the whole image after a quarter turn" : describe(scale);
}

double seconds_of(const ViewScale& scale, const EncoderCosts& encoder) {
  const auto operations = static_cast<double>(encoder.operations(scale.input));
  return static_cast<double>(scale.most) * (operations / kOperationsPerSecond + kSecondsPerView);
}

double seconds_of_heads(const Workload& work, const EncoderCosts& encoder) {
  // Five outer folds learn from 4/5 and from 2/5 of the items, and the last head from all.
  constexpr double kChoices = 6, kFitsOfAll = 7, kFitsWithoutSimilar = 4;
  constexpr double kPassesOfLogistic = 110, kPassesOfRidge = 3;
  const auto items = static_cast<double>(work.groups.value_or(work.images.size()));
  if (items < kManyItems) return 0;
  const double compared = std::min(items, static_cast<double>(kMostComparedItems));
  const double logistic =
      ((kFitsOfAll + (work.measures_similar ? kFitsWithoutSimilar : 0)) * items +
       kChoices * compared) *
      kPassesOfLogistic * static_cast<double>(work.classes);
  const double ridge = kChoices * kPassesOfRidge * compared * compared;
  return (work.measures_twice ? 2 : 1) * (logistic + ridge) *
         static_cast<double>(encoder.feature_count) / kOperationsPerSecond;
}

double seconds_to_prepare(const Workload& work) {
  double seconds = kSecondsToBegin;
  for (const ImageSize& size : work.images) {
    if (std::min(size.width, size.height) >= kEdgeOfSlides) continue;
    seconds += kSecondsPerImage + (work.searches_groups ? kSecondsToGroup : 0) +
               kSecondsPerMegapixel * static_cast<double>(size.width * size.height) / 1e6;
  }
  return seconds;
}

const ViewScale& ViewBudget::whole() const {
  return scales[std::ranges::find(roles, ScaleRole::given) - roles.begin()];
}

ViewBudget plan_views(const Workload& work, const EncoderCosts& encoder, double seconds,
                      AskedViews asked) {
  const double of_heads = seconds_of_heads(work, encoder);
  const auto of_views = [&](const ViewScale& scale) {
    return static_cast<double>(work.images.size()) * seconds_of(scale, encoder);
  };
  const double fixed = seconds_to_prepare(work) + of_heads;
  std::vector<std::int64_t> inputs = inputs_for(work, encoder, asked);
  while (inputs.size() > 1 && fixed + of_views({.input = inputs.back()}) > seconds)
    inputs.pop_back();
  const ViewScale whole{.input = inputs.back()};
  ViewBudget budget{.scales = {whole},
                    .roles = {ScaleRole::given},
                    .seconds = fixed + of_views(whole),
                    .enough_seconds = fixed + of_views({.input = encoder.input}),
                    .shrinks_input = whole.input < encoder.input};

  // A search or a rotated copy needs all of its views, and gets what the other scales leave. Those
  // share the time, and may get fewer views.
  const auto is_divisible = [](ScaleRole role) {
    return role != ScaleRole::search && role != ScaleRole::rotated;
  };
  std::vector<Wish> wishes = wishes_for(work, encoder, whole.input, asked);
  double divisible = 0, left = seconds - budget.seconds;
  for (const Wish& wish : wishes) {
    budget.enough_seconds += of_views(wish.scale) + of_heads;
    if (!is_divisible(wish.role)) continue;
    divisible += of_views(wish.scale);
    left -= of_heads;
  }
  const double share = left >= divisible ? 1 : std::max(0.0, left) / std::max(divisible, 1e-9);
  left -= divisible;
  for (auto& [scale, role] : wishes) {
    if (is_divisible(role)) {
      scale.most = static_cast<std::int64_t>(share * static_cast<double>(scale.most));
    } else if (left -= of_views(scale) + of_heads; left < 0) {
      continue;
    }
    if (asked.tile > 0) scale.most = std::max<std::int64_t>(1, scale.most);
    if (scale.most == 0) continue;
    budget.scales.push_back(scale);
    budget.roles.push_back(role);
    budget.seconds += of_views(scale) + of_heads;
  }

  // Outer folds may prefer different inputs, so there must be time for each. Attention to the
  // images of a group is tried at one input only. The smallest decides on tuning, and then replaces
  // the others.
  for (inputs.pop_back(); !inputs.empty() && !work.groups; inputs.pop_back()) {
    const ViewScale smaller{.input = inputs.back()};
    const bool has_time = budget.seconds + of_views(smaller) <= seconds;
    if (!has_time && !(work.may_tune && inputs.size() == 1)) continue;
    budget.scales.insert(budget.scales.begin(), smaller);
    budget.roles.insert(budget.roles.begin(), ScaleRole::smaller);
    if (has_time) budget.seconds += of_views(smaller);
  }
  return budget;
}

std::uint64_t plan_fragments(const EncoderCosts& encoder, double seconds) {
  const double affordable = seconds / seconds_of({.tile = 0, .input = encoder.input}, encoder);
  return static_cast<std::uint64_t>(std::clamp(affordable, kLeastFragments, kEnoughFragments));
}

}  // namespace frag::trainer
