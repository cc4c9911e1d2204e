// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/labelled_images.h"

#include <algorithm>
#include <atomic>
#include <set>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/model/predict/predictor.h"
#include "trainer/prediction/input/dataset_pictures.h"
#include "trainer/prediction/input/read_ahead.h"

namespace frag::trainer {

LabelledImages::LabelledImages(const PreparedData& data, std::vector<std::uint32_t> sources)
    : data_(data), sources_(std::move(sources)) {}

std::vector<std::string> LabelledImages::classes() const {
  std::vector<std::string> named = named_classes(catalog().recipe().labels);
  if (!named.empty()) return named;
  catalog().require_masks();
  std::set<std::string> found;
  for (const std::uint32_t source : sources_) {
    for (const MaskClass& one : catalog().sources().mask(source)->classes) found.insert(one.name);
  }
  return {found.begin(), found.end()};
}

PixelLabels LabelledImages::labels_of(std::uint32_t source, const Box& size,
                                      const std::vector<std::string>& classes) const {
  throw_if_stopped();
  LabelImage mask = data_.folder->read_mask(source);
  PerLabel<std::uint8_t> numbers;
  numbers.fill(kUnlabelled);
  for (const MaskClass& one : catalog().sources().mask(source)->classes) {
    const auto found = std::ranges::find(classes, one.name);
    if (found == classes.end()) {
      throw Error(Errc::bad_input, std::string(catalog().sources().name(source)) + ": its class " +
                                       is_none_of(one.name, classes));
    }
    numbers[catalog().mask_number(one)] = static_cast<std::uint8_t>(found - classes.begin());
  }
  mask.renumber(numbers);
  return {std::move(mask), size};
}

ObjectMap LabelledImages::objects_of(std::uint32_t source, const PixelLabels& labels) const {
  ObjectMap objects = data_.folder->read_objects(source).objects;
  objects.classify(labels.mask);
  return objects.resized(labels.image.width, labels.image.height);
}

double LabelledImages::coverage_of(std::uint32_t source) const {
  const SourceTable& table = catalog().sources();
  return 1 - static_cast<double>(catalog().mask_areas(source).back()) /
                 static_cast<double>(table.width(source) * table.height(source));
}

bool LabelledImages::are_one_group(const std::vector<std::uint32_t>& sources) const {
  return std::ranges::all_of(sources, [&](std::uint32_t one) {
    return data_.groups[one] == data_.groups[sources.front()];
  });
}

std::vector<std::uint32_t> LabelledImages::folds_of(const std::vector<std::uint32_t>& sources,
                                                    std::uint64_t seed) const {
  const bool divides = are_one_group(sources);
  Items items;
  for (const std::uint32_t source : sources)
    items.all.push_back({.sources = {source}, .group = divides ? source : data_.groups[source]});
  return trainer::folds_of(items, kPixelFolds, seed);
}

void LabelledImages::for_each(const std::vector<std::uint32_t>& sources, const ModelCard* card,
                              const std::string& phase,
                              const std::function<void(const Picture&)>& work) const {
  for_each(sources, card, phase, [&](const Picture& picture, const Advance&) { work(picture); });
}

void LabelledImages::for_each(
    const std::vector<std::uint32_t>& sources, const ModelCard* card, const std::string& phase,
    const std::function<void(const Picture&, const Advance&)>& work) const {
  PictureRules rules =
      card != nullptr ? rules_of(*card) : PictureRules{.recipe = {}, .as_cut = true};
  rules.for_views = true;
  rules.sources = sources;
  std::vector<std::unique_ptr<PictureSource>> all;
  all.push_back(open_dataset_pictures({std::shared_ptr<void>(), data_.folder.get()}, "", rules));
  Progress progress(phase, sources.size(), "images");
  read_ahead(
      all, true,
      [&](std::span<const Picture> pictures) {
        for_each_picture(pictures, [&](std::size_t i) {
          std::atomic<double> done = 0;
          work(pictures[i], [&](double share) { progress.within(done += share); });
          progress.add(1);
        });
      },
      [](const std::string& name, const Notice& reason) {
        throw Error(Errc::bad_input, reason.after(name + ": "));
      },
      [] {});
}

}  // namespace frag::trainer
