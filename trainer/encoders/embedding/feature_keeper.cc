// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/embedding/feature_keeper.h"

#include <algorithm>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/feature_cache.h"

namespace frag::trainer {
namespace {

constexpr std::chrono::seconds kBetweenWrites{2};

// 0.3.0 kept each batch of views under the digest of its pixels.
std::vector<float> kept_by_pixels(const EncoderFolder& folder, const FragmentSet& views) {
  Xxh3 digest;
  digest.update(std::to_string(views.shape().edge));
  digest.update({reinterpret_cast<const char*>(views.pixels(0)), views.size() * views.stride()});
  const FeatureBlock block = read_feature_file(folder, digest.hex(), FeatureDamage::noted);
  std::vector<float> rows;
  if (block.size() != views.size()) return rows;
  for (const auto& [number, row] : block) rows.insert(rows.end(), row.begin(), row.end());
  return rows;
}

}  // namespace

Json facts_of_features(const ModelCard& card, Precision precision) {
  Json facts{{"model", card.model},
             {"input", card.input},
             {"channels", card.channels},
             {"bits", card.bits},
             {"mean", card.mean},
             {"std", card.deviation},
             {"precision", name_of(precision)}};
  if (!card.depths.empty()) facts["depths"] = card.depths;
  if (card.pads) facts["pad"] = true;
  if (card.norm_epsilon) facts["norm_epsilon"] = *card.norm_epsilon;
  if (card.model == kTransformer) facts["transformer"] = to_json(card.transformer);
  return facts;
}

FeatureHome home_of_layers(const Network& network, Precision precision, const std::string& root) {
  const ModelCard& card = network.card();
  Json facts = facts_of_features(card, precision);
  facts["layers"] = network.digest_of_layers();
  return {root, facts, "views: " + join(card.seen.published, ", ")};
}

template <class Work>
void FeatureKeeper::with_store(const Work& work) {
  try {
    work();
  } catch (const Error& error) {
    if (home_->required || (error.code() != Errc::io && error.code() != Errc::not_found)) throw;
    tell_status(std::string("features are not cached: ") + error.what());
    store_.reset();
  }
}

FeatureKeeper::FeatureKeeper(Network& network, const std::optional<FeatureHome>& home)
    // The times of files come from a coarser clock.
    : network_(network), home_(home), began_(std::chrono::system_clock::now() - kBetweenWrites) {
  if (!home) return;
  const std::string root = home->root.empty() ? default_features_folder().string() : home->root;
  if (home->root.empty()) limit_ = feature_cache_limit();
  const std::int64_t width = network.feature_count();
  with_store([&] {
    store_.emplace(
        EncoderFolder::create(root, home->facts, width, home->name),
        home->required ? FeatureDamage::unsaid : FeatureDamage::noted,
        home->twin.is_null() ? std::nullopt : EncoderFolder::find(root, home->twin, width));
  });
}

FeatureKeeper::~FeatureKeeper() {
  try {
    if (store_) store_->flush();
  } catch (const std::exception& error) {
    tell_status(std::string("the last features are not kept: ") + error.what());
  }
}

std::vector<float> FeatureKeeper::of_fragments(const FragmentSet& set, const Catalog& catalog) {
  std::vector<FeatureKey> places(set.size());
  std::ranges::transform(set.ids(), places.begin(), FragmentPlaces(catalog));
  return rows_at(set, places, &Network::features);
}

std::vector<float> FeatureKeeper::of_views(const FragmentSet& set, const std::string& series,
                                           const std::string& marks,
                                           std::span<const std::uint64_t> numbers) {
  if (series.empty()) return network_.view_features(set);
  std::vector<float> rows;
  if (const std::lock_guard lock(mutex_); store_)
    with_store([&] { rows = kept_by_pixels(store_->folder(), set); });
  if (!rows.empty()) return rows;
  std::vector<FeatureKey> places;
  for (const std::uint64_t number : numbers)
    places.push_back({series, static_cast<std::int64_t>(number), marks});
  return rows_at(set, places, &Network::view_features);
}

std::vector<float> FeatureKeeper::rows_at(const FragmentSet& set,
                                          const std::vector<FeatureKey>& places, Compute compute) {
  const auto width = static_cast<std::size_t>(network_.feature_count());
  std::vector<float> rows(set.size() * width);
  std::vector<std::uint32_t> missing;
  std::unique_lock lock(mutex_);
  for (std::uint32_t i = 0; i < set.size(); ++i) {
    std::span<const float> kept;
    if (store_) with_store([&] { kept = store_->find(places[i]); });
    if (kept.empty()) missing.push_back(i);
    std::ranges::copy(kept, &rows[i * width]);
  }
  lock.unlock();
  const std::vector<float> fresh = (network_.*compute)(set.subset(missing));
  lock.lock();
  computed_ += missing.size();
  for (std::size_t k = 0; k < missing.size(); ++k) {
    const std::span<const float> row = std::span(fresh).subspan(k * width, width);
    std::ranges::copy(row, &rows[missing[k] * width]);
    if (store_) with_store([&] { store_->add(places[missing[k]], row); });
  }
  // Often enough that a kill loses little.
  if (const auto now = std::chrono::steady_clock::now();
      store_ && now - written_ >= kBetweenWrites) {
    with_store([&] { store_->flush(); });
    written_ = now;
  }
  return rows;
}

bool FeatureKeeper::has(const FeatureKey& place) {
  bool is_kept = false;
  if (store_) with_store([&] { is_kept = !store_->find(place).empty(); });
  return is_kept;
}

void FeatureKeeper::keep(const std::vector<FeatureKey>& places, std::span<const float> rows) {
  if (!store_) {
    throw Error(
        Errc::io,
        "there is no place for the features of the grid; name a folder with <features>"_spelled);
  }
  const auto width = static_cast<std::size_t>(network_.feature_count());
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (!store_->find(places[i]).empty()) continue;  // this machine was faster
    store_->add(places[i], rows.subspan(i * width, width));
    ++computed_;
  }
  store_->flush();
}

void FeatureKeeper::finish() {
  if (store_) with_store([&] { store_->flush(); });
  if (!store_ || !home_->root.empty() || computed_ == 0) return;
  if (const std::uint64_t removed = trim_features(default_features_folder(), limit_, began_)) {
    tell_status("the cache of features was over " + format_bytes(limit_) + ", so the oldest " +
                format_bytes(removed) +
                " were removed; <features> names a folder without a limit"_spelled);
  }
}

}  // namespace frag::trainer
