// SPDX-License-Identifier: Apache-2.0
//
// Runs a classifier's networks, which turn each view or fragment into a row of numbers: its
// features, its probabilities, or both. This is the part of a prediction that a grid can compute.
#pragma once

#include <span>
#include <vector>

#include "trainer/model/classifier.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {

// Returns the edge, channels and bits of a view at `scale`, which is 0 for a network of fragments.
InputShape input_at(const Classifier& classifier, std::size_t scale);

// What the rows of a network of fragments must hold. With views, rows hold only features.
struct RowsWanted {
  int symmetries = 1;  // the `views` of Network::probabilities()
  bool features = false;
};

class ViewRows final : public ParcelModel {
 public:
  // The classifier must outlive it. `precision` is what Classifier::pack() has returned.
  ViewRows(Classifier& classifier, RowsWanted wanted, Precision precision = Precision::full);

  std::size_t width(std::size_t scale) const { return feature_width(scale) + probability_width_; }
  // Runs the network of `scale` on `set`, and returns [views, width()] row by row.
  std::vector<float> rows_of(const FragmentSet& set, std::size_t scale) const;
  // Extracts the features from `rows`; empty if the rows hold only probabilities.
  std::vector<float> features_in(std::span<const float> rows, std::size_t scale) const;
  std::vector<float> probabilities_in(std::span<const float> rows, std::size_t scale) const;
  // Estimates, for each scale, the seconds that one core needs for one view.
  std::vector<double> seconds() const;
  // Returns the parcel with which a worker computes rows_of(), as the blob "rows".
  Parcel parcel_of(const FragmentSet& set, std::size_t scale) const;

  std::string weights() const override { return classifier_.weights(); }
  Json calls() override;
  bool is_shared() const override { return has_views_; }
  ComputedPart answer(const Json& order, const Image& pixels) override;
  void require_whole(const Json& order, const ComputedPart& answer) const override;
  std::string fault_of(const Json& order, const Image& pixels, const ComputedPart& answer,
                       std::uint64_t choice) override;

 private:
  std::size_t scales() const { return has_views_ ? classifier_.heads.size() : 1; }
  Network& network_at(std::size_t scale) const;
  std::size_t feature_width(std::size_t scale) const;
  std::size_t scale_in(const Json& order) const;
  FragmentSet views_in(const Image& sheet, std::size_t scale,
                       std::span<const std::uint64_t> numbers) const;

  Classifier& classifier_;
  const int symmetries_;
  const Precision precision_;
  const bool has_views_, has_features_;
  const std::size_t probability_width_;
};

}  // namespace frag::trainer
