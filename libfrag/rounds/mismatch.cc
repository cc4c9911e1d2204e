// SPDX-License-Identifier: Apache-2.0
//
// Checks whether a result can be added to weights.
#include <algorithm>
#include <map>

#include "libfrag/rounds/result_reader.h"
#include "libfrag/weights/few_bits.h"
#include "libfrag/weights/safetensors.h"

namespace frag::rounds {
namespace {

using ByName = std::map<std::string_view, const TensorInfo*>;

// The two tensors that replace the larger parameters.
struct SparseForm {
  const char* positions;
  DType position;
  const char* values;
  bool per_tensor;  // one value for each tensor that is replaced, not for each position
};
constexpr SparseForm kExact{kSparseIndices, DType::i32, kSparseValues, false};
constexpr SparseForm kTernary{kSparseSteps, DType::u8, kSparseScales, true};

// Why the two tensors do not fit the weights; empty if they do. Removes them from `given`.
std::string sparse_mismatch(ByName& given, const SparseForm& form, const TensorLayout& base) {
  for (const char* name : {form.positions, form.values}) {
    if (!given.contains(name))
      return tensor_named(name) + " is missing, but the other sparse tensor is there";
  }
  const TensorInfo& positions = *given.at(form.positions);
  const TensorInfo& values = *given.at(form.values);
  if (positions.dtype != form.position)
    return tensor_named(positions.name) + " is not " + name_of(form.position);
  if (values.dtype != DType::f32 || values.kind != TensorKind::parameter)
    return tensor_named(values.name) + " is not an F32 parameter";
  if (positions.shape.size() != 1)
    return tensor_named(positions.name) + " has shape " + shape_text(positions.shape) + ", not [k]";
  std::vector<std::int64_t> wanted = positions.shape;
  if (form.per_tensor) wanted.assign(1, std::ranges::count_if(base.tensors, travels_sparsely));
  if (values.shape != wanted)
    return tensor_named(values.name) + " has shape " + shape_text(values.shape) + ", not " +
           shape_text(wanted);
  given.erase(form.positions);
  given.erase(form.values);
  return {};
}

// Why `given` cannot be added to the tensor `wanted` of the weights; empty if it can.
std::string tensor_mismatch(const TensorInfo& given, const TensorInfo& wanted) {
  const bool narrowed = given.dtype == DType::f16 && wanted.kind == TensorKind::parameter;
  if (given.dtype != wanted.dtype && !narrowed) {
    return tensor_named(wanted.name) + " is " + name_of(given.dtype) + ", not " +
           name_of(wanted.dtype);
  }
  if (given.shape != wanted.shape) {
    return tensor_named(wanted.name) + " has shape " + shape_text(given.shape) + ", not " +
           shape_text(wanted.shape);
  }
  if (given.kind != wanted.kind) {
    return tensor_named(wanted.name) + " is a " + name_of(given.kind) + ", not a " +
           name_of(wanted.kind);
  }
  return {};
}

}  // namespace

std::string layout_mismatch(const TensorLayout& result, const TensorLayout& base) {
  ByName given;
  for (const TensorInfo& tensor : result.tensors) given[tensor.name] = &tensor;
  bool sparse = false;
  for (const SparseForm& form : {kExact, kTernary}) {
    if (sparse || (!given.contains(form.positions) && !given.contains(form.values))) continue;
    sparse = true;
    if (std::string why = sparse_mismatch(given, form, base); !why.empty()) return why;
  }
  const bool in_bits = !sparse && given.contains(kSparseBits);
  if (in_bits) {
    const TensorInfo& blocks = *given.extract(kSparseBits).mapped();
    const TensorInfo wanted{kSparseBits, DType::u8, TensorKind::index,
                            shape_in_bits(base, bits_of(blocks))};
    if (std::string why = tensor_mismatch(blocks, wanted); !why.empty()) return why;
  }
  for (const TensorInfo& wanted : base.tensors) {
    const auto found = given.find(wanted.name);
    if ((sparse && travels_sparsely(wanted)) || (in_bits && travels_in_bits(wanted))) {
      if (found != given.end())
        return tensor_named(wanted.name) + " is there although the sparse tensors replace it";
      continue;
    }
    if (wanted.kind == TensorKind::fixed) {
      if (found != given.end()) return tensor_named(wanted.name) + " is there although it is fixed";
      continue;
    }
    if (found == given.end()) return tensor_named(wanted.name) + " is missing";
    if (std::string why = tensor_mismatch(*found->second, wanted); !why.empty()) return why;
    given.erase(found);
  }
  if (!given.empty()) return tensor_named(given.begin()->first) + " is not one of the weights";
  return {};
}

}  // namespace frag::rounds
