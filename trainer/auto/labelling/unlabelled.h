// SPDX-License-Identifier: Apache-2.0
//
// A folder of images without classes, stored as `fragtrain auto` would store it. So labelling and
// training see the same pixels, and share their features.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "trainer/auto/prepare/preparing_types.h"
#include "trainer/encoders/embedding/encoder.h"

namespace frag::trainer {

inline constexpr std::size_t kMostUnlabelled = 50'000;

struct LabellingRequest {
  std::filesystem::path images;
  std::filesystem::path folder;  // for the dataset that is written
  std::filesystem::path recipe;  // its labels and groups are not used; empty: none
  EncoderRequest encoder{.from = "", .joins_mean = true};
  bool from_scratch = false;
  std::uint64_t seed = 1;
};

struct Unlabelled {
  // Cuts the images, opens the encoder, and logs skipped images and notes. Throws Errc::usage if
  // `request.folder` has other files, or above kMostUnlabelled images; else as prepare_data().
  Unlabelled(const LabellingRequest& request, Target target);

  const Catalog& catalog() const { return data.folder->catalog(); }

  PreparedData data;  // each source is a group
  std::map<std::string, std::vector<std::uint32_t>> sources_of_files;
  std::unique_ptr<Encoder> encoder;  // null: `problem` says why there is none
  std::string problem;
  std::vector<std::string> notes;  // on files that were left out of the folder
};

}  // namespace frag::trainer
