// SPDX-License-Identifier: Apache-2.0
//
// The model card in a weights file: with it, the file alone is enough to evaluate or fine-tune the
// network.
//
// The card is JSON in the file's metadata (libfrag/weights/safetensors.h):
//   {"model": "small", "classes": ["a", "b"], "channels": 1, "input": 64,
//    "mean": [118.2], "std": [40.1], "dataset": "<64 hexadecimal digits>", "fragment": 256,
//    "recipe": {"tile": 256, ...}}
// Some keys are present only if they apply:
//   "bits": 16      the network takes 16-bit pixels; absent: they are reduced to 8 bits
//   "decoder": 2    how images are decoded, as in dataset.json; absent: 1
//   "seen"          the sources that it and its ancestors have seen (libfrag/dataset/provenance/)
//   "sources"       up to 1,000 of them, for programs of 0.2.0 (training_sources.h)
//   "pixel_sizes"   least, median and largest of its training sources, in micrometres
//   "levels"        {"low", "high", "dimmest", "coloured"} of its training fragments
//   "pad": true     an oblong fragment is padded to a square (libfrag/image/ground.h)
//   "resizing"      how fragments are brought to the size of the input
//   "textures"      what its training fragments look like (texture_distribution.h)
//   "temperature"   logits are divided by it before they become probabilities; absent: 1
//   "norm_epsilon"  what batch norms add to the variance; absent: the model's own
//   "transformer"   the options of the model "vit" (transformer_shape.h)
//   "precision"     "mixed" or "int8": it was fitted so, and computes so on processors that can
//   "depths"        its last layer reads these blocks or stages, counted from 1
//   "views"         it classifies an image from several views (view_plan.h)
//   "scaling"       "nearest": other pixel sizes become the nearest trained one; absent: the median
//   "dyes"          the names that its training files give to the picked channels
//   "files"         {"bits", "data_bar"} of its training files, before any preparation
//   "colours"       the number of each class's colour, by name; absent: the number of the class
//   "shrink"        it gives a class to each pixel, and sees images this many times smaller
//   "labels"        with "shrink": how the masks of its training were read
//   "half_turn"     with "shrink": its maps are the mean of two views, the second turned by 180°
//   "objects"       with "shrink": it also gives depths, and these are its ObjectThresholds
//   "verdict"       the figures of its verdict (evaluation/verdict/verdict.h)
// If "model" is "torchscript", also "module_sha256": the digest of the module's file. "recipe"
// holds the keys of docs/reference/recipes.md that say how fragments are cut and from what; older
// files have none.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/origin.h"
#include "libfrag/dataset/provenance/seen_sources.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/image/page.h"
#include "libfrag/settings/train_spec.h"
#include "trainer/data/settings/class_colours.h"
#include "trainer/data/settings/target.h"
#include "trainer/data/settings/texture_distribution.h"
#include "trainer/data/settings/transformer_shape.h"
#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

// As in libfrag/image/resize.h.
inline constexpr char kResizing[] =
    "area means (cv2.INTER_AREA) if no edge grows, otherwise bilinear (cv2.INTER_LINEAR)";

inline constexpr char kPadding[] =
    "padding to a square with the median of the outermost pixels, then ";

// The model of jobs from Python's libfrag.submit(). Only the user's code knows its layers.
inline constexpr char kOwnModel[] = "python";

// The range of levels in fragments, in the unit of ModelCard.
struct Levels {
  double low = 0, high = 0;  // 0.5 % of the samples are darker, and brighter
  double dimmest = 0;        // the least `high` of a class
  bool coloured = false;     // channels differ

  bool operator==(const Levels&) const = default;
};

// What the recipe does not say about the training files.
struct TrainingFiles {
  int bits = 0;               // 8 or 16; 0 if unknown or mixed
  std::int64_t data_bar = 0;  // the most rows that one of them has lost at its bottom

  bool operator==(const TrainingFiles&) const = default;
};

// How a map of depths becomes objects; see Separation in libfrag/image/objects/watershed.h.
struct ObjectThresholds {
  double least_depth = 0.4, prominence = 0.15;
  double least_area = 10;

  bool operator==(const ObjectThresholds&) const = default;
};

struct ModelCard {
  std::string model;                 // a name that `frag models` lists
  std::vector<std::string> classes;  // by class number; at least 2
  std::int64_t channels = 1;         // 1 (grey), 3 (RGB), or up to 16 dyes
  std::int64_t input = 64;           // edge of the network's input, pixels
  int bits = 8;                      // of the pixels: 8 or 16
  std::vector<double> mean;          // per channel, in levels of 0..255 (see levels_per_unit)
  std::vector<double> deviation;     // per channel, above 0; "std" in JSON
  std::string dataset = {};          // id of the dataset of its first training; may be empty
  std::int64_t fragment = 0;  // edge of that dataset's fragments, pixels; 0 if unknown or mixed
  // How to cut images into fragments like the training ones, without classes, groups and split.
  // Absent if unknown.
  std::optional<Recipe> recipe = {};
  Decoder decoder = Decoder::v1;   // of that dataset; images must be decoded like its sources
  std::string module_sha256 = {};  // of the TorchScript file; empty for other models
  std::optional<TextureDistribution> textures = {};  // absent if unknown
  double temperature = 1;                            // above 0; see metrics/calibration.h
  std::optional<double> norm_epsilon = {};           // in (0, 1); absent: the model's own
  SeenSources seen = {};                             // empty before 0.3.0; read it with seen_by()
  std::optional<PixelSizes> pixel_sizes = {};        // absent if unknown
  std::optional<Levels> levels = {};                 // absent if unknown
  TransformerShape transformer = {};                 // used only if `model` is kTransformer
  Precision precision = Precision::full;             // never `automatic`
  ViewPlan views = {};
  bool scales_to_nearest = false;
  std::vector<std::string> dyes = {};     // empty if unknown
  Json verdict = {};                      // null if unknown
  std::vector<std::int64_t> depths = {};  // ascending; empty: the model's own features
  bool pads = false;                      // as in InputShape
  ColourNumbers colours = {};             // read it with class_colours()
  // False if `recipe` only says how to predict, and nothing of the training images. It has no key.
  bool recipe_is_of_data = true;
  Target target = Target::item;  // it has no key, since it follows from the others

  std::int64_t shrink = 0;  // at least 1 for a network of pixels, and else 0
  LabelRule labels = {};    // for such a network
  bool half_turn = false;   // such a network also maps each image turned by 180 degrees
  TrainingFiles files = {};
  ObjectThresholds objects = {};  // for a network of objects

  bool operator==(const ModelCard&) const = default;
};

// Mean and deviation have one unit for all pixels: level 65,535 of 16 bits is 255.0. So a network
// can be measured on datasets of other bits.
constexpr double levels_per_unit(int bits) {
  return bits == 16 ? 257.0 : 1.0;
}

inline const char* name_of(Precision precision) {
  return precision == Precision::int8 ? "int8" : kPrecisionNames[static_cast<int>(precision)];
}

inline std::string resizing_of(const ModelCard& card) {
  if (!card.views.empty()) return kViewResizing;
  return std::string(card.pads ? kPadding : "") + kResizing;
}

// "blocks 3, 6", "stage 4". The card has depths.
std::string describe_depths(const ModelCard& card);

Json to_json(const ModelCard& card);

// The same without "seen", which may be long and which only this program reads.
Json to_json_for_others(const ModelCard& card);

// What the card knows about the sources that its network has seen, whichever release wrote it.
SeenSources seen_by(const ModelCard& card);

// Throws Errc::bad_input that begins with `what` and names the key that is missing, mistyped or out
// of range.
ModelCard model_card_from_json(const Json& json, const std::string& what);

// Throws Errc::bad_input if the dataset's classes differ from the card's, in names or order.
// `dataset` is the dataset's name in messages.
void check_classes(const ModelCard& card, const std::vector<std::string>& classes,
                   const std::string& dataset);

}  // namespace frag::trainer
