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
  EncoderRequest encoder{.from = "", .joins_mean = true};  // an empty `from`: DINOv2-S
  double minutes = 10;
  std::uint64_t seed = 1;
  bool per_group = false;     // a class belongs to all images of a group together
  std::string split = {};     // the splits to learn from; empty: all but test
  bool from_scratch = false;  // without an encoder
  bool frozen = false;        // no encoder or network is trained
  double target_accuracy = kDefaultTargetAccuracy;  // of the answers that need no check
  bool natural_frequencies = false;                 // expect classes as frequent as in training
  bool has_time = false;  // the user has given `minutes` or a grid, so tuning may take all of it
  std::filesystem::path invitation = {};  // to the grid that computes; empty: none
  std::filesystem::path history = {};     // of the labels; empty: it is unknown
  bool per_image = false;                 // the user has explicitly asked for a class per image
  std::string title = {};                 // of the report; empty: `model`
  ColourNumbers colours = {};
  bool warm_start = false;                  // a U-Net starts from that of the last run
  bool workers_only = false;                // this machine does not compute beside the grid
  std::filesystem::path table_folder = {};  // where a dry run writes its table; empty: nowhere
};

}  // namespace frag::trainer
