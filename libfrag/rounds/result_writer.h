// SPDX-License-Identifier: Apache-2.0
//
// Writes a worker's result, with its report, in the format that the job's compression asks for.
// result_reader.h describes the formats and reads them.
//
// Pure functions; any thread.
#pragma once

#include <string>

#include "libfrag/rounds/dgc.h"
#include "libfrag/rounds/messages.h"
#include "libfrag/weights/model_weights.h"

namespace frag::rounds {

enum class Width { full, half };  // of parameters: F32 or F16

// `change` has parameters as start - now, and buffers and counters as they are now. Its card is
// copied as without_seen() leaves it, but not into a ternary result.
std::string write_result(const ModelWeights& change, const ResultReport& report, Width width);

// The indices of `sparse` number the elements of sparse_parameters_of(base). All other tensors come
// from `change`.
std::string write_sparse_result(const ModelWeights& change, const TensorLayout& base,
                                const SparseChange& sparse, const ResultReport& report);

// The same for a change after make_ternary(). Other parameters are sent in half precision.
std::string write_ternary_result(const ModelWeights& change, const TensorLayout& base,
                                 const SparseChange& sparse, const ResultReport& report);

// Rounds the large parameters to that many bits. If there is a `rest`, it is added to them first,
// and gets what rounding has left; it has their numbers one after the other, or none for zeros.
std::string write_result_in_bits(const ModelWeights& change, const TensorLayout& base, int bits,
                                 const ResultReport& report, std::vector<float>* rest = nullptr);

}  // namespace frag::rounds
