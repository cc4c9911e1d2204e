// SPDX-License-Identifier: Apache-2.0
//
// Measures the areas and objects of a model's maps or of given masks, and writes tables and files.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "trainer/prediction/input/picture_groups.h"
#include "trainer/prediction/objects/object_output.h"
#include "trainer/prediction/output/point_draw.h"
#include "trainer/prediction/predict_run.h"

namespace frag::trainer {

class MapRun : public PredictRun {
 protected:
  // The arguments must outlive it. `name` is the model's, and `labels` is the rule of its training.
  MapRun(const std::string& name, const ModelCard& card, const LabelRule& labels,
         const PredictInput& input, const PredictOptions& options);

  // How one image gets its map.
  struct Mapping {
    std::shared_ptr<ImageParts> parts;
    // Returns the map and sets the image's remarks. Called once after the last part, on any thread.
    std::function<PixelMap(std::vector<PictureRemark>& remarks)> finish;
  };

  const std::vector<std::string>& classes() const { return card().classes; }
  Separated separated() const final { return objects_.separated(); }
  bool counts_all_classes() const { return counted_.has_all(); }

 private:
  struct Analysed;

  virtual Mapping map(const Picture& picture, bool with_probabilities) = 0;
  // Called after the last image, to log how far the maps can be trusted.
  virtual void remark_on_model() {}

  std::string begin() final;
  ImageWork work_on(const Picture& picture) final;
  void add(ImageOutcome outcome) final;
  Json finish() final;

  std::string obstacle(const Picture& picture) const;
  std::string group_of(const Picture& picture) const;
  ImageOutcome conclude(const Picture& picture, const std::string& group, Analysed found);
  Prediction prediction_of(const Picture& picture, const PixelMap& map,
                           std::vector<PictureRemark>& remarks);
  void remark_on_scope(const Picture& picture, const PictureFiles::Written& written,
                       std::vector<PictureRemark>& found) const;
  void write_points(PointDraw& points);

  const LabelRule& labels_;
  const std::vector<PaletteEntry> palette_;
  const PictureGroups group_rule_;
  const CountedClasses counted_;
  ObjectOutput objects_;
  ShownImages shown_in_result_{PlaceKind::result, options().result_folder};
  std::optional<PointDraw> points_;
  std::optional<TableOutput> by_group_;
  ClassAreas all_{counted_};
  std::map<std::string, ClassAreas> groups_;
  std::map<std::string, std::vector<std::uint64_t>> counts_of_groups_;
  std::set<std::string> stacked_groups_;
};

}  // namespace frag::trainer
