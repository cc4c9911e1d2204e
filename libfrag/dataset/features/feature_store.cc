// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/features/feature_store.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/dataset/withdrawn.h"
#include "libfrag/image/render.h"

namespace frag {
namespace {

std::string text_of_tiling(const Catalog& catalog) {
  const TilingSpec spec = catalog.recipe().tiling();
  Json facts{kRendererVersion, name_of(spec.fit), spec.tile, spec.stride, name_of(spec.anchor)};
  for (const Angle& angle : catalog.angles()) facts.push_back({angle.cosine, angle.sine});
  // The digests of samples in tars are those of their files.
  if (catalog.packing() != nullptr) facts.push_back(static_cast<int>(catalog.decoder()));
  return facts.dump();
}

}  // namespace

std::string pixels_key(const Source& source) {
  return Json{source.pixels, source.width, source.height, source.channels, source.bits}.dump();
}

FragmentPlaces::FragmentPlaces(const Catalog& catalog)
    : catalog_(catalog), tiling_(text_of_tiling(catalog)) {}

FeatureKey FragmentPlaces::operator()(FragmentId id) {
  if (id < first_ || id >= end_) {
    const Source source = catalog_.sources()[catalog_.locate(id).source];
    series_ = xxh3_128_hex(pixels_key(source) + tiling_);
    marks_ = marks_of(source);
    first_ = source.first_fragment;
    end_ = first_ + source.fragments;
  }
  return {series_, static_cast<std::int64_t>(id - first_), marks_};
}

FeatureStore::FeatureStore(EncoderFolder folder, Damage damage, std::optional<EncoderFolder> twin)
    : folder_(std::move(folder)), damage_(damage), twin_(std::move(twin)) {}

std::span<const float> FeatureStore::find(const FeatureKey& place) {
  move_to(place);
  if (auto row = of_twin_.extract(place.number))
    changed_ = block_.insert(std::move(row)).inserted || changed_;
  const auto found = block_.find(place.number);
  return found == block_.end() ? std::span<const float>() : found->second;
}

std::vector<float> FeatureStore::read(const Catalog& catalog, std::span<const FragmentId> ids) {
  FragmentPlaces place_of(catalog);
  std::vector<std::size_t> order(ids.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {}, [&](std::size_t i) { return ids[i]; });
  const auto width = static_cast<std::size_t>(folder_.width());
  std::vector<float> rows(ids.size() * width);
  for (const std::size_t i : order) {
    const std::span<const float> row = find(place_of(ids[i]));
    if (row.empty()) {
      throw Error(Errc::not_found,
                  "the features of fragment " + std::to_string(ids[i]) + " are not in " +
                      folder_.path().string() +
                      "; run `frag embed` for its split and angle, with all parts");
    }
    std::ranges::copy(row, rows.data() + i * width);
  }
  return rows;
}

void FeatureStore::add(const FeatureKey& place, std::span<const float> features) {
  move_to(place);
  block_[place.number].assign(features.begin(), features.end());
  changed_ = true;
}

void FeatureStore::flush() {
  if (std::exchange(changed_, false)) write_feature_file(folder_, name_, marks_, block_);
}

void FeatureStore::move_to(const FeatureKey& place) {
  std::string name = place.series + "-" + std::to_string(place.number / kBlock);
  if (name == name_) return;
  flush();
  name_.clear();  // if reading fails
  block_ = read_feature_file(folder_, name, damage_);
  if (twin_) of_twin_ = read_feature_file(*twin_, name, Damage::unsaid);
  name_ = std::move(name);
  marks_ = place.marks;
}

}  // namespace frag
