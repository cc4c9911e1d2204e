// SPDX-License-Identifier: Apache-2.0
//
// Which number formats this CPU supports. $ONEDNN_MAX_CPU_ISA limits the instruction sets.
#pragma once

#include <string>

namespace frag::kernels {

enum class Bfloat16 {
  absent,
  emulated,  // slower than 32 bits
  in_hardware,
};

Bfloat16 bfloat16_support();

// Whether this CPU can multiply in 8 bits, and whether that is its fastest precision.
enum class Int8 {
  absent,
  possible,  // AVX-512 without VNNI gains little, and with AMX, bfloat16 also speeds up attention
  fastest,
};

Int8 int8_support();

// The kernels' library and instruction set, for display, as in "oneDNN 2.6.3 with AVX-512".
std::string describe_kernels();

}  // namespace frag::kernels
