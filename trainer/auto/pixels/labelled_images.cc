// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/labelled_images.h"

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/cut/source_labels.h"
#include "trainer/model/predict/dataset_pictures.h"
#include "trainer/model/predict/predictor.h"
#include "trainer/model/predict/read_ahead.h"

namespace frag::trainer {
namespace {

SourceLabels finest_labels(const PreparedData& data, std::uint32_t source, const Box& size) {
  throw_if_stopped();
  const Catalog& catalog = data.folder->catalog();
  Recipe recipe = catalog.recipe();
  recipe.tile = kLattice;
  recipe.fit = Fit::cover;
  Source row = catalog.sources()[source];
  row.width = size.width;
  row.height = size.height;
  try {
    return read_source_labels(data.label_files[source], data.folder->open_source(source).file(),
                              recipe, row);
  } catch (const Error& error) {
    throw Error(error.code(), row.name + ": " + error.what());
  }
}

}  // namespace

Image PixelLabels::part(const Box& box) const {
  Image numbers(box.width, box.height, 1);
  for (std::int64_t y = 0; y < box.height; ++y) {
    for (std::int64_t x = 0; x < box.width; ++x)
      numbers.row(y)[x] = numbers_[map_.of_pixel(box.x + x, box.y + y)];
  }
  return numbers;
}

LabelledImages::LabelledImages(const PreparedData& data, std::vector<std::uint32_t> sources)
    : data_(data), sources_(std::move(sources)) {}

std::vector<std::string> LabelledImages::classes() const {
  std::vector<std::string> named = named_classes(catalog().recipe().labels);
  if (!named.empty()) return named;
  std::set<std::string> found;
  for (const std::uint32_t source : sources_) {
    const SourceTable& table = catalog().sources();
    const SourceLabels labels =
        finest_labels(data_, source, {0, 0, table.width(source), table.height(source)});
    found.insert(labels.classes.begin(), labels.classes.end());
  }
  if (found.size() > kMaxMapClasses) {
    throw Error(Errc::bad_input, "the outlines have " + format_count(found.size()) +
                                     " classes; list up to 255 in labels.classes");
  }
  return {found.begin(), found.end()};
}

PixelLabels LabelledImages::labels_of(std::uint32_t source, const Box& size,
                                      const std::vector<std::string>& classes) const {
  SourceLabels labels = finest_labels(data_, source, size);
  std::vector<std::uint8_t> numbers(LabelMap::kNone + 1, LabelMap::kNone);
  for (std::size_t i = 0; i < labels.classes.size(); ++i) {
    const auto found = std::ranges::find(classes, labels.classes[i]);
    if (found == classes.end()) {
      throw Error(Errc::bad_input, std::string(catalog().sources().name(source)) + ": its class " +
                                       is_none_of(labels.classes[i], classes));
    }
    numbers[i] = static_cast<std::uint8_t>(found - classes.begin());
  }
  return {std::move(labels.map), std::move(numbers)};
}

void LabelledImages::for_each(const std::vector<std::uint32_t>& sources, const ModelCard* card,
                              const std::string& phase,
                              const std::function<void(const Picture&)>& work) const {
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
          work(pictures[i]);
          progress.add(1);
        });
      },
      [](const std::string& name, const std::string& reason) {
        throw Error(Errc::bad_input, name + ": " + reason);
      },
      [] {});
}

}  // namespace frag::trainer
