// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/processor.h"

#include <dnnl.hpp>

namespace frag::kernels {
namespace {

// The number of an instruction set has the bits of those that it includes.
bool has_instructions(dnnl::cpu_isa wanted) {
  const auto bits = static_cast<unsigned>(wanted);
  return (static_cast<unsigned>(dnnl::get_effective_cpu_isa()) & bits) == bits;
}

const char* name_of_instructions() {
  if (has_instructions(dnnl::cpu_isa::avx512_core_amx)) return "AMX";
  if (has_instructions(dnnl::cpu_isa::avx512_core)) return "AVX-512";
  if (has_instructions(dnnl::cpu_isa::avx2)) return "AVX2";
  return "basic instructions";
}

}  // namespace

Bfloat16 bfloat16_support() {
  if (has_instructions(dnnl::cpu_isa::avx512_core_bf16)) return Bfloat16::in_hardware;
  return has_instructions(dnnl::cpu_isa::avx512_core) ? Bfloat16::emulated : Bfloat16::absent;
}

Int8 int8_support() {
  using Set = dnnl::cpu_isa;
#ifndef __x86_64__
  return Int8::absent;
#endif
  if (!has_instructions(Set::avx2)) return Int8::absent;
  return has_instructions(Set::avx512_core_amx) ? Int8::possible : Int8::fastest;
}

std::string describe_kernels() {
  const dnnl::version_t& version = *dnnl::version();
  return "oneDNN " + std::to_string(version.major) + "." + std::to_string(version.minor) + "." +
         std::to_string(version.patch) + " with " + name_of_instructions();
}

}  // namespace frag::kernels
