// SPDX-License-Identifier: Apache-2.0
//
// The networks of a classifier, which turn each view or fragment into a row of numbers: its
// features, its probabilities, or both. That is the work that a grid takes of their predictions.
#pragma once

#include <span>
#include <vector>

#include "trainer/model/classifier.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {

// An ordinary network has the one scale 0.
InputShape input_at(const Classifier& classifier, std::size_t scale);

// What an ordinary network is asked for. Views always give their features alone.
struct RowsWanted {
  int symmetries = 1;  // the `views` of Network::probabilities()
  bool features = false;
};

class ViewRows final : public ParcelModel {
 public:
  // The classifier must outlive it. `precision` is what Classifier::pack() has returned.
  ViewRows(Classifier& classifier, RowsWanted wanted, Precision precision = Precision::full);

  std::size_t width(std::size_t scale) const { return feature_width(scale) + probability_width_; }
  // [views, width()] row by row.
  std::vector<float> rows_of(const FragmentSet& set, std::size_t scale) const;
  // Empty if the rows have none.
  std::vector<float> features_in(std::span<const float> rows, std::size_t scale) const;
  std::vector<float> probabilities_in(std::span<const float> rows, std::size_t scale) const;
  // Of one core for a view of each scale, as estimated.
  std::vector<double> seconds() const;
  // For a worker to compute rows_of(), as the blob "rows".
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
