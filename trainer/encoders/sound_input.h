// SPDX-License-Identifier: Apache-2.0
//
// How small the input of a frozen encoder may be before its features lose their worth. The limits
// were not measured for a network that is fine-tuned, which can adapt to its input.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "trainer/encoders/pretrained.h"

namespace frag::trainer {

// The input edge in pixels: `stated`, else input_of(). Warns if `stated` is too small for good
// features: below the limit measured in docs/trainers/encoders.md, else half the weights' own edge.
std::int64_t input_for_features(const Pretrained& pretrained, const std::string& model,
                                std::optional<std::int64_t> stated);

}  // namespace frag::trainer
