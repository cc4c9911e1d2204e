// SPDX-License-Identifier: Apache-2.0
//
// Replaces a function of BLAS in every program that links this file.
#include <dnnl.hpp>

namespace {

char transposition(char letter) {
  return letter == 'n' || letter == 'N' ? 'N' : 'T';
}

}  // namespace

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
