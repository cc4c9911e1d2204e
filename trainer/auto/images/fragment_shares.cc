// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/fragment_shares.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/scattered.h"
#include "libfrag/base/text.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/data/views.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kImagesForShares = 8, kTilesForShares = 32;
constexpr double kFarOff = 0.03, kFarOffOfShare = 0.25, kShareToTest = 0.01;

// Adds the pixels of some upright tiles that have enough labels.
void count_tiles(Classifier& classifier, const LabelledImages& images, std::uint32_t source,
                 const std::vector<std::string>& classes, PixelCounts& counts) {
  const ModelCard& card = classifier.card();
  const auto pixels = read_source(*images.data().folder, source);
  const Box all = extent_of(*pixels);
  const PixelLabels labels = images.labels_of(source, all, classes);
  const std::int64_t tile = images.catalog().recipe().fit == Fit::whole ? 0 : card.fragment;
  const Tiling grid = view_grid(all.width, all.height, tile);
  FragmentSet set(shape_of(card));
  std::vector<std::string> labelled;
  for (const std::uint64_t number : scattered(grid.tiles(), kTilesForShares)) {
    const TileFrame frame = grid.frame(grid.locate(number));
    const Box box = common_part(
        {(2 * frame.x + all.width * kSubpixel) / (2 * kSubpixel),
         (2 * frame.y + all.height * kSubpixel) / (2 * kSubpixel), frame.width, frame.height},
        all);
    std::string numbers = labels.part(box).packed();
    const std::size_t area = numbers.size();
    std::erase(numbers, static_cast<char>(kUnlabelled));
    if (2 * numbers.size() < area) continue;
    labelled.push_back(std::move(numbers));
    set.add(mirrored_part(*pixels, box), 0, source);
  }
  if (set.empty()) return;
  const std::vector<float> probabilities = classifier.classify(set, 1).probabilities;
  const std::vector<std::uint32_t> called =
      most_probable(Probabilities(probabilities, card.classes.size()));
  for (std::size_t i = 0; i < called.size(); ++i) {
    for (const char number : labelled[i]) counts.add(static_cast<std::uint8_t>(number), called[i]);
  }
}

}  // namespace

std::optional<VerdictWarning> test_fragment_shares(Classifier& classifier,
                                                   const LabelledImages& images) {
  std::vector<std::string> classes = classifier.card().classes;
  for (const std::string& name : images.classes()) {  // some may dominate no fragment
    if (!std::ranges::contains(classes, name)) classes.push_back(name);
  }
  PixelCounts counts(classes.size());
  const std::vector<std::uint64_t> some = scattered(images.sources().size(), kImagesForShares);
  Progress progress("shares", some.size(), "images");
  for (const std::uint64_t i : some) {
    count_tiles(classifier, images, images.sources()[i], classes, counts);
    progress.add(1);
  }
  if (counts.all() == 0) {
    tell_choice({"shares", "untested", "the labels cover too little of the fragments"});
    return std::nullopt;
  }
  std::vector<std::string> wrong;
  double most = 0;
  for (std::size_t c = 0; c < classes.size(); ++c) {
    const double labelled = counts.labelled(c) / counts.all(),
                 mapped = counts.predicted(c) / counts.all();
    most = std::max(most, std::abs(mapped - labelled));
    // Errors that cancel here need not do so in other images.
    const double iou = counts.iou(c).value_or(1);
    if (std::abs(mapped - labelled) <= std::max(kFarOff, kFarOffOfShare * labelled) &&
        (iou >= of_pixels::kGoodIou || labelled < kShareToTest))
      continue;
    wrong.push_back(short_name(classes[c]) + " covers " + percent_text(labelled) + " and gets " +
                    percent_text(mapped) + ", with an IoU of " + format_fixed(iou, 2));
  }
  tell_choice(
      {"shares",
       "off by up to " + format_fixed(100 * most, 1) + " points, at a mean IoU of " +
           format_fixed(counts.mean_iou(), 2),
       "in fragments of " + count_of(some.size(), "training image") + ", against their labels"});
  if (wrong.empty()) return std::nullopt;
  return VerdictWarning{
      "shares", "Fragments of this size cannot measure area fractions: " + join(wrong, "; ") +
                    ". For maps and area fractions, use <per pixel>."_spelled};
}

}  // namespace frag::trainer
