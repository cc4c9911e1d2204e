// SPDX-License-Identifier: Apache-2.0
//
// Reads the numbers of a result on disk in the layout of its base, whichever format it was sent in.
//
// A result is a safetensors file with the tensors of the weights that the training started from, in
// any order: parameters as changes (W_start - W_local), buffers and counters as absolute values.
// The tensors in the file show which of five formats its parameters have:
//
//   fp32    F32, as in the weights
//   fp16    F16 of the same shape (a file may mix F16 and F32 tensors)
//   sparse  parameters with more than one dimension are replaced by two tensors:
//             "sparse.indices"  I32, kind index,     [k], strictly ascending
//             "sparse.values"   F32, kind parameter, [k]
//           Element indices[j] has the change values[j]; all others have 0. Elements are
//           numbered from 0 through all parameters with more than one dimension, in the order
//           in which the weights' file stores them, each row by row. Parameters with at most
//           one dimension are stored as above.
//   ternary as sparse, in one byte per entry:
//             "sparse.steps"    U8, kind index,      [k]: see ternary.h
//             "sparse.scales"   F32, kind parameter, [tensors that are replaced]
//           An entry's change is its sign times the scale of its tensor.
//   bits    the parameters for which travels_in_bits() holds are replaced by one tensor:
//             "sparse.bits"     U8, kind index,      [blocks, bytes of a block]: see few_bits.h
//           It has their blocks in the order in which the weights' file stores them.
//
// Buffers are always F32 and counters I64, and fixed tensors are left out. Weights themselves have
// only F32 and I64 tensors, and no names that begin with "sparse.".
//
// Immutable after construction: any number of threads may read.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/weights/safetensors.h"

namespace frag::rounds {

inline constexpr const char* kSparseIndices = "sparse.indices";
inline constexpr const char* kSparseValues = "sparse.values";
inline constexpr const char* kSparseSteps = "sparse.steps";
inline constexpr const char* kSparseScales = "sparse.scales";
inline constexpr const char* kSparseBits = "sparse.bits";

// The shape of that tensor in a result for these weights, and the bits of one that has either.
std::vector<std::int64_t> shape_in_bits(const TensorLayout& base, int bits);
int bits_of(const TensorInfo& blocks);

// The number of elements in the tensors that a sparse result replaces.
std::uint64_t sparse_elements(const TensorLayout& base);

class ResultReader {
 public:
  // Opens the file; `base` is the layout of the weights. Errc::not_found, Errc::io, or
  // Errc::bad_input (naming the file) if it is malformed or does not fit these weights. Does not
  // check the numbers: check_result() does.
  ResultReader(const std::filesystem::path& path, const TensorLayout& base);

  // Reads elements [first, first + out.size()) of tensor number `tensor` of the base, which must
  // hold floats and not be fixed. Errc::io, or Errc::bad_input if the indices are not in order.
  void read(std::size_t tensor, std::uint64_t first, std::span<float> out) const;
  // The same for a counter.
  void read(std::size_t tensor, std::uint64_t first, std::span<std::int64_t> out) const;

  // As unrecorded_in() says of its report.
  int unrecorded() const { return unrecorded_; }

 private:
  // The location of one tensor of the base. Hundreds of readers are open at once, so they keep
  // neither names nor layouts.
  struct Place {
    enum class Form { plain, halves, sparse, bits } form;
    // Offset of its first byte in the file; for Form::sparse, its first element among all sparse
    // ones.
    std::uint64_t start;
    float scale = 1;  // of the sparse entries
  };

  void read_halves(std::uint64_t offset, std::span<float> out) const;
  void read_blocks(std::uint64_t offset, std::uint64_t first, std::span<float> out) const;
  void read_sparse(std::uint64_t first, float scale, std::span<float> out) const;
  void find_fences(std::uint64_t elements);
  // Reads the indices and values of the entries from `entry`, a multiple of kEntriesAtOnce.
  void read_entries(std::uint64_t entry, std::span<std::int32_t> indices,
                    std::span<float> values) const;

  std::string name_;
  FileReader file_;
  int unrecorded_ = 0;
  int bits_ = 0;               // of the tensors in Form::bits
  std::vector<Place> places_;  // in the order of the base's tensors
  // For the sparse tensors: the number of entries, and the offsets of the indices (or steps) and
  // the values.
  bool ternary_ = false;
  std::uint64_t entries_ = 0;
  std::uint64_t indices_ = 0;
  std::uint64_t values_ = 0;
  std::vector<std::int32_t> fences_;  // every kEntriesAtOnce-th index, to find entries quickly
};

// Why a result with this layout cannot be added to weights with the layout `base`: its names,
// shapes, types or kinds do not fit. Empty if it can.
std::string layout_mismatch(const TensorLayout& result, const TensorLayout& base);

}  // namespace frag::rounds
