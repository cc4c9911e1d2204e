// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/pixel_test.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <set>
#include <utility>

#include "libfrag/base/scattered.h"
#include "libfrag/image/objects/connected_regions.h"
#include "libfrag/report/on_screen.h"
#include "trainer/evaluation/trials.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/model/pixels/pixel_mapping.h"
#include "trainer/prediction/objects/separation.h"
#include "trainer/prediction/planes.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {

PixelTest::PixelTest(std::vector<std::string> classes, const LabelledImages& images) {
  trial.target = Target::pixel;
  trial.classes = std::move(classes);
  // Objects have an outline each, or numbers from 1 on.
  const LabelRule& rule = images.catalog().recipe().labels;
  if (rule.from == LabelsFrom::geojson) trial.classes_of_objects = trial.classes;
  std::erase(trial.classes_of_objects, rule.rest);
  for (const auto& [name, values] : rule.values) {
    if (values.text().starts_with("1-")) trial.classes_of_objects.push_back(name);
  }
}

void PixelTest::set_target(Target target) {
  trial.target = target;
  if (task_of(target).has_depths) trial.classes_of_objects.clear();  // they may touch
}

ImageTest::ImageTest(std::string name, std::uint32_t group, std::size_t classes, bool is_shown)
    : name_(std::move(name)), group_(group), map_{PixelCounts(classes)}, is_shown_(is_shown) {}

void ImageTest::add(const DecodedSource& pixels, const Box& box, const Image& labels,
                    const Image& predicted) {
  PixelCounts counts(map_.counts.classes());
  Image compared = predicted.clone();
  for (std::int64_t y = 0; y < box.height; ++y) {
    for (std::int64_t x = 0; x < box.width; ++x) {
      if (labels.row(y)[x] != kUnlabelled) {
        counts.add(labels.row(y)[x], predicted.row(y)[x]);
      } else {
        compared.row(y)[x] = kUnlabelled;
      }
    }
  }
  if (joined_.empty())
    joined_.assign(
        2, LabelImage::filled(extent_of(pixels).width, extent_of(pixels).height, kUnlabelled));
  const std::size_t tile =
      static_cast<std::size_t>(box.y / LabelImage::kTile) * joined_[0].tiles_per_row() +
      static_cast<std::size_t>(box.x / LabelImage::kTile);
  joined_[0].set(tile, labels);
  joined_[1].set(tile, compared);
  area_ += static_cast<double>(box.width * box.height);
  map_.counts.add(counts);
  double commonest = 0;
  for (std::size_t c = 0; c < counts.classes(); ++c)
    commonest = std::max(commonest, counts.labelled(c));
  const double variety = counts.all() - commonest;
  if (counts.all() == 0) return;
  const auto example = [&] {
    return MapExample{name_, on_screen(mirrored_part(pixels, box)), labels.clone(),
                      predicted.clone()};
  };
  if (const double mistakes = counts.all() * (1 - counts.accuracy()); mistakes > mistakes_) {
    mistakes_ = mistakes;
    mistaken_ = example();
  }
  if (!is_shown_ || variety <= variety_) return;
  variety_ = variety;
  example_ = example();
}

ObjectMap objects_within(ObjectMap objects, const LabelImage& labels) {
  ObjectMap placed = objects;
  placed.classify(labels);
  std::set<std::uint32_t> outside;
  for (const MapObject& one : placed.objects()) {
    if (one.class_number == kUnlabelled) outside.insert(one.number);
  }
  objects.erase_if([&](const MapObject& one) { return outside.contains(one.number); },
                   ObjectMap::Numbers::of_keys);
  return objects;
}

void ImageTest::add_objects(const DecodedSource& pixels, ObjectMap labelled, ObjectMap found) {
  const LabelImage& labels = joined_.at(0);
  objects_ = {objects_within(std::move(labelled), labels),
              objects_within(std::move(found), labels)};
  const ObjectMatch match = match_objects(objects_[0], objects_[1]);
  map_.objects = match.counts;
  const std::array fates{&match.of_labelled, &match.of_found};
  std::map<std::pair<std::int64_t, std::int64_t>, int> in_tiles;  // mistakes first, then objects
  for (std::size_t side = 0; side < 2; ++side) {
    for (std::size_t i = 0; i < fates[side]->size(); ++i) {
      const Box& box = objects_[side].objects()[i].box;
      in_tiles[{box.y / LabelImage::kTile, box.x / LabelImage::kTile}] +=
          (*fates[side])[i] == ObjectFate::matched ? 1 : 100;
    }
  }
  const auto [row, column] = in_tiles.empty()
                                 ? std::pair<std::int64_t, std::int64_t>()
                                 : std::ranges::max_element(in_tiles, {}, [](const auto& one) {
                                     return one.second;
                                   })->first;
  const Box box = labels.box_of(static_cast<std::size_t>(row) * labels.tiles_per_row() +
                                static_cast<std::size_t>(column));
  const auto outlines = [&](std::size_t side) {
    return objects_[side].outlines_in(
        box, [&](std::size_t i) { return static_cast<std::uint8_t>((*fates[side])[i]); }, 2);
  };
  const auto example = [&] {
    return MapExample{name_, on_screen(mirrored_part(pixels, box)), outlines(0), outlines(1)};
  };
  mistaken_ = example();
  if (is_shown_) example_ = example();
}

void ImageTest::measure_regions() {
  const std::vector<LabelImage> both = std::exchange(joined_, {});
  const std::vector<ObjectMap> objects = std::exchange(objects_, {});
  if (map_.counts.all() < kCompleteShare * area_) return;
  for (std::size_t side = 0; side < both.size(); ++side) {
    const MapRegions regions = objects.empty() ? connected_regions(both[side], kLeastRegionArea)
                                               : measure_shapes(objects[side], both[side]);
    auto& sizes = side == 0 ? map_.labelled_sizes : map_.mapped_sizes;
    for (std::size_t c = 0; c < map_.counts.classes(); ++c)
      sizes.emplace_back(regions, c, map_.counts.all());
  }
}

void ImageTest::move_to(PixelTest& test, std::optional<double> coverage,
                        std::optional<std::uint32_t> fold) {
  if (map_.counts.all() == 0) return;
  map_.coverage = coverage.value_or(map_.counts.all() / area_);
  if (!mistaken_.pixels.empty()) test.mistaken.emplace_back(map_.score(), std::move(mistaken_));
  test.trial.names.push_back(std::move(name_));
  test.trial.groups.push_back(group_);
  test.trial.maps.push_back(std::move(map_));
  if (fold) test.trial.folds.push_back(*fold);
  if (is_shown_) test.examples.push_back(std::move(example_));
}

ImageTests::ImageTests(const LabelledImages& images, const std::vector<std::uint32_t>& sources,
                       const std::vector<std::string>& classes, std::size_t variants)
    : all_(classes, images) {
  constexpr std::uint64_t kExamples = 6;
  all_.trial.group_names = images.data().group_names;
  const std::vector<std::uint64_t> shown = scattered(sources.size(), kExamples);
  for (std::size_t i = 0; i < sources.size() * variants; ++i) {
    const std::uint32_t source = sources[i / variants];
    tests_[source].emplace_back(std::string(images.catalog().sources().name(source)),
                                images.data().groups[source], classes.size(),
                                std::ranges::binary_search(shown, i / variants));
  }
}

// It is not known yet which of an image's tests will count, so one stays while it could be worst.
void ImageTests::complete(std::uint32_t source) {
  const std::span<ImageTest> tests = of(source);
  for (ImageTest& test : tests) test.measure_regions();
  if (tests.front().counts().all() == 0) return;
  const auto range_of = [](std::span<ImageTest> some) {
    const auto score = [](const ImageTest& one) { return one.map().score(); };
    const auto [least, most] = std::ranges::minmax_element(some, {}, score);
    return std::pair(score(*least), score(*most));
  };
  const std::lock_guard lock(mutex_);
  worst_.push_back(tests);
  double bound = 1;
  for (const std::span<ImageTest> one : worst_) bound = std::min(bound, range_of(one).second);
  std::erase_if(worst_, [&](std::span<ImageTest> one) {
    if (range_of(one).first <= bound && range_of(one).first < 1) return false;
    for (ImageTest& test : one) test.forget_mistakes();
    return true;
  });
}

PixelTest ImageTests::joined(const Move& move) && {
  PixelTest test = std::move(all_);
  for (auto& [source, own] : tests_) move(source, own, test);
  if (test.mistaken.empty()) return test;
  MapExample worst = std::move(std::ranges::min_element(test.mistaken, {}, [](const auto& one) {
                                 return one.first;
                               })->second);
  test.mistaken.clear();
  std::erase_if(test.examples, [&](const MapExample& one) { return one.name == worst.name; });
  test.examples.insert(test.examples.begin(), std::move(worst));
  return test;
}

VerdictWarning warning_of_sample(double share, bool more_time_helps) {
  return {"sampled", "Only " + percent_text(share) +
                         " of the labelled parts were tested, with some of every class, so "
                         "the area fractions here are not those of whole images. " +
                         (more_time_helps ? "Give it more minutes, or test" : "Test") +
                         " other images with frag eval."};
}

VerdictWarning warning_of_one_group() {
  return {"one_group", "All images show one specimen, so the maps of others may be worse."};
}

PixelTest test_pixels(PixelClassifier& classifier, const LabelledImages& images, int views) {
  const std::vector<std::string>& classes = classifier.card.classes;
  const std::vector<std::uint32_t>& sources = images.sources();
  ImageTests tests(images, sources, classes);
  std::atomic<std::uint64_t> unfamiliar = 0;
  images.for_each(sources, &classifier.card, "measure", [&](const Picture& picture) {
    const std::uint32_t source = picture.source.value();
    const PixelLabels labels = images.labels_of(source, extent_of(*picture.pixels), classes);
    const PixelMap made = map_pixels(classifier, *picture.pixels, {.views = views});
    const LabelImage& map = made.labels;
    if (made.unfamiliar > 1) ++unfamiliar;
    for (std::size_t tile = 0; tile < map.tiles(); ++tile) {
      const Box box = map.box_of(tile);
      tests.of(source).front().add(*picture.pixels, box, labels.part(box), map.part(box));
    }
    if (made.depths) {
      const Separation how =
          separation_for(classifier.card, separated_by(classifier.card), &*made.depths);
      tests.of(source).front().add_objects(*picture.pixels, images.objects_of(source, labels),
                                           separate_objects(map, how).objects);
    }
    tests.complete(source);
  });
  PixelTest test = std::move(tests).joined(
      [](std::uint32_t, auto own, PixelTest& all) { own.front().move_to(all); });
  test.set_target(classifier.card.target);
  test.trial.guessed_shares = classifier.shares;
  test.trial.is_foreign = is_foreign_batch(unfamiliar, sources.size());
  test.verdict = judge(test.trial);
  warn_if_seen(test.verdict, count_seen(sources, classifier.card, images.catalog()));
  return test;
}

}  // namespace frag::trainer
