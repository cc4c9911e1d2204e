// SPDX-License-Identifier: Apache-2.0
//
// A disk cache of a network's features for fragments and views: it computes and stores those that
// are missing. One thread at a time, except for of_views() within Network::side_by_side().
#pragma once

#include <chrono>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/features/feature_store.h"
#include "trainer/nn/network.h"

namespace frag::trainer {

// Where a network's features are kept.
struct FeatureHome {
  std::string root;       // empty: default_features_folder(), which has a size limit
  Json facts;             // all that decides the features, apart from the pixels
  std::string name;       // the encoder's name, for display
  Json twin{};            // the facts of another folder with equal features; null: none
  bool required = false;  // a folder that cannot be written is an error; otherwise it is logged
};

// All that decides the features of a network, apart from its weights and the pixels.
Json facts_of_features(const ModelCard& card, Precision precision);

// A FeatureHome in `root`, keyed by a digest of the layers' weights, whichever file they came from.
FeatureHome home_of_layers(const Network& network, Precision precision, const std::string& root);

class FeatureKeeper {
 public:
  // `network` must outlive this object. Without a `home`, features are computed but not stored.
  explicit FeatureKeeper(Network& network, const std::optional<FeatureHome>& home = {});
  // Writes the unsaved features, so that a stopped command can resume.
  ~FeatureKeeper();
  FeatureKeeper(const FeatureKeeper&) = delete;
  FeatureKeeper& operator=(const FeatureKeeper&) = delete;

  // The features of `set` as a matrix [size, features], from the cache or else computed and stored.
  // Errors as Network::features(); Errc::io if the home is required.
  std::vector<float> of_fragments(const FragmentSet& set, const Catalog& catalog);
  // The features of one image's views as [size, features], cached under `series`, `numbers` and
  // `marks` as in a FeatureKey. With an empty `series`, they are computed but not cached.
  std::vector<float> of_views(const FragmentSet& set, const std::string& series,
                              const std::string& marks, std::span<const std::uint64_t> numbers);
  // Look up and store features that another machine computes. keep() throws Errc::io on failure.
  bool has(const FeatureKey& place);
  void keep(const std::vector<FeatureKey>& places, std::span<const float> rows);

  // Writes the unsaved features, and trims the default folder to its size limit.
  void finish();

  std::uint64_t computed() const { return computed_; }
  // The folder that stores the features. Call this only if FeatureHome::required was set.
  const EncoderFolder& folder() const { return store_->folder(); }

 private:
  using Compute = std::vector<float> (Network::*)(const FragmentSet&);
  std::vector<float> rows_at(const FragmentSet& set, const std::vector<FeatureKey>& places,
                             Compute compute);
  template <class Work>
  void with_store(const Work& work);

  Network& network_;
  const std::optional<FeatureHome> home_;
  const std::chrono::system_clock::time_point began_;
  std::mutex mutex_;  // guards everything below
  std::chrono::steady_clock::time_point written_{};
  std::optional<FeatureStore> store_;
  std::uint64_t limit_ = 0, computed_ = 0;
};

}  // namespace frag::trainer
