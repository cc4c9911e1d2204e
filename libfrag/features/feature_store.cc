// SPDX-License-Identifier: Apache-2.0
#include "libfrag/features/feature_store.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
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

FeatureStore::FeatureStore(EncoderFolder folder, const Catalog& catalog, Damage damage)
    : folder_(std::move(folder)),
      catalog_(catalog),
      damage_(damage),
      tiling_(text_of_tiling(catalog)) {}

std::span<const float> FeatureStore::find(FragmentId id) {
  const std::int64_t number = move_to(id);
  const auto found = block_.find(number);
  return found == block_.end() ? std::span<const float>() : found->second;
}

std::vector<float> FeatureStore::read(std::span<const FragmentId> ids) {
  std::vector<std::size_t> order(ids.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {}, [&](std::size_t i) { return ids[i]; });
  const auto width = static_cast<std::size_t>(folder_.width());
  std::vector<float> rows(ids.size() * width);
  for (const std::size_t i : order) {
    const std::span<const float> row = find(ids[i]);
    if (row.empty()) {
      throw Error(Errc::not_found,
                  "the features of fragment " + std::to_string(ids[i]) + " are not in " +
                      folder_.path().string() +
                      "; run `fragtrain embed` for its split and angle, with all parts");
    }
    std::ranges::copy(row, rows.data() + i * width);
  }
  return rows;
}

void FeatureStore::add(FragmentId id, std::span<const float> features) {
  const std::int64_t number = move_to(id);
  block_[number].assign(features.begin(), features.end());
  changed_ = true;
}

void FeatureStore::flush() {
  if (std::exchange(changed_, false)) write_feature_file(folder_, name_, block_);
}

std::int64_t FeatureStore::move_to(FragmentId id) {
  if (id < first_ || id >= end_) {
    flush();
    const Source source = catalog_.sources()[catalog_.locate(id).source];
    const std::uint64_t block = (id - source.first_fragment) / kBlock;
    const Json pixels{source.pixels, source.width, source.height, source.channels, source.bits};
    name_ = xxh3_128_hex(pixels.dump() + tiling_) + "-" + std::to_string(block);
    end_ = 0;  // if reading fails
    block_ = read_feature_file(folder_, name_, damage_);
    first_of_source_ = source.first_fragment;
    first_ = first_of_source_ + block * kBlock;
    end_ = std::min(first_ + kBlock, first_of_source_ + source.fragments);
  }
  return static_cast<std::int64_t>(id - first_of_source_);
}

}  // namespace frag
