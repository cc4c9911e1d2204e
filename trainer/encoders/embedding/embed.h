// SPDX-License-Identifier: Apache-2.0
//
// Computes the features of a dataset's fragments that are not kept yet.
#pragma once

#include <cstdint>

#include "libfrag/fetch/access.h"
#include "trainer/encoders/embedding/encoder.h"
#include "trainer/encoders/embedding/selection.h"

namespace frag::trainer {

// Decoded sources that an Access for embed() should keep. It reads them one after the other.
inline constexpr std::size_t kEmbeddingCacheBytes = std::size_t{16} << 20;

struct Embedded {
  EncoderFolder folder;
  std::uint64_t fragments = 0;  // selected
  std::uint64_t computed = 0;   // of those; the others were kept already
};

// A card for Encoder::network(). It is the same for every split, angle and part, so that they scale
// pixels in the same way.
ModelCard card_for(const Encoder& encoder, Access& access);

// Gets the fragments whose features are missing, and may have others compute some of them first.
using EmbedElsewhere =
    std::function<void(Network&, FeatureKeeper&, const std::vector<FragmentId>&)>;

// Keeps its results every few seconds, and when it is stopped. Errors of Encoder, Selection,
// Access::read and FeatureStore.
Embedded embed(const EncoderRequest& request, const SelectionRequest& selected, Access& access,
               const EmbedElsewhere& elsewhere = {});

}  // namespace frag::trainer
