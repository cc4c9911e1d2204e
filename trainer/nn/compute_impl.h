// SPDX-License-Identifier: Apache-2.0
//
// Shared by the files that compute: the device and mixed precision.
#pragma once

#include <c10/core/Device.h>

namespace frag::trainer {

at::Device device_of_networks();

// While it lives, convolutions and matrix products on that device take and return bfloat16. Its
// range is that of float, so gradients need no scaling.
class MixedPrecision {
 public:
  MixedPrecision(bool wanted, at::Device device);
  ~MixedPrecision();
  MixedPrecision(const MixedPrecision&) = delete;
  MixedPrecision& operator=(const MixedPrecision&) = delete;

 private:
  const bool wanted_;
  const at::DeviceType type_;
};

}  // namespace frag::trainer
