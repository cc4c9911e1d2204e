// SPDX-License-Identifier: Apache-2.0
//
// What oneDNN finds in this processor. $ONEDNN_MAX_CPU_ISA lowers it.
#pragma once

#include <string>

namespace frag::kernels {

enum class Bfloat16 {
  absent,
  emulated,  // slower than 32 bits
  in_hardware,
};

Bfloat16 bfloat16_support();

enum class Int8 {
  absent,
  possible,  // AVX-512 without VNNI gains little, and with AMX, bfloat16 also speeds up attention
  fastest,
};

Int8 int8_support();

// "oneDNN 2.6.3 with AVX-512"
std::string describe_kernels();

}  // namespace frag::kernels
