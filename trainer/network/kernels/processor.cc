// SPDX-License-Identifier: Apache-2.0
#include "trainer/network/kernels/processor.h"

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

char transposition(char letter) {
  return letter == 'n' || letter == 'N' ? 'N' : 'T';
}

}  // namespace

Bfloat16 bfloat16_support() {
  if (has_instructions(dnnl::cpu_isa::avx512_core_bf16)) return Bfloat16::in_hardware;
  return has_instructions(dnnl::cpu_isa::avx512_core) ? Bfloat16::emulated : Bfloat16::absent;
}

std::string describe_kernels() {
  const dnnl::version_t& version = *dnnl::version();
  return "oneDNN " + std::to_string(version.major) + "." + std::to_string(version.minor) + "." +
         std::to_string(version.patch) + " with " + name_of_instructions();
}

// The matrix product of BLAS, which LibTorch finds here before it looks in libblas. OpenBLAS
// chooses its kernel by the processor's model, and takes its slowest one for models newer than
// itself. NOLINTNEXTLINE(readability-identifier-naming)
extern "C" [[gnu::visibility("default")]] void sgemm_(const char* turn_a, const char* turn_b,
                                                      const int* m, const int* n, const int* k,
                                                      const float* alpha, const float* a,
                                                      const int* stride_a, const float* b,
                                                      const int* stride_b, const float* beta,
                                                      float* c, const int* stride_c) {
  // BLAS stores columns and oneDNN rows, so the factors change places.
  dnnl::error::wrap_c_api(dnnl_sgemm(transposition(*turn_b), transposition(*turn_a), *n, *m, *k,
                                     *alpha, b, *stride_b, a, *stride_a, *beta, c, *stride_c),
                          "a matrix product failed");
}

}  // namespace frag::kernels
