// SPDX-License-Identifier: Apache-2.0
//
// A classifier's work on one image, in parts. Each is a run of tiles at one scale.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "trainer/model/predict/predictor.h"
#include "trainer/model/predict/view_rows.h"

namespace frag::trainer {

struct ViewingWanted {
  bool maps = false;         // also classify every tile of the scale that maps show
  bool features = false;     // also sum the features, which the ViewRows must then give
  bool passes_over = false;  // skip uniform tiles of a large image
  // If above 0, the image is mapped in tiles of this edge, each classified as a whole image.
  std::int64_t tile = 0;
  std::span<const double> seconds{};  // as ViewRows::seconds(), if seconds_of() is to be called
  // An image with more fragments than this is sampled, only until its class is certain.
  std::size_t all_up_to = SIZE_MAX;
};

// Classifies one image in parts. If the model has views, side_by_side() may compute several images.
class Viewing final : public ImageParts {
 public:
  // `predictor` and `rows` must outlive it. Errc::bad_input if the image's region has no tile.
  Viewing(Predictor& predictor, const ViewRows& rows, const Picture& picture, ViewingWanted wanted);

  std::size_t size() const override { return parts_.size(); }
  std::string name_of(std::size_t part) const override {
    return (samples_ ? "sample " : "") + std::to_string(part);
  }
  double seconds_of(std::size_t part) const override;
  ComputedPart compute(std::size_t part, Parcel* parcel) const override;
  bool needs(std::size_t part) const override;
  bool decides(std::size_t part) const override;
  void take(std::size_t part, const ComputedPart& result) override;
  double passed_over() const override { return passed_views_ / taken_views_; }

  // These return the results. Call them after the last part has been taken.
  Viewed viewed() const;
  Predictor::Map map() const;

 private:
  // What a part's views are for: the class of the image or its fragments; a map that needs more
  // views than the class; or tiles that are each classified as a whole image.
  enum class Role : std::uint8_t { of_class, of_map, of_tiles };
  struct Part {
    Role role;
    std::size_t scale;
    std::vector<std::uint64_t> views;  // of_tiles counts the views of each tile in turn
  };

  void add_parts(Role role, std::size_t scale, std::span<const std::uint64_t> views);
  void plan_sample();
  void plan_views();
  void plan_tiles();
  FragmentSet render(const Part& part, std::span<const std::uint64_t> views) const;
  void pass_over(const Part& part, FragmentSet& set, ComputedPart& result) const;
  std::vector<float> all_rows(const ComputedPart& result, std::size_t scale);
  void absorb(std::span<const float> rows, std::size_t scale, Viewed& into) const;
  void absorb_tiles(std::span<const float> rows, const Part& part);

  Predictor& predictor_;
  const ViewRows& rows_;
  const ModelCard& card_;
  const ViewingWanted wanted_;
  Picture picture_;
  const bool is_large_;
  bool samples_ = false;         // the parts are ever larger samples of the fragments
  bool is_decided_ = false;      // the samples so far suffice for the class
  std::vector<Picture> scaled_;  // by scale; with `tile`, of one tile, and with its views alone
  std::vector<Part> parts_;
  LevelCounter levels_;
  Viewed viewed_, mapped_;          // `mapped_` only if the map needs more tiles than the class
  std::vector<Viewed> open_tiles_;  // whose last scale is still to come
  double taken_views_ = 0, passed_views_ = 0;
};

// Returns the default for ViewingWanted::tile: the training tiles' edge in this image's pixels, if
// the model learned from tiles, both pixel sizes are known and the image holds several. Else 0.
std::int64_t default_tile(const ModelCard& card, const Picture& picture);

}  // namespace frag::trainer
