// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/pixel_learning.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/random.h"
#include "libfrag/base/text.h"
#include "trainer/auto/pixels/familiar_images.h"
#include "trainer/auto/pixels/pixel_card.h"
#include "trainer/auto/pixels/pixel_choice.h"
#include "trainer/auto/pixels/windows.h"
#include "trainer/auto/plan/budget.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/model/pixels/class_looks.h"
#include "trainer/model/pixels/pixel_mapping.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

constexpr std::array kSmoothings{1.5, 0.0, kMostSmoothing};  // the first needs no evidence

// An image that has windows.
struct LearnedImage {
  std::vector<Box> boxes;
  std::uint32_t group = 0, fold = 0;
  std::vector<PatchMap> maps;          // per scale
  std::vector<DescribedBlock> blocks;  // with their parts in the held-out map
  std::map<double, ClassLooks> looks;  // in the same, by its smoothing
};

class PixelLearner {
 public:
  explicit PixelLearner(const PixelTask& task)
      : task_(task), made_(unfitted_classifier(task, task.images.classes())) {}

  double tell_plan() && {
    const double pixels = choose_windows();
    assign_folds();
    if (made_.encoder) list_scales(*made_.encoder);
    std::vector<std::string> features{describe({})};
    for (std::size_t i = 0; i < scales_.size(); ++i) features.push_back(describe({i}));
    tell_choice({"features", join(features, ", or "),
                 folds_ > 1 ? "the mean IoU in " + count_of(folds_, "fold") +
                                  " chooses them, and the smoothing"
                            : "one image leaves nothing to choose by"});
    return seconds_for(pixels);
  }

  PixelsLearned run() && {
    const double pixels = choose_windows();
    expect_phases(pixels);
    assign_folds();
    if (made_.encoder) fit_scales(*made_.encoder);
    draw_sample();
    PixelCandidate chosen{.scale = scales_.empty() ? std::nullopt : std::optional<std::size_t>(0)};
    made_.smoothing = kSmoothings[smoothing().index];
    std::optional<double> worth_of_levels;
    if (folds_ > 1) {
      const PixelContest contest = try_candidates(sample_, folds_, task_.seed);
      chosen = contest.candidates[contest.best()];
      explain(contest);
      worth_of_levels = contest.worth_of_levels();
      test_folds(contest);
      fit_blocks();
    } else {
      tell_choice({"features", describe(chosen), "one image leaves nothing to choose by"});
    }
    made_.head = fit_candidate(sample_, chosen, std::nullopt, task_.seed);
    const double seconds = seconds_for(pixels);
    finish(chosen);
    return {std::move(made_), std::move(test_), std::move(windows_), seconds, worth_of_levels};
  }

 private:
  using Advance = LabelledImages::Advance;

  const std::vector<std::string>& classes() const { return made_.card.classes; }
  const SourceTable& table() const { return task_.images.catalog().sources(); }
  Box extent(std::uint32_t source) const {
    return {0, 0, table().width(source), table().height(source)};
  }

  // Strokes lie within regions, where smoothing only helps. They cannot show that it joins
  // neighbours and removes small regions, so the map stays as it was shown while painting.
  Favourite smoothing() const { return sample_.is_sparse ? Favourite{1, HUGE_VAL} : Favourite(); }

  double seconds_of_pixel() const {
    double seconds = kSecondsOfPixel;
    if (const std::optional<Network>& encoder = made_.encoder) {
      seconds += kFragmentsOfPixel *
                 seconds_of({.input = encoder->input_near(kPatchTile)},
                            {.input_near = {},
                             .operations = std::bind_front(&Network::operations, &*encoder)});
    }
    return seconds;
  }

  double affordable_pixels() const {
    return std::clamp((task_.seconds - kSecondsToChoose) / seconds_of_pixel(), kLeastLearnedPixels,
                      kMostLearnedPixels);
  }

  double seconds_to_choose() const {
    return kSecondsToChoose * (made_.encoder ? 1 : kShareOfFilters);
  }

  double seconds_for(double pixels) const {
    return seconds_to_choose() + pixels * seconds_of_pixel();
  }

  // The filters are computed once to learn, and once for the test.
  void expect_phases(double pixels) const {
    expect_phase("features", pixels * (seconds_of_pixel() - kSecondsOfPixel / 2));
    expect_phase("choose", seconds_to_choose());
    expect_phase("validate", pixels * kSecondsOfPixel / 2);
  }

  // Returns their pixels.
  double choose_windows() {
    std::vector<Window> all = labelled_windows(task_.images, classes());
    const double area = pixels_in(all);
    const std::vector<Window>& windows = windows_ =
        some_windows(std::move(all), affordable_pixels());
    std::vector<double> labelled(classes().size());
    for (const Window& window : windows) {
      images_[window.source].boxes.push_back(window.box);
      std::ranges::transform(
          window.labelled, labelled, labelled.begin(),
          [](std::uint64_t more, double sum) { return sum + static_cast<double>(more); });
    }
    if (std::ranges::count_if(labelled, [](double pixels) { return pixels > 0; }) < 2)
      refuse_one_class(made_.labels);
    for (const auto& [source, image] : images_) sources_.push_back(source);
    const double taken = pixels_in(windows),
                 share = std::reduce(labelled.begin(), labelled.end()) / taken;
    tested_share_ = taken / area;
    block_ = block_for(taken);
    sample_ = {.filters = made_.filters,
               .rates = rates_of_classes(labelled),
               .is_sparse = share < kShareOfStrokes};
    const bool is_drawn = made_.labels.from == LabelsFrom::geojson;
    tell_choice({"labelling",
                 is_drawn            ? "outlines of annotated regions"
                 : sample_.is_sparse ? "brush strokes or small areas"
                                     : "masks",
                 sample_.is_sparse ? "they cover a small part of their images"
                                   : "they cover much of their images"});
    tell_choice({"pixels",
                 format_fixed(taken / 1e6, 2) + " megapixels in " +
                     count_of(images_.size(), "image") + ", " + format_fixed(100 * share, 1) +
                     " % labelled",
                 taken < area ? "of " + format_fixed(area / 1e6, 1) + "; only these are tested too"
                              : "all windows of 512 px that have labels"});
    return taken;
  }

  void assign_folds() {
    for (auto& [source, image] : images_) image.group = task_.images.data().groups[source];
    is_one_group_ = task_.images.are_one_group(sources_);
    const std::vector<std::uint32_t> folds = task_.images.folds_of(sources_, task_.seed);
    for (std::size_t i = 0; i < folds.size(); ++i) images_.at(sources_[i]).fold = folds[i];
    folds_ = std::ranges::max(folds) + 1;
  }

  // Those whose fragments are not much larger than the usual image. One image cannot choose among
  // them.
  void list_scales(const Network& encoder) {
    std::vector<std::int64_t> edges;
    edges.reserve(sources_.size());
    for (const std::uint32_t source : sources_)
      edges.push_back(std::min(table().width(source), table().height(source)));
    std::ranges::sort(edges);
    for (const std::int64_t factor : {1, 2, 4}) {
      if (factor > 1 && (folds_ == 1 || 3 * edges[edges.size() / 2] < 2 * factor * kPatchTile))
        break;
      scales_.push_back(patch_scale(encoder, factor));
    }
  }

  void fit_scales(Network& encoder) {
    list_scales(encoder);
    std::map<std::uint32_t, std::vector<Box>> boxes;
    for (const auto& [source, image] : images_) boxes[source] = image.boxes;
    fit_patch_components(scales_, encoder, task_.images, boxes);
    for (const PatchScale& scale : scales_) sample_.patch_widths.push_back(scale.features());
  }

  // A window gives at least one pixel, so that no fold is empty.
  PixelSample sample_of_window(const Picture& picture, const PixelLabels& labels,
                               std::size_t window) {
    LearnedImage& image = images_.at(picture.source.value());
    const Box& box = image.boxes[window];
    const std::vector<float> planes =
        pixel_features(made_.filters, image.maps, *picture.pixels, box);
    const std::string numbers = labels.part(box).packed();
    SplitMix64 random(mix64(mix64(task_.seed) + picture.source.value()) +
                      mix64(static_cast<std::uint64_t>(box.y * kMaxEdge + box.x)));
    PixelSample drawn{.filters = {}};
    for (std::size_t i = 0; i < numbers.size(); ++i) {
      const auto label = static_cast<std::uint8_t>(numbers[i]);
      if (label == kUnlabelled ||
          (random.uniform() >= sample_.rates[label] && !drawn.labels.empty()))
        continue;
      drawn.labels.push_back(label);
      for (std::size_t at = i; at < planes.size(); at += numbers.size())
        drawn.rows.push_back(planes[at]);
    }
    return drawn;
  }

  void draw_sample() {
    std::map<std::uint32_t, std::vector<PixelSample>> drawn;  // by source and window
    for (const auto& [source, image] : images_) drawn[source].resize(image.boxes.size());
    task_.images.for_each(
        sources_, nullptr, "features", [&](const Picture& picture, const Advance& advance) {
          const std::uint32_t source = picture.source.value();
          LearnedImage& image = images_.at(source);
          std::vector<Box> known;
          for (const Box& box : image.boxes)
            known.push_back(box_to_classify(box, extent(source), kMostSmoothing));
          // Each scale has a quarter of the fragments of the one before, and the filters take the
          // rest.
          constexpr double kOfFirstScale = 0.7;
          double rest = 1;
          for (const PatchScale& scale : scales_) {
            const double own = kOfFirstScale / static_cast<double>(scale.factor * scale.factor);
            rest -= own;
            image.maps.emplace_back(scale, extent(source))
                .prepare(made_.encoder.value(), *picture.pixels, known,
                         [&](double share) { advance(own * share); });
          }
          const PixelLabels labels = task_.images.labels_of(source, extent(source), classes());
          side_by_side(image.boxes.size(), [&](std::size_t i) {
            drawn.at(source)[i] = sample_of_window(picture, labels, i);
            advance(rest / static_cast<double>(image.boxes.size()));
          });
        });
    for (auto& [source, windows] : drawn) {
      for (const PixelSample& one : std::exchange(windows, {})) {
        sample_.rows.insert(sample_.rows.end(), one.rows.begin(), one.rows.end());
        sample_.labels.insert(sample_.labels.end(), one.labels.begin(), one.labels.end());
      }
      sample_.folds.resize(sample_.labels.size(), images_.at(source).fold);
    }
  }

  void fit_blocks() {
    BlocksBySource blocks;
    ClassLooks looks;
    for (auto& [source, image] : images_) {
      blocks[source] = std::move(image.blocks);
      looks.add(image.looks[made_.smoothing]);
    }
    const auto describe = [this](const DecodedSource& pixels) {
      const Box all = extent_of(pixels);
      return describe_blocks(made_.features(), pixel_features(made_.filters, {}, pixels, all), all,
                             all, all, block_);
    };
    made_.familiarity = learn_familiarity({.images = task_.images,
                                           .windows = windows_,
                                           .blocks = std::move(blocks),
                                           .features = made_.features(),
                                           .block = block_,
                                           .looks = looks.table(classes().size()),
                                           .describe = describe,
                                           .changed_windows = 12,
                                           .seed = task_.seed});
  }

  // Tests one image with each smoothing.
  void test_image(const Picture& picture, const PixelContest& contest, std::span<ImageTest> tests,
                  const Advance& advance) {
    const std::uint32_t source = picture.source.value();
    LearnedImage& image = images_.at(source);
    const std::size_t k = contest.best(image.fold);
    const std::optional<std::size_t> scale = contest.candidates[k].scale;
    const std::span maps = std::span(image.maps).subspan(scale.value_or(0), scale ? 1 : 0);
    const PixelLabels labels = task_.images.labels_of(source, extent(source), classes());
    for (const Box& box : image.boxes) {
      const Box known = box_to_classify(box, extent(source), kMostSmoothing);
      const std::vector<float> planes = pixel_features(made_.filters, maps, *picture.pixels, known);
      const std::vector<float> probabilities = contest.heads[k][image.fold].probabilities(planes);
      advance(1 / static_cast<double>(image.boxes.size()));
      const Image truth = labels.part(box), seen = mirrored_part(*picture.pixels, box);
      for (std::size_t i = 0; i < kSmoothings.size(); ++i) {
        const Image map = classes_in(box, probabilities, known, kSmoothings[i]);
        tests[i].add(*picture.pixels, box, truth, map);
        image.looks[kSmoothings[i]].add(seen, map);
        if (i > 0) continue;
        for (DescribedBlock& block : describe_blocks(made_.filters.features(), planes, known, box,
                                                     extent(source), block_, &map))
          image.blocks.push_back(std::move(block));
      }
    }
  }

  // A fold's features and smoothing are those that the other folds favour.
  void test_folds(const PixelContest& contest) {
    ImageTests tests(task_.images, sources_, classes(), kSmoothings.size());
    task_.images.for_each(sources_, nullptr, "validate",
                          [&](const Picture& picture, const Advance& advance) {
                            test_image(picture, contest, tests.of(picture.source.value()), advance);
                            tests.complete(picture.source.value());
                          });
    std::vector smoothed(kSmoothings.size(), HeldOutCounts(folds_, PixelCounts(classes().size())));
    for (const auto& [source, image] : images_) {
      for (std::size_t i = 0; i < smoothed.size(); ++i)
        smoothed[i][image.fold].add(tests.of(source)[i].counts());
    }
    test_ = std::move(tests).joined([&](std::uint32_t source, auto own, PixelTest& all) {
      const std::uint32_t fold = images_.at(source).fold;
      own[best_of(smoothed, smoothing(), fold)].move_to(all, task_.images.coverage_of(source),
                                                        fold);
    });
    made_.smoothing = kSmoothings[best_of(smoothed, smoothing())];
    tell_choice({"smoothing", format_fixed(made_.smoothing, 1) + " px",
                 sample_.is_sparse ? "strokes cannot show which small regions it would remove"
                                   : "the best of 0, 1.5 and 4"});
    tell_choice(
        {"measure", count_of(folds_, "fold"),
         std::string(
             "each image is mapped once, by features and a head that were chosen without ") +
             (is_one_group_ ? "it" : "its specimen")});
  }

  std::string describe(const PixelCandidate& candidate) const {
    if (!candidate.scale) return "filters alone";
    return "filters and patches of " +
           std::to_string(scales_[*candidate.scale].factor * kPatchTile / 16) + " px";
  }

  void explain(const PixelContest& contest) {
    std::map<std::optional<std::size_t>, double> best;
    for (std::size_t k = 0; k < contest.candidates.size(); ++k) {
      double& iou = best[contest.candidates[k].scale];
      iou = std::max(iou, held_out_iou(contest.counts[k]));
    }
    std::vector<std::string> figures;
    figures.reserve(best.size());
    for (const auto& [scale, iou] : best)
      figures.push_back(format_fixed(iou, 3) + " with " + describe({scale}));
    const PixelCandidate& chosen = contest.candidates[contest.best()];
    tell_choice(
        {"features", describe(chosen),
         "the mean IoU of a sample of held-out pixels is " + join(figures, ", ") +
             (contest.favourite.lead > 0 ? "; those of the preview stay unless others lead clearly"
                                         : "; the verdict tests whole, smoothed maps")});
    constexpr std::array kTrusts{"brightness and contrast as they are",
                                 "brightness and contrast varied", "mostly by the patches",
                                 "brightness and contrast varied widely"};
    tell_choice(
        {"head", kTrusts[static_cast<std::size_t>(chosen.trust)], "the best for these features"});
  }

  // Strokes leave most pixels open on purpose. Larger labels may lack a class.
  void warn_of_unlabelled_rest() {
    double labelled = 0, all = 0;
    for (const std::uint32_t source : sources_) {
      const double coverage = task_.images.coverage_of(source);
      const auto pixels = static_cast<double>(table().width(source) * table().height(source));
      if (coverage >= kCompleteShare) return;
      labelled += coverage * pixels;
      all += pixels;
    }
    if (labelled < kShareOfStrokes * all) return;
    test_.verdict.warnings.push_back(
        {"partial", "The classes cover only " + percent_text(labelled / all) +
                        " of the images, but the maps give one of them to every pixel. If the "
                        "unlabelled part is something else, their area fractions are too large; "
                        "make it a class."});
  }

  void finish(const PixelCandidate& chosen) {
    if (chosen.scale) {
      made_.patches = scales_[*chosen.scale];
      made_.card = made_.encoder.value().card();
    } else {
      made_.encoder.reset();
    }
    made_.shares = mean_shares(test_.trial);
    test_.verdict = judge(test_.trial);
    if (tested_share_ < 1 && folds_ > 1)
      test_.verdict.warnings.push_back(warning_of_sample(tested_share_, true));
    warn_of_unlabelled_rest();
    if (is_one_group_ && folds_ > 1) test_.verdict.warnings.push_back(warning_of_one_group());
  }

  const PixelTask& task_;
  PixelClassifier made_;
  std::vector<PatchScale> scales_;
  std::vector<Window> windows_;
  std::map<std::uint32_t, LearnedImage> images_;  // by source
  std::vector<std::uint32_t> sources_;            // of these
  double tested_share_ = 1;                       // of the windows that have labels
  bool is_one_group_ = false;                     // then folds divide its images
  std::uint32_t folds_ = 1;
  std::int64_t block_ = kLargestBlock;
  PixelSample sample_;
  PixelTest test_{classes(), task_.images};
};

}  // namespace

double plan_pixels(const PixelTask& task) {
  return PixelLearner(task).tell_plan();
}

PixelsLearned learn_pixels(const PixelTask& task) {
  return PixelLearner(task).run();
}

}  // namespace frag::trainer
