// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/checkpoints/foreign_safetensors.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "libfrag/base/json.h"
#include "libfrag/base/unicode.h"
#include "trainer/encoders/checkpoints/stored_tensors.h"
#include "trainer/encoders/refuse.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kMostHeader = std::uint64_t{16} << 20;

std::string torch_type_of(const std::string& dtype) {
  constexpr std::pair<const char*, const char*> kTypes[] = {
      {"F32", "Float"}, {"F64", "Double"}, {"F16", "Half"}, {"BF16", "BFloat16"},
      {"I64", "Long"},  {"I32", "Int"},    {"U8", "Byte"},  {"BOOL", "Bool"}};
  for (const auto& [theirs, ours] : kTypes) {
    if (dtype == theirs) return ours;
  }
  refuse("it has numbers of the type " + printable(dtype) + "; use weights that are not quantised");
}

// Of a tensor whose numbers fill `bytes` row by row.
std::vector<std::int64_t> strides_of(const PickledTensor& tensor, std::uint64_t bytes) {
  std::vector<std::int64_t> strides(tensor.shape.size());
  const std::uint64_t width = width_of_number(tensor.type);
  std::uint64_t elements = std::ranges::contains(tensor.shape, 0) ? 0 : 1;
  bool fits = true;
  for (std::size_t axis = strides.size(); fits && axis-- > 0;) {
    strides[axis] = static_cast<std::int64_t>(elements);
    const auto size = static_cast<std::uint64_t>(tensor.shape[axis]);
    fits = tensor.shape[axis] >= 0 && (elements == 0 || size <= bytes / elements);
    elements *= size;
  }
  if (!fits || elements * width != bytes)
    refuse("tensor \"" + printable(tensor.name) + "\": its shape does not fit its bytes");
  return strides;
}

}  // namespace

std::optional<rounds::ModelWeights> read_foreign_safetensors(std::string_view file) {
  std::uint64_t length = 0;
  if (file.size() < sizeof length) return std::nullopt;
  std::memcpy(&length, file.data(), sizeof length);
  file.remove_prefix(sizeof length);
  if (length > std::min<std::uint64_t>(file.size(), kMostHeader)) return std::nullopt;
  const Json header = parse_if_json(file.substr(0, length));
  if (!header.is_object() || header.value("__metadata__", Json()).contains("frag"))
    return std::nullopt;
  file.remove_prefix(length);

  StoredTensors stored;
  std::uint64_t left = file.size();
  for (const auto& [name, entry] : header.items()) {
    if (name == "__metadata__") continue;
    const std::string what = "tensor \"" + printable(name) + "\"";
    const auto range = json_get<std::vector<std::uint64_t>>(entry, "data_offsets", what);
    if (range.size() != 2 || range[0] > range[1] || range[1] > file.size() ||
        range[1] - range[0] > left)
      refuse(what + ": its numbers are not in the file, which may be truncated");
    const std::uint64_t bytes = range[1] - range[0];
    left -= bytes;
    PickledTensor tensor{.name = name,
                         .storage = name,
                         .type = torch_type_of(json_get<std::string>(entry, "dtype", what)),
                         .shape = json_get<std::vector<std::int64_t>>(entry, "shape", what),
                         .stride = {}};
    tensor.stride = strides_of(tensor, bytes);
    stored.storages[name] = file.substr(range[0], bytes);
    stored.tensors.push_back(std::move(tensor));
  }
  return weights_of(stored, file.size());
}

}  // namespace frag::trainer
