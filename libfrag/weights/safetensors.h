// SPDX-License-Identifier: Apache-2.0
//
// Weights in the safetensors format: an 8-byte little-endian header length, a JSON header, then the
// bytes of the tensors.
//
// The layout is that of Python's `safetensors`. Our additions are in "__metadata__": "frag" holds a
// JSON text {"kinds": {NAME: "parameter"|"buffer"|"counter"|"fixed"}, "card": {...}, "report":
// {...}}. A tensor without a kind is a parameter if it holds floats and a counter if it holds
// integers; only buffers and fixed tensors hold floats too. Files come from untrusted senders, so
// reading is strict: no gaps or overlaps, sizes must match shapes, and names must be unique.
//
// All functions are pure and may be called from any thread. Numbers are little-endian, and so must
// the host be.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::rounds {

enum class TensorKind {
  parameter,  // sent as its change; averaged
  buffer,     // statistics: sent as an absolute value; plain mean
  counter,    // integers: sent as an absolute value; maximum
  index,      // in a sparse result: the positions of the changes
  fixed,      // floats that a job never changes; results leave them out
};

// Weights have f32 and i64; only results also have the others (result_reader.h).
enum class DType { f32, i64, f16, i32, u8 };

// Names as in files: "F32", "parameter". shape_text() gives "[64, 3, 3]", for messages.
const char* name_of(DType dtype);
std::uint64_t width_of(DType dtype);  // bytes
const char* name_of(TensorKind kind);
std::string shape_text(const std::vector<std::int64_t>& shape);

struct TensorInfo {
  std::string name;
  DType dtype = DType::f32;
  TensorKind kind = TensorKind::parameter;
  std::vector<std::int64_t> shape;  // [] is a scalar: one element
  std::uint64_t offset = 0;         // from the start of the file to its first byte
  std::uint64_t bytes = 0;

  std::uint64_t elements() const;
};

// Whether a sparse result replaces this tensor of the weights (result_reader.h).
bool travels_sparsely(const TensorInfo& tensor);

// The content of a file without the numbers.
struct TensorLayout {
  std::vector<TensorInfo> tensors;  // in the order of their offsets
  Json card;                        // describes the model; null if the file has none
  Json report;                      // a worker's report on a result; null if the file has none
  std::uint64_t file_bytes = 0;

  const TensorInfo* find(std::string_view name) const;  // nullptr if there is none
};

// The number of bytes before the first tensor, from the first eight bytes of a file.
// Errc::bad_input if there are fewer than eight bytes or the header would be over 16 MiB.
std::uint64_t header_bytes(std::string_view first_eight);

// Parses the header of a file with `file_bytes` bytes. `head` contains at least the header.
// Errc::bad_input with the reason if it is malformed or over 16 MiB.
TensorLayout parse_layout(std::string_view head, std::uint64_t file_bytes);

// Makes the header for these tensors and sets each tensor's offset and bytes. Sorts `tensors` (i64
// first, otherwise in the given order), because the format has no gaps and each tensor must be
// aligned to its element size. Fixed tensors come last, so that all that changes is one range of
// bytes. Write the numbers in the new order.
std::string make_header(std::vector<TensorInfo>& tensors, const Json& card,
                        const Json& report = nullptr);

// Returns a whole file. `bytes` has the numbers of each tensor by its name.
std::string write_tensors(std::vector<TensorInfo> tensors,
                          const std::map<std::string_view, std::string_view>& bytes,
                          const Json& card, const Json& report = nullptr);

// A whole file in memory. tensor_bytes() returns a view of one tensor's numbers in `file`.
struct WeightsFile {
  std::string file;
  TensorLayout layout;
};
WeightsFile parse_weights(std::string file);
std::string_view tensor_bytes(const WeightsFile& weights, const TensorInfo& tensor);

// A tensor's name for messages: on one line, and cut off if it is long.
std::string tensor_named(std::string_view name);

// The position of the first NaN or infinity among little-endian floats; nullopt if all are finite.
std::optional<std::uint64_t> first_not_finite(std::string_view floats);

inline constexpr const char* kSparsePrefix = "sparse.";  // of names in results

// Why a file with this layout cannot be weights (it has no tensors, or some that only results may
// have); empty if it can.
std::string not_weights(const TensorLayout& layout);

}  // namespace frag::rounds
