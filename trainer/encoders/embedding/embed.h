// SPDX-License-Identifier: Apache-2.0
//
// Computes and stores those features of a dataset's fragments that are not stored yet.
#pragma once

#include <cstdint>

#include "libfrag/fetch/access.h"
#include "trainer/encoders/embedding/encoder.h"
#include "trainer/encoders/embedding/selection.h"

namespace frag::trainer {

// The size of the cache of decoded sources for embed(); small, because it reads them in order.
inline constexpr std::size_t kEmbeddingCacheBytes = std::size_t{16} << 20;

struct Embedded {
  EncoderFolder folder;
  std::uint64_t fragments = 0;  // the number of selected fragments
  std::uint64_t computed = 0;   // how many of the selected fragments had no stored features yet
};

// The model card for Encoder::network(), from a fixed sample of the whole dataset, so that every
// split, angle and part scales pixels in the same way.
ModelCard card_for(const Encoder& encoder, Access& access);

// A hook that gets the ids whose features are missing, and may have other machines compute some.
using EmbedElsewhere =
    std::function<void(Network&, FeatureKeeper&, const std::vector<FragmentId>&)>;

// Computes and stores the missing features of the selected fragments. It saves every few seconds,
// and when it is stopped. Errors of Encoder, Selection, Access::read and FeatureStore.
Embedded embed(const EncoderRequest& request, const SelectionRequest& selected, Access& access,
               const EmbedElsewhere& elsewhere = {});

}  // namespace frag::trainer
