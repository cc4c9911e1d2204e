// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/prediction.h"

#include <algorithm>
#include <iterator>
#include <span>

#include "libfrag/base/events.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/metrics/shares.h"

namespace frag::trainer {
namespace {

std::int64_t channels_of(const DecodedSource& source) {
  return source.whole ? source.whole->channels()
                      : source.by_region->region({0, 0, 1, 1}).channels();
}

}  // namespace

PictureRules rules_of(const ModelCard& card) {
  PictureRules rules{.recipe = card.recipe.value_or(Recipe()),
                     .decoder = card.decoder,
                     .trained = facts_of(card),
                     .for_views = !card.views.empty()};
  if (rules.trained.recipe) return rules;
  if (!card.recipe) rules.recipe.bits = card.bits;
  if (!card.recipe && card.fragment > 0) rules.recipe.tile = card.fragment;
  if (!card.recipe && card.fragment == 0) {
    rules.recipe.fit = frag::Fit::whole;
    rules.recipe.angles = "0";
  }
  tell_warning("the weights do not record how their fragments were cut; cutting images into " +
               (card.fragment == 0 ? "one fragment each"
                                   : "fragments of " + std::to_string(card.fragment) + " px") +
               ". If that is wrong, cut them with frag cut and give the dataset");
  return rules;
}

void PicturePrediction::take_fragments(std::vector<float> rows, std::size_t classes) {
  probabilities = std::move(rows);
  called = most_probable(Probabilities(probabilities, classes));
  votes.assign(classes, 0);
  for (const std::uint32_t one : called) ++votes[one];
}

std::optional<double> PicturePrediction::unfamiliarity() const {
  if (unfamiliar.empty()) return std::nullopt;
  std::vector<double> sorted = unfamiliar;
  const auto middle = sorted.begin() + static_cast<std::ptrdiff_t>(sorted.size() / 2);
  std::nth_element(sorted.begin(), middle, sorted.end());
  return *middle;
}

bool is_foreign_batch(std::uint64_t unfamiliar, std::uint64_t all) {
  constexpr double kMostShare = 0.25;  // leaves room for a limit that comes from few images
  const auto count = static_cast<double>(all);
  return unfamiliar > 0 &&
         wilson_interval(static_cast<double>(unfamiliar) / count, count).low > kMostShare;
}

// The text has no figures, so that images with the same difference can be counted.
void compare_pixels(const ModelCard& card, const Picture& picture, const LevelCounter& counter,
                    std::vector<PictureRemark>& remarks) {
  const InputFacts given{
      .channels = channels_of(*picture.pixels), .levels = counter.levels(), .all_classes = false};
  for (const Difference& difference : compare_input(facts_of(card), given)) {
    if (difference.aspect != Aspect::levels) {
      remarks.push_back({difference.text, difference.severe});
      continue;
    }
    const bool dark = given.levels->high < card.levels->high;
    remarks.push_back({std::string("the levels are much ") + (dark ? "darker" : "brighter") +
                           " than in training" + advice_on_levels(),
                       true});
  }
  remarks.insert(remarks.end(), picture.remarks.begin(), picture.remarks.end());
}

bool has_trained_on(const ModelCard& card, const Picture& picture) {
  return !picture.digest.empty() && std::ranges::any_of(card.seen.trainings, [&](const auto& one) {
    return one.trained.contains(pixel_key(picture.digest)) == Answer::yes;
  });
}

}  // namespace frag::trainer
