// SPDX-License-Identifier: Apache-2.0
//
// One prediction by any kind of model: it opens the images, has their parts computed, writes the
// table, and logs what was left out. Make one on the stack for each call.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "frag/model.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/report/table_output.h"
#include "trainer/prediction/image_parts.h"
#include "trainer/prediction/input/predict_input.h"
#include "trainer/prediction/output/picture_files.h"
#include "trainer/prediction/output/remark_list.h"
#include "trainer/prediction/output/result_folder.h"
#include "trainer/prediction/predict_progress.h"

namespace frag::trainer {

// A model's work on one image.
struct ImageWork {
  std::shared_ptr<ImageParts> parts;
  // Writes the image's files. Called after the last part, in image order, on the run's own thread.
  std::function<ImageOutcome()> conclude;
  // Optional work before `conclude`. Called on any thread, in parallel with that of other images.
  std::function<void()> analyse{};
};

// How a model computes its parts.
struct Computing {
  ParcelModel* model;  // null for given masks
  Precision precision;
  Json options = Json::object();  // what a worker needs to make the same ParcelModel
};

// Returns a list of {"image", "reason"}, as the JSON output of every command of a model has it.
Json json_of_skipped(const std::vector<SkippedImage>& images);

class PredictRun {
 public:
  PredictRun(const PredictRun&) = delete;
  PredictRun& operator=(const PredictRun&) = delete;
  virtual ~PredictRun() = default;

  Predictions run();

 protected:
  // `card`, `input` and `options` must outlive it. Errc::usage for an invalid option.
  PredictRun(const ModelCard& card, const PredictInput& input, const PredictOptions& options,
             WayOfPredicting way);

  const ModelCard& card() const { return card_; }
  const PredictInput& input() const { return input_; }
  const PredictOptions& options() const { return options_; }
  bool has_regions() const { return has_regions_; }

  // Null unless maps or outlines are to be written.
  PictureFiles* files() { return files_ ? &*files_ : nullptr; }
  // The predictions so far. The subclass fills in the summary.
  Predictions& result() { return result_; }

  bool wants_map() const { return options_.map || options_.probability_map; }
  bool wants_thumbnail() const { return result_.images.size() < options_.thumbnails; }

  // Logs which images are out of distribution, and sets `unfamiliar_batch`. `answers` and `unit`
  // are words for the message, such as "classes" and "image".
  void warn_of_unfamiliar(const std::string& answers, const std::string& unit);
  void add_row(ImageOutcome outcome);

  // Returns the factor by which the model shrinks an image, for MeasuredResult::shrink.
  virtual std::int64_t shrink() const { return 1; }
  virtual Separated separated() const { return {}; }

 private:
  virtual Computing computing() = 0;
  // Called once the images are open. Returns the header of the table.
  virtual std::string begin() = 0;
  // Plans the work on an image. If this or the work throws Errc::bad_input, the image is left out.
  virtual ImageWork work_on(const Picture& picture) = 0;
  // Adds an image's outcome to the totals and the table. Called in order, also for resumed images.
  virtual void add(ImageOutcome outcome) = 0;
  // Called after the last image. Returns the subclass's further keys of the JSON output.
  virtual Json finish() = 0;

  // Computes parts on a grid, or one share of them, into the ResumeCache for the loop that follows.
  // Models delegate this to ComputingAhead; given masks have no parts.
  virtual void compute_ahead(const PredictReader& /*reader*/) {}
  friend class ComputingAhead;

  // Runs `step`. If it throws Errc::bad_input, returns that reason to leave its image out.
  static std::optional<Notice> attempt(const std::function<void()>& step);

  // Given masks may change between two runs, so their measurement begins again after a stop.
  bool keeps_outcomes() const { return kept_ && input_.masks.pattern.empty(); }
  Json compute_rest(const PredictReader& reader);
  void open_files();
  void keep_for_study(const ImageOutcome& outcome);
  void finish_for_study();
  void take(std::span<Picture> pictures, PredictProgress& progress);
  void compute(const Picture& picture, ImageParts& parts, PredictProgress& progress);
  bool take_kept(const std::string& file_key, const std::string& name);
  void count(ImageOutcome outcome);
  void remark_on_verdict() const;
  void leave_out(const std::string& name, const Notice& reason);
  void write_line(const std::string& line);

  const Transcript told_{};
  const ModelCard& card_;
  const PredictInput& input_;
  const PredictOptions& options_;
  const WayOfPredicting way_;
  RemarkList remarks_;
  std::optional<ResumeCache> kept_;
  std::optional<TableOutput> table_;  // gets its lines at the end, if a partial one has them before
  std::string lines_;
  std::optional<FileWriter> partial_table_;
  std::optional<PictureFiles> files_;
  bool has_regions_ = false;
  MeasuredResult measured_{options_.result_folder};
  std::map<std::string, std::string> marks_of_groups_;
  Predictions result_;
  Json rows_ = Json::array();
};

}  // namespace frag::trainer
