// SPDX-License-Identifier: Apache-2.0
//
// The tensor that repeats a card's depths, if it has any. The last layer may have its usual shape
// by chance, so programs that do not know that key must refuse the weights for this tensor.
#pragma once

namespace frag::models {

inline constexpr char kDepthsTensor[] = "depths";

}  // namespace frag::models
