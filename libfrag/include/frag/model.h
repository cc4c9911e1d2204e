// SPDX-License-Identifier: Apache-2.0
//
// Trains, opens and uses a classifier of any kind: of fragments, of views of an image or a group of
// images, or of pixels.
//
//   frag::Model model("model");
//   for (const frag::Prediction& one : model.predict({"new-images"}).images)
//     std::cout << one.name << ": " << model.classes()[one.label] << "\n";
//
// These declarations are in a second library, frag::model, which needs LibTorch. Only one thread at
// a time may use a Model. All long calls emit events (events.h), end with Errc::interrupted after
// request_stop() (stop.h), and throw only frag::Error. Options have the meaning and the limits of
// the `fragtrain` options with the same names, and messages use those names.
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

// Sets the device ("cpu", "cuda", "cuda:1", or "auto" for a GPU if one is usable) and the number of
// threads (0: one per core) for the whole process. Call it before the first model is opened or
// trained. The default is all cores of the CPU. Errc::usage if the device cannot be used.
void compute_on(const std::string& device, int threads = 0);

// ---- How good a model is ----

struct Score {
  double value = 0;
  std::optional<std::array<double, 2>> interval{};  // 95 % confidence interval, over groups
};

struct Verdict {
  enum class Grade { unknown, chance, weak, doubtful, good };
  struct Warning {
    std::string kind;  // a fixed identifier; docs/reference/evaluation.md lists all
    std::string text;
  };

  Grade grade = Grade::unknown;
  std::string measure{};         // "balanced accuracy", "mean IoU" or "average precision"
  std::optional<Score> score{};  // on held-out data; absent if none could be held out
  double chance = 0;             // the score that random guessing would reach
  // The recall or the IoU of each class, by class number; absent for a class that was not tested.
  std::vector<std::optional<Score>> classes{};
  std::string unit{};                   // what `items` counts: "fragment", "image" or "group"
  std::uint64_t items = 0, groups = 0;  // how many items and specimens were tested
  std::vector<Warning> warnings{};
  std::string summary{};  // about ten lines for people, and the warnings
  std::string text{};     // the full verdict for people, with a table of the classes
  std::string json{};     // all figures of the verdict, as JSON
};

const char* name_of(Verdict::Grade grade);

// ---- Predictions ----

// An image in memory, as (height, width, channels); render.h has the layout. It is classified like
// a plain TIFF file with these samples: 1 channel is grey, 3 are RGB, and any other number up to 16
// are fluorescence channels (dyes). Samples may have 8 or 16 bits in each case.
struct NamedPixels {
  std::string name;
  Pixels pixels;
  std::string group{};  // the image's specimen; required by a classifier of groups
};

// Recipe options as (name, value), without the dashes, such as {"labels", "labels.csv"}.
using RecipeKeys = std::vector<std::pair<std::string, std::string>>;

struct PredictOptions {
  double pixel_size = 0;        // of the images, in micrometres; 0: what each file states
  std::string angles = "0";     // of the fragments, in degrees: "first:last:step" or a list
  int views = 1;                // test-time augmentation: 1, 2, 6 or 8 views of each fragment
  std::string channel_files{};  // marks of channel files, as "_w1,_w2"; empty: as in training
  std::string group{};          // regex for the group in an image's name; empty: as in training
  std::string split{};          // the only split of a dataset to classify; empty: all
  bool as_cut = false;          // use a dataset's fragments even if training cut differently
  std::filesystem::path invitation{};  // file that gives access to a grid; empty: no grid

  // The optional outputs to fill in each Prediction, besides its class.
  bool shares = false;           // area fractions; a classifier of pixels always gives them
  bool map = false;              // the class of each pixel; implies `shares`
  bool probability_map = false;  // the probabilities of each pixel; implies `map`
  bool features = false;
  std::size_t thumbnails = 0;  // how many images, from the first on, get a thumbnail
  bool json = false;           // fill Predictions::json

  // Files and folders to write; empty: none. With any of them, the same call resumes after a stop.
  std::filesystem::path table{}, fragments_table{}, groups_table{}, points_table{};
  std::filesystem::path map_folder{}, outline_folder{};
  std::string map_form = "png";  // or "ome-tiff"
  std::string outline_form{};    // "tiles" or "regions"; empty: the model's default
  std::size_t points = 200;      // random points in `points_table`, for all images together
  std::uint64_t seed = 1;        // for drawing the points of `points_table`
  // Called with each line of the table of predictions as soon as it is known, the header first.
  std::function<void(const std::string& line)> on_line{};
  // For a classifier of pixels: classes, such as glass, that do not count in the area fractions.
  std::vector<std::string> leave_out{};

  RecipeKeys reading{};  // overrides training's channels, page, range, crop or contrast
  std::string region{};  // area to measure: "X,Y,WIDTH,HEIGHT", or an outline file or pattern
  // For a classifier of whole images: the tile edge in pixels to map a larger image; 0: no tiles.
  std::optional<std::int64_t> tile{};
  bool compute_all = false;  // do not skip uniform regions, such as empty glass
  // "3/8" computes only part 3 of 8, kept beside the output; a later call without it joins all.
  std::string part{};
  double default_pixel_size = 0;          // micrometres per pixel of files that state none
  std::filesystem::path result_folder{};  // folder to write for `frag study`; empty: none
  bool workers_only = false;  // with `invitation`: leave all computing to the grid's workers
  std::filesystem::path image_table{};  // table of a folder's images to read; empty: none

  // For a classifier of pixels: classes whose touching objects are separated by their shape.
  std::vector<std::string> separate{};
  // Table to write, with a row for each object, or else for each connected region; empty: none.
  std::filesystem::path objects_table{};
  int ring = 3;  // width in pixels of the ring around each object, whose intensity is measured
  // With `separate`: objects with fewer pixels of the map are dropped as specks; 0 means 10.
  int least_area = 0;
  // For measure_masks(): "empty" counts an image without a mask as having no objects, and "skip"
  // ignores it. By default, such an image is listed as left out.
  std::string missing_masks{};
};

// The most pixels of Prediction::map; a larger image gets a warning instead. A `probability_map`
// may have four times as many numbers. The maps in `map_folder` have no such limit.
inline constexpr std::int64_t kMostMapPixels = std::int64_t{1} << 26;

// The result for one image or, with a classifier of groups, for all images of one group.
struct Prediction {
  std::string name{};
  std::string group{};      // empty if it is unknown
  std::uint32_t label = 0;  // the most probable class; for a pixel model, the largest by area
  std::vector<double> probabilities{};  // per class; for a pixel model, the mean over pixels
  // The out-of-distribution score. Above 1, the image is unlike the training images. Absent if the
  // model has no statistics of its training images.
  std::optional<double> unfamiliar{};
  std::optional<bool> check{};    // whether a person should check the class; absent if unknown
  std::vector<double> shares{};   // the area fraction of each class
  std::vector<float> features{};  // the embedding: the last layer's mean input over the image

  // The size of the maps in pixels. They cover the image as it was given (for a dataset, the
  // source), whatever the model crops and scales. A pixel that no fragment covers has the class -1
  // and the probabilities NaN.
  std::int64_t width = 0, height = 0;
  std::vector<std::int32_t> map{};       // class numbers, as (height, width)
  std::vector<float> probability_map{};  // (height, width, classes)
  std::string thumbnail{};               // bytes of a small PNG, tinted by class with `shares`
  // A score to sort predictions for review, even if `check` is set for all: the probability of the
  // other classes, plus 1 if the image is unfamiliar. It is 0 for a classifier of pixels.
  double doubt = 0;
  // If objects are separated, `counts` has their number per class. With a map, `object_map` has the
  // number of the object at each pixel, or 0 for none.
  std::vector<std::uint64_t> counts{};
  std::vector<std::int32_t> object_map{};
};

struct Predictions {
  std::vector<Prediction> images{};      // in the order of the input; groups are sorted by name
  std::vector<SkippedImage> left_out{};  // the images that could not be classified
  std::vector<std::string> notes{}, warnings{};  // the texts of the events of these kinds
  bool unfamiliar_batch = false;                 // too many unfamiliar images to trust the verdict
  std::string summary{};                         // one line for people
  std::string json{};                            // as `frag predict --json` prints it
};

// ---- Tests on labelled images, reports and exports ----

struct EvaluateOptions {
  RecipeKeys labels{};  // to read a folder: labels, columns, values, rest, group and pixel_size
  std::string split = "test";
  std::optional<std::uint64_t> count{};  // fragments to sample; absent: up to 3,000
  bool balanced = true;                  // sample classes equally, not fragments
  std::uint64_t seed = 1;
  int views = 1;                  // test-time augmentation: 1, 2, 6 or 8 views of each fragment
  bool as_cut = false;            // use a dataset's fragments even if training cut differently
  double target_accuracy = 0.95;  // wanted among the predictions that need no check
  std::filesystem::path predictions{};  // CSV file for the predictions; empty: write none
};

struct ModelEvaluation {
  Verdict verdict;
  std::string text;     // the measures and the verdict, for people
  std::string json;     // as `frag eval --json` prints it
  std::string summary;  // the verdict in a few lines, and a row per class
};

struct ModelReportOptions {
  std::vector<std::string> places{};  // labelled test images; empty: show the stored verdict
  EvaluateOptions test{};
  std::string title{};              // empty: the name of the model's folder
  std::filesystem::path figures{};  // folder for the plots as SVG files; empty: none
};

struct ModelReport {
  std::optional<Verdict> verdict;
  std::uint64_t bytes = 0;                                               // size of the HTML page
  std::vector<std::pair<std::filesystem::path, std::string>> figures{};  // SVG files and captions
  std::string json{};  // as `frag report --json` prints it
};

struct ExportOptions {
  // The format. "onnx", "torchscript" and "safetensors" hold only the network. "portable" (an ONNX
  // file), "bioimageio" (a zip file) and "qupath" (JSON and ONNX) include the preprocessing.
  std::string form = "onnx";
  bool forget_sources = false;  // omit the digests and feature statistics of training images
  // The following members apply only to the forms "portable", "bioimageio" and "qupath".
  bool tile_map = false;           // output a class per tile, not per image; "qupath" implies it
  std::filesystem::path sample{};  // the image that tests the export; empty: a synthetic one
  int bits = 0;                    // bit depth of input images, 8 or 16; 0: as `sample` or training
  double pixel_size = 0;           // micrometres per pixel that the model sees; 0: as in training
  std::string encoder_licence{};   // for the documentation of "bioimageio"
  std::vector<std::string> authors{};  // of a "bioimageio" package; empty: not stated
  std::string licence{};               // SPDX id for a "bioimageio" package; empty: not stated
};

// ---- The model ----

class Model {
 public:
  // Loads the output folder of `fragtrain auto`, `fit` or `lead`, or a file of weights. `precision`
  // is "full", "mixed", "int8" or "auto"; empty: as in training. Errc::not_found if `path` does not
  // exist; Errc::bad_input if it is no model.
  explicit Model(const std::filesystem::path& path, const std::string& precision = "");
  ~Model();
  Model(Model&&) noexcept;
  Model& operator=(Model&&) noexcept;

  const std::vector<std::string>& classes() const;
  // Returns the RGB colour of each class, as overlays and reports show it.
  std::vector<std::array<std::uint8_t, 3>> colours() const;
  // Returns what the model gives a class to: "image", "group", "pixel" or "object".
  std::string unit() const;
  // Returns the held-out test that the weights store, without names of images; absent if none.
  std::optional<Verdict> verdict() const;

  // Classifies the image files, folders of images and datasets in `places`. An image that cannot be
  // used is listed in `left_out`. Errc::usage for an option that this kind of model rules out
  // (docs/reference/model-card.md); an option without effect causes a warning.
  Predictions predict(const std::vector<std::string>& places, const PredictOptions& options = {});
  // Classifies images in memory. Errc::bad_input if the bytes of an image do not match its shape.
  Predictions predict_pixels(std::span<const NamedPixels> images,
                             const PredictOptions& options = {});

  // Tests the model on labelled images: a folder, a dataset, WebDataset tars or mirrors.
  ModelEvaluation evaluate(const std::vector<std::string>& places,
                           const EvaluateOptions& options = {});
  // Writes a report on the model to `page`, as one self-contained HTML file.
  ModelReport report(const std::filesystem::path& page, const ModelReportOptions& options = {});
  // Writes the model to `file`, and returns a description of the file and its input. A classifier
  // of pixels has no form "onnx" or "torchscript", because its filters are no part of a network.
  std::string export_to(const std::filesystem::path& file, const ExportOptions& options = {}) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Measures the objects in existing instance masks, as Cellpose and StarDist write them, with the
// outputs of Model::predict(). `masks` is a pattern such as "{dir}/{stem}_cp_masks.png".
Predictions measure_masks(const std::vector<std::string>& places, const std::string& masks,
                          const PredictOptions& options = {});

// ---- Training, as `fragtrain auto` does it ----

struct TrainOptions {
  std::vector<std::string> places;  // a folder or an archive of images, a dataset, or mirrors
  std::filesystem::path output;     // the folder for the model, its dataset and its report
  std::filesystem::path recipe{};   // a TOML file; `keys` override it
  RecipeKeys keys{};                // recipe options, such as labels, group, tile and seed
  std::filesystem::path groups{};   // table of specimens, with the columns source and group
  std::filesystem::path history{};  // table of how each label came about, for the verdict
  bool independent = false;         // do not search for images of the same specimen
  std::string only_split{};         // the splits to learn from, as "train,val"; empty: all but test
  std::string per{};                // image, group, pixel, object or fragment; empty: by the labels
  std::optional<double> minutes{};  // time budget; absent: 10, with only a part for fine-tuning
  bool natural_frequencies = false;  // assume the training set's class frequencies, not equal ones
  double target_accuracy = 0.95;     // wanted among the predictions that need no check
  bool force = false;                // replace a classifier that is already in `output`
  std::filesystem::path invitation{};  // file that gives access to a grid; empty: no grid

  bool from_scratch = false;  // start from random weights, without a pretrained encoder
  bool frozen = false;        // never fine-tune the encoder, and train no network of pixels
  std::string from{};         // the pretrained encoder; empty: DINOv2-S, downloaded once
  std::optional<std::string> model{};   // the architecture; absent: as the weights name it
  std::optional<std::int64_t> input{};  // edge of the network's input in pixels
  std::string pooling{}, depths{};
  std::string precision = "auto";
  std::filesystem::path features{};  // the cache of embeddings; empty: the default folder

  // The command line that the user typed, if any. Errors repeat it with the options that help.
  std::string command{};
  std::string title{};              // of the report; empty: `output`
  std::filesystem::path colours{};  // table for the maps, with the columns class and colour
  bool warm_start = false;          // start a network of pixels from the last one in `output`
  bool workers_only = false;        // with `invitation`: leave all computing to the grid's workers
  // The folder in which plan_of_training() writes the table of images and survey.png; empty: none.
  std::filesystem::path table_folder{};
};

struct TrainedModel {
  Model model;
  Verdict verdict;
  std::filesystem::path report;
  std::vector<SkippedImage> skipped;  // the images that the training could not use
  std::string json;                   // the content of auto.json
};

// Trains and tests a model, and writes it to `options.output`. After an error or a stop, the same
// call resumes with the features and rounds that were kept.
TrainedModel train(const TrainOptions& options);

// A dry run of train(): emits its choices as events, with both outcomes of each trial, and returns
// them as JSON. It reads and groups the images, but learns nothing and does not touch `output`.
std::string plan_of_training(const TrainOptions& options);

}  // namespace frag
