// SPDX-License-Identifier: Apache-2.0
//
// Trains, opens and uses a classifier of any kind: of fragments, of views of an image or a group of
// images, or of pixels.
//
//   frag::Model model("model");
//   for (const frag::Prediction& one : model.predict({"new-images"}).images)
//     std::cout << one.name << ": " << model.classes()[one.label] << "\n";
//
// These declarations are in a second library, frag::model, which needs LibTorch. A Model belongs to
// one thread at a time. All long calls tell events (events.h), end with Errc::interrupted after
// request_stop() (stop.h), and throw only frag::Error. Options have the meaning and the limits of
// the options of `fragtrain` with these names, which is also how messages name them.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "frag/cut.h"
#include "frag/render.h"

namespace frag {

// Chooses the device ("cpu", "cuda", "cuda:1", or "auto" for a GPU if one is usable) and the
// threads (0: one per core) of the whole process. Call it before the first model is opened or
// trained. By default, all cores of the processor compute. Errc::usage if that device cannot
// compute.
void compute_on(const std::string& device, int threads = 0);

// ---- How good a model is ----

struct Score {
  double value = 0;
  std::optional<std::array<double, 2>> interval{};  // 95 %, over groups
};

struct Verdict {
  enum class Grade { unknown, chance, weak, doubtful, good };
  struct Warning {
    std::string kind;  // docs/reference/evaluation.md lists them
    std::string text;
  };

  Grade grade = Grade::unknown;
  std::string measure{};         // "balanced accuracy", "mean IoU" or "average precision"
  std::optional<Score> score{};  // absent if nothing could be held out
  double chance = 0;             // the score of guessing
  // The recall or the IoU of each class; absent for one that is untested.
  std::vector<std::optional<Score>> classes{};
  std::string unit{};  // of what was counted: "fragment", "image" or "group"
  std::uint64_t items = 0, groups = 0;
  std::vector<Warning> warnings{};
  std::string summary{};  // about ten lines for people, and the warnings
  std::string text{};     // all of it, with a table of the classes
  std::string json{};     // all figures
};

const char* name_of(Verdict::Grade grade);

// ---- Predictions ----

// An image in memory, as (height, width, channels); render.h has the layout. It gets the answer of
// a plain TIFF file with these samples: 1 channel is grey, 3 are RGB, and any other number up to 16
// are dyes. Samples have 8 or 16 bits with any of them.
struct NamedPixels {
  std::string name;
  Pixels pixels;
  std::string group{};  // a classifier of groups needs it
};

// Pairs such as {"labels", "labels.csv"}, as on a command line without the dashes.
using RecipeKeys = std::vector<std::pair<std::string, std::string>>;

struct PredictOptions {
  double pixel_size = 0;  // of the images, in micrometres; 0: what each file states
  std::string angles = "0";
  int views = 1;
  std::string channel_files{};  // empty: as in training
  std::string group{};          // the same
  std::string split{};          // of datasets; empty: all
  bool as_cut = false;
  std::filesystem::path invitation{};  // to a grid that computes

  // What each Prediction gets besides its class.
  bool shares = false;           // a classifier of pixels always gives them
  bool map = false;              // with the shares
  bool probability_map = false;  // with the map
  bool features = false;
  std::size_t thumbnails = 0;  // for this many, from the first
  bool json = false;           // for Predictions::json

  // Files and folders to write; empty: none. With any of them, the same call resumes after a stop.
  std::filesystem::path table{}, fragments_table{}, groups_table{}, points_table{};
  std::filesystem::path map_folder{}, outline_folder{};
  std::string map_form = "png";  // or "ome-tiff"
  std::string outline_form{};    // "tiles" or "regions"; empty: the usual one
  std::size_t points = 200;
  std::uint64_t seed = 1;  // of the points
  // Gets each line of the table as soon as it is known, beginning with the header.
  std::function<void(const std::string& line)> on_line{};
  // For a classifier of pixels: classes such as glass, whose area does not count in the shares.
  std::vector<std::string> leave_out{};

  RecipeKeys reading{};  // how new files differ: channels, page, range, crop and contrast
  std::string region{};  // "X,Y,WIDTH,HEIGHT", a file of outlines, or a pattern for such files
  // For a classifier of whole images: the edge of the tiles in which it maps a larger one; 0: none.
  std::optional<std::int64_t> tile{};
  bool compute_all = false;  // also even regions, such as glass
  // "3/8" only keeps that share of the results beside the output, for a later call without it.
  std::string part{};
  double default_pixel_size = 0;          // as `pixel_size`, but only for files that state none
  std::filesystem::path result_folder{};  // to write, for `frag study`; empty: none
  bool workers_only = false;  // with an invitation, this machine does not compute beside the grid
  std::filesystem::path image_table{};  // says which files of one folder are images; empty: none

  // For a classifier of pixels: classes whose objects touch, to separate them by their shape.
  std::vector<std::string> separate{};
  // To write, with a row for each object, or else for each connected region; empty: none.
  std::filesystem::path objects_table{};
  int ring = 3;  // the width in pixels of the ring around each
  // With `separate`: smaller objects are dropped as specks. In pixels of the map; 0 means 10.
  int least_area = 0;
  // For measure_masks(): an image without a mask is "empty", or it is to "skip". Else it is left
  // out.
  std::string missing_masks{};
};

// A larger image gets no map in memory, but a warning. A map of probabilities may have four times
// as many numbers. The maps of `map_folder` have no such limit.
inline constexpr std::int64_t kMostMapPixels = std::int64_t{1} << 26;

// For an image or, with a classifier of groups, for all images of a group.
struct Prediction {
  std::string name{};
  std::string group{};      // empty if it is unknown
  std::uint32_t label = 0;  // the most probable class; with pixels, the one with the largest area
  std::vector<double> probabilities{};  // per class; with pixels, their mean
  // The out-of-distribution score. Above 1, the image is unlike the training images. Absent if the
  // model does not describe those.
  std::optional<double> unfamiliar{};
  std::optional<bool> check{};    // whether a person should check the class; absent if unknown
  std::vector<double> shares{};   // per class: its area fraction
  std::vector<float> features{};  // what the last layer reads, as the mean over the image

  // The maps lie on the image as it was given, whatever the model crops and scales. Of a dataset,
  // they lie on its source. A pixel that no fragment covers has the class -1 and the probabilities
  // NaN.
  std::int64_t width = 0, height = 0;
  std::vector<std::int32_t> map{};       // (height, width)
  std::vector<float> probability_map{};  // (height, width, classes)
  std::string thumbnail{};               // a small PNG file; tinted by class if there are shares
  // How much its class needs a look, also if `check` is set for all: the probability of the other
  // classes, plus 1 if it is unfamiliar. It is 0 with pixels.
  double doubt = 0;
  // If objects are separated: their number per class, and with a map, the number of the object at
  // each of its pixels, or 0.
  std::vector<std::uint64_t> counts{};
  std::vector<std::int32_t> object_map{};
};

struct Predictions {
  std::vector<Prediction> images{};      // in the order of the input; groups are sorted by name
  std::vector<SkippedImage> left_out{};  // these could not be classified
  std::vector<std::string> notes{}, warnings{};  // as they were told as events
  bool unfamiliar_batch = false;                 // too many are unfamiliar for the verdict to hold
  std::string summary{};                         // one line for people
  std::string json{};                            // as `frag predict --json` prints it
};

// ---- Tests on labelled images, reports and exports ----

struct EvaluateOptions {
  RecipeKeys labels{};  // for a folder: labels, columns, values, rest, group and pixel_size
  std::string split = "test";
  std::optional<std::uint64_t> count{};  // of fragments; absent: up to 3,000
  bool balanced = true;                  // else every fragment is equally likely
  std::uint64_t seed = 1;
  int views = 1;
  bool as_cut = false;
  double target_accuracy = 0.95;
  std::filesystem::path predictions{};  // a CSV file to write; empty: none
};

struct ModelEvaluation {
  Verdict verdict;
  std::string text;     // the measures and the verdict, for people
  std::string json;     // as `frag eval --json` prints it
  std::string summary;  // the verdict in a few lines, and a row per class
};

struct ModelReportOptions {
  std::vector<std::string> places{};  // labelled images; none: it shows what the weights carry
  EvaluateOptions test{};
  std::string title{};              // empty: the name of the model's folder
  std::filesystem::path figures{};  // a folder for SVG files; empty: none
};

struct ModelReport {
  std::optional<Verdict> verdict;
  std::uint64_t bytes = 0;
  std::vector<std::pair<std::filesystem::path, std::string>> figures{};  // with their captions
  std::string json{};  // as `frag report --json` prints it
};

struct ExportOptions {
  // The network alone: "onnx", "torchscript" or "safetensors". With all that prepares an image:
  // "portable" (an ONNX file), "bioimageio" (a zip file) or "qupath" (a JSON and an ONNX file).
  std::string form = "onnx";
  bool forget_sources = false;
  // The others are for the last three forms.
  bool tile_map = false;           // the classes of tiles, not of an image; "qupath" implies it
  std::filesystem::path sample{};  // the image that tests the export; empty: a synthetic one
  int bits = 0;           // of the images that it will get; 0: as the sample, or in training
  double pixel_size = 0;  // of the training images in micrometres; 0: as they state it
  std::string encoder_licence{};       // for the documentation of "bioimageio"
  std::vector<std::string> authors{};  // of such a package; empty: not stated
  std::string licence{};               // of such a package, as SPDX names it; empty: not stated
};

// ---- The model ----

class Model {
 public:
  // `path` is the folder of `fragtrain auto`, `fit` or `lead`, or a file of weights. `precision` is
  // "full", "mixed", "int8" or "auto"; empty: as the weights were fitted. Errc::not_found;
  // Errc::bad_input if it is no model.
  explicit Model(const std::filesystem::path& path, const std::string& precision = "");
  ~Model();
  Model(Model&&) noexcept;
  Model& operator=(Model&&) noexcept;

  const std::vector<std::string>& classes() const;
  // Red, green and blue of each class, as its overlays and reports show it.
  std::vector<std::array<std::uint8_t, 3>> colours() const;
  // What gets a class: "image", "group", "pixel" or "object".
  std::string unit() const;
  // The figures of its own test, without the names of images. Absent if the weights carry none.
  std::optional<Verdict> verdict() const;

  // `places` are image files, folders of images and datasets. An image that cannot be used is
  // listed in `left_out`. Errc::usage for an option that the model's method rules out
  // (docs/reference/model-card.md); an option without effect is a warning.
  Predictions predict(const std::vector<std::string>& places, const PredictOptions& options = {});
  // Errc::bad_input if the bytes of an image do not match its shape.
  Predictions predict_pixels(std::span<const NamedPixels> images,
                             const PredictOptions& options = {});

  // `places` are a folder of labelled images, a dataset, WebDataset tars or mirrors.
  ModelEvaluation evaluate(const std::vector<std::string>& places,
                           const EvaluateOptions& options = {});
  // Writes a page of HTML that needs no other file.
  ModelReport report(const std::filesystem::path& page, const ModelReportOptions& options = {});
  // Returns lines for people that describe the file and its input. A classifier of pixels has
  // no form "onnx" or "torchscript", because its filters are no part of a network.
  std::string export_to(const std::filesystem::path& file, const ExportOptions& options = {}) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// As Model::predict(), but the objects are those of a numbered mask for each image, as Cellpose and
// StarDist write them. `masks` is a pattern such as "{dir}/{stem}_cp_masks.png".
Predictions measure_masks(const std::vector<std::string>& places, const std::string& masks,
                          const PredictOptions& options = {});

// ---- Training, as `fragtrain auto` does it ----

struct TrainOptions {
  std::vector<std::string> places;  // a folder or an archive of images, a dataset, or mirrors
  std::filesystem::path output;     // the folder for the model, its dataset and its report
  std::filesystem::path recipe{};   // a TOML file; `keys` override it
  RecipeKeys keys{};                // such as labels, group, tile and seed
  std::filesystem::path groups{};
  std::filesystem::path history{};
  bool independent = false;
  std::string only_split{};
  std::string per{};                // image, group, pixel, object or fragment; empty: by the labels
  std::optional<double> minutes{};  // absent: ten, of which only a part may go to tuning
  bool natural_frequencies = false;
  double target_accuracy = 0.95;
  bool force = false;
  std::filesystem::path invitation{};

  bool from_scratch = false;
  bool frozen = false;  // no encoder or network is trained
  std::string from{};   // the encoder; empty: DINOv2-S, which is downloaded once
  std::optional<std::string> model{};
  std::optional<std::int64_t> input{};
  std::string pooling{}, depths{};
  std::string precision = "auto";
  std::filesystem::path features{};

  // The command that a user typed, if any. A refusal prints it with the options that would help.
  std::string command{};
  std::string title{};              // of the report; empty: `output`
  std::filesystem::path colours{};  // a table with the columns class and colour
  bool warm_start = false;    // a network of pixels begins with that of the last run in `output`
  bool workers_only = false;  // as in PredictOptions
  // plan_of_training() writes the table of images and survey.png there; empty: nowhere.
  std::filesystem::path table_folder{};
};

struct TrainedModel {
  Model model;
  Verdict verdict;
  std::filesystem::path report;
  std::vector<SkippedImage> skipped;  // it has learned without these
  std::string json;                   // the content of auto.json
};

// After an error or a stop, the same call continues with the features and rounds that were kept.
TrainedModel train(const TrainOptions& options);

// Tells the choices that train() would make as events, with both outcomes of each trial, and
// returns them as JSON. It reads and groups the images, but learns nothing and does not touch
// `output`.
std::string plan_of_training(const TrainOptions& options);

}  // namespace frag
