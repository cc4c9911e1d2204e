// SPDX-License-Identifier: Apache-2.0
//
// The features of an image's views. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>

#include "libfrag/features/encoder_folder.h"
#include "trainer/network/network.h"

namespace frag::trainer {

class ViewEncoder {
 public:
  // `network` must outlive it. Features are kept in `folder`, if there is one, under the digest of
  // the views' pixels. If it cannot be written, a note says so.
  ViewEncoder(Network& network, std::optional<EncoderFolder> folder);

  // Renders the views of these tiles of `grid` for that scale, some at a time, and passes them
  // on in order with their features. The views get `label` and `source`. Errors as
  // Network::features(), and Errc::bad_input for damaged pixels.
  struct Request {
    const DecodedSource& pixels;
    const Tiling& grid;
    std::span<const std::uint64_t> tiles;
    const ViewScale& scale;
    std::uint32_t label = 0, source = 0;
  };
  using Take = std::function<void(const FragmentSet& views, std::span<const float> features)>;
  void encode(const Request& request, const Take& take);

  // [views, features] row by row.
  std::vector<float> features(const FragmentSet& views);

 private:
  Network& network_;
  std::optional<EncoderFolder> folder_;
};

// The views of these tiles, in the channels and bits of `shape`.
FragmentSet render_views(const ViewEncoder::Request& request, InputShape shape);

// The folder for the views of a network whose layers have these numbers, below `root` (empty: the
// usual one). Absent, with a note, if it cannot be created.
std::optional<EncoderFolder> folder_for_views(const Network& network, Precision precision,
                                              const std::string& root);

}  // namespace frag::trainer
