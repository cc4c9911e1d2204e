// SPDX-License-Identifier: Apache-2.0
//
// A folder of images without classes, stored as `fragtrain auto` would store it. So both see the
// same pixels, and share their features.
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
  std::filesystem::path folder;  // to write
  std::filesystem::path recipe;  // its labels and groups are not used; empty: none
  EncoderRequest encoder{.from = "", .joins_mean = true};
  bool from_scratch = false;
  std::uint64_t seed = 1;
};

struct Unlabelled {
  // Tells the images that are left out, and any notes. Errc::usage if `folder` has other files,
  // and for more than kMostUnlabelled images; others as prepare_data().
  Unlabelled(const LabellingRequest& request, Target target);

  const Catalog& catalog() const { return data.folder->catalog(); }

  PreparedData data;  // each source is a group
  std::map<std::string, std::vector<std::uint32_t>> sources_of_files;
  std::unique_ptr<Encoder> encoder;  // null: `problem` says why there is none
  std::string problem;
  std::vector<std::string> notes;  // on the folder
};

}  // namespace frag::trainer
