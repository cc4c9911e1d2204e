// SPDX-License-Identifier: Apache-2.0
//
// The name of the tensor that repeats a model card's depths, if it has any. A program that does not
// know depths refuses the weights for this tensor, even if the last layer happens to fit.
#pragma once

namespace frag::models {

inline constexpr char kDepthsTensor[] = "depths";

}  // namespace frag::models
