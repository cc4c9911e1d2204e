// SPDX-License-Identifier: Apache-2.0
//
// The features of fragments and views: the kept ones, or else computed and kept. One thread at a
// time, except that of_views() may be called within Network::side_by_side().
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
  std::string root;       // empty: usual_features_folder(), which has a limit of size
  Json facts;             // as for EncoderFolder::create()
  std::string name;       // the same
  Json twin{};            // the facts of another folder with equal features; null: none
  bool required = false;  // else a folder that cannot be written is only noted
};

// All that decides the features of a network, apart from its weights and the pixels.
Json facts_of_features(const ModelCard& card, Precision precision);

// Known by the numbers of its layers, whichever file they came from.
FeatureHome home_of_layers(const Network& network, Precision precision, const std::string& root);

class FeatureKeeper {
 public:
  // `network` must outlive it. Without a home it keeps nothing.
  explicit FeatureKeeper(Network& network, const std::optional<FeatureHome>& home = {});
  // Writes what is left, so that a stopped command resumes with it.
  ~FeatureKeeper();
  FeatureKeeper(const FeatureKeeper&) = delete;
  FeatureKeeper& operator=(const FeatureKeeper&) = delete;

  // [size, features] row by row. Errors as Network::features(); Errc::io if the home is required.
  std::vector<float> of_fragments(const FragmentSet& set, const Catalog& catalog);
  // The same for the views of one image, with these numbers in `series`. Empty: it is unknown.
  // `marks` are those of a FeaturePlace.
  std::vector<float> of_views(const FragmentSet& set, const std::string& series,
                              const std::string& marks, std::span<const std::uint64_t> numbers);
  // For features that another machine computes. keep() throws Errc::io if they cannot be kept.
  bool has(const FeaturePlace& place);
  void keep(const std::vector<FeaturePlace>& places, std::span<const float> rows);

  // Writes what is left, and trims the usual folder.
  void finish();

  std::uint64_t computed() const { return computed_; }
  // Only if the home is required.
  const EncoderFolder& folder() const { return store_->folder(); }

 private:
  using Compute = std::vector<float> (Network::*)(const FragmentSet&);
  std::vector<float> rows_at(const FragmentSet& set, const std::vector<FeaturePlace>& places,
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
