// SPDX-License-Identifier: Apache-2.0
//
// From images to a classifier and a verdict, with the parts of cut, check, embed and eval
// (docs/reference/auto.md).
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "trainer/auto/prepare/preparing_types.h"
#include "trainer/data/settings/class_colours.h"
#include "trainer/encoders/embedding/encoder.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {

struct AutoRequest {
  DataRequest data;
  std::filesystem::path model;                             // the folder to write
  EncoderRequest encoder{.from = "", .joins_mean = true};  // an empty `from`: the usual one
  double minutes = 10;
  std::uint64_t seed = 1;
  bool per_group = false;     // a class belongs to all images of a group together
  std::string split = {};     // to learn from; empty: all
  bool from_scratch = false;  // without an encoder
  bool frozen = false;        // no encoder or network is trained
  double target_accuracy = kUsualTargetAccuracy;  // as in Trial
  bool natural_frequencies = false;               // it expects classes as frequent as in training
  bool has_time = false;  // the user has given `minutes` or a grid, so tuning may take all of it
  std::filesystem::path invitation = {};  // to the grid that computes; empty: none
  std::filesystem::path history = {};     // of the labels; empty: it is unknown
  bool per_image = false;                 // the user has asked for that
  std::string title = {};                 // of the report; empty: `model`
  ColourNumbers colours = {};
  bool warm_start = false;                  // a network of pixels begins with that of the last run
  bool workers_only = false;                // as in Grid
  std::filesystem::path table_folder = {};  // in which a plan writes its table; empty: none
};

struct MadeClassifier {
  Verdict verdict;
  std::vector<SkippedImage> skipped;
  Json record;  // the content of auto.json
};

// Tells what make_classifier() would do, and returns that with the keys of auto.json that are known
// by then. It cuts the images into a temporary folder, and learns nothing.
Json plan_classifier(AutoRequest request);

// Writes the model's folder. Notes, warnings and images
// that are left out are told as events at once. After an error or a stop signal, the
// same request continues with the features and rounds that were kept.
MadeClassifier make_classifier(const AutoRequest& request);

}  // namespace frag::trainer
