// SPDX-License-Identifier: Apache-2.0
//
// The names and sizes of the U-Net, for files that do not include LibTorch's headers.
#pragma once

#include <array>
#include <cstdint>

namespace frag::models {

inline constexpr char kUnet[] = "unet";
// The U-Net for objects. It has one more output plane: the logit of a pixel's depth in its object.
inline constexpr const char* kUnetOfObjects = "unet-objects";
// The U-Net's encoder is the model kEncoderOfUnet without the layers that begin as kBeyondEncoder.
inline constexpr char kEncoderOfUnet[] = "resnet18";
inline constexpr std::array kBeyondEncoder{"layer4.", "fc."};
// The prefix of the names of all U-Net tensors outside its encoder.
inline constexpr char kDecoder[] = "decoder.";

// The width and height of the U-Net's input must be multiples of this.
inline constexpr std::int64_t kUnetStride = 16;
// The U-Net's first two stages give kUnetFeatures features per square of kUnetCell pixels a side.
inline constexpr std::int64_t kUnetCell = 8, kUnetFeatures = 128;

inline constexpr const char* kUnetAugment = "rotate,turns,light,blur:0.7,noise:0.03,colour";

}  // namespace frag::models
