// SPDX-License-Identifier: Apache-2.0
//
// What a user asks of `fragtrain auto`. A value.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "trainer/auto/prepare/preparing_types.h"
#include "trainer/data/settings/class_colours.h"
#include "trainer/encoders/embedding/encoder.h"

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

}  // namespace frag::trainer
