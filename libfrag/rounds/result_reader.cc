// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/result_reader.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/rounds/seen_mark.h"
#include "libfrag/rounds/ternary.h"
#include "libfrag/weights/few_bits.h"
#include "libfrag/weights/half.h"
#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {
namespace {

// Elements read at once if they are converted or moved: they fit into the innermost cache.
constexpr std::size_t kHalvesAtOnce = 8192;
constexpr std::size_t kEntriesAtOnce = 1024;

template <class Number>
void read_numbers(const FileReader& file, std::uint64_t offset, std::span<Number> out) {
  file.read_into(offset, reinterpret_cast<char*>(out.data()), out.size_bytes());
}

TensorLayout layout_that_fits(const std::string& name, const FileReader& file,
                              const TensorLayout& base) {
  TensorLayout layout = parse_layout(read_header(file), file.size());
  if (const std::string why = layout_mismatch(layout, base); !why.empty()) {
    throw Error(Errc::bad_input, name + ": " + why);
  }
  return layout;
}

}  // namespace

std::uint64_t sparse_elements(const TensorLayout& base) {
  std::uint64_t count = 0;
  for (const TensorInfo& tensor : base.tensors)
    count += travels_sparsely(tensor) ? tensor.elements() : 0;
  return count;
}

std::vector<std::int64_t> shape_in_bits(const TensorLayout& base, int bits) {
  std::uint64_t bytes = 0;
  for (const TensorInfo& tensor : base.tensors)
    bytes += travels_in_bits(tensor) ? bytes_in_bits(tensor.elements(), bits) : 0;
  const std::uint64_t of_block = bytes_in_bits(1, bits);
  return {static_cast<std::int64_t>(bytes / of_block), static_cast<std::int64_t>(of_block)};
}

int bits_of(const TensorInfo& blocks) {
  return !blocks.shape.empty() && std::cmp_equal(blocks.shape.back(), bytes_in_bits(1, 1)) ? 1 : 2;
}

ResultReader::ResultReader(const std::filesystem::path& path, const TensorLayout& base)
    : name_(path.filename().string()), file_(path) {
  const TensorLayout layout = layout_that_fits(name_, file_, base);
  unrecorded_ = unrecorded_in(layout.report);
  std::map<std::string_view, const TensorInfo*> by_name;
  for (const TensorInfo& tensor : layout.tensors) by_name[tensor.name] = &tensor;
  ternary_ = by_name.contains(kSparseSteps);
  const bool sparse = ternary_ || by_name.contains(kSparseValues);
  std::uint64_t sparse_first = 0, scale_at = ternary_ ? by_name.at(kSparseScales)->offset : 0;
  std::uint64_t blocks_at = 0;
  if (const auto blocks = by_name.find(kSparseBits); blocks != by_name.end()) {
    bits_ = bits_of(*blocks->second);
    blocks_at = blocks->second->offset;
  }
  for (const TensorInfo& tensor : base.tensors) {
    if (bits_ > 0 && travels_in_bits(tensor)) {
      places_.push_back({Place::Form::bits, blocks_at});
      blocks_at += bytes_in_bits(tensor.elements(), bits_);
      continue;
    }
    if (sparse && travels_sparsely(tensor)) {
      Place& place = places_.emplace_back(Place{Place::Form::sparse, sparse_first});
      sparse_first += tensor.elements();
      if (!ternary_) continue;
      read_numbers(file_, scale_at, std::span(&place.scale, 1));
      scale_at += sizeof(float);
      continue;
    }
    if (tensor.kind == TensorKind::fixed) {
      places_.push_back({Place::Form::plain, file_.size()});  // nothing can be read there
      continue;
    }
    const TensorInfo& stored = *by_name.at(tensor.name);
    places_.push_back(
        {stored.dtype == DType::f16 ? Place::Form::halves : Place::Form::plain, stored.offset});
  }
  if (!sparse) return;
  const TensorInfo& positions = *by_name.at(ternary_ ? kSparseSteps : kSparseIndices);
  entries_ = positions.elements();
  indices_ = positions.offset;
  if (!ternary_) values_ = by_name.at(kSparseValues)->offset;
  find_fences(sparse_first);
}

void ResultReader::find_fences(std::uint64_t elements) {
  std::array<std::uint8_t, kEntriesAtOnce> steps;
  std::uint64_t next = 0;  // the element after the last entry
  for (std::uint64_t j = 0; j < entries_; j += kEntriesAtOnce) {
    std::int32_t& fence = fences_.emplace_back();
    if (!ternary_) {
      read_numbers(file_, indices_ + j * sizeof(std::int32_t), std::span(&fence, 1));
      continue;
    }
    const auto some = std::span(steps).first(std::min<std::uint64_t>(kEntriesAtOnce, entries_ - j));
    read_numbers(file_, indices_ + j, some);
    fence = static_cast<std::int32_t>(next) + length_of(some.front()) - 1;
    for (const std::uint8_t step : some) next += static_cast<std::uint64_t>(length_of(step));
    if (next > elements)
      throw Error(Errc::bad_input, name_ + ": the sparse steps lead beyond the last element");
  }
}

void ResultReader::read(std::size_t tensor, std::uint64_t first, std::span<float> out) const {
  const Place& place = places_.at(tensor);
  switch (place.form) {
    case Place::Form::plain:
      return read_numbers(file_, place.start + first * sizeof(float), out);
    case Place::Form::halves:
      return read_halves(place.start + first * sizeof(std::uint16_t), out);
    case Place::Form::sparse:
      return read_sparse(place.start + first, place.scale, out);
    case Place::Form::bits:
      return read_blocks(place.start, first, out);
  }
}

void ResultReader::read(std::size_t tensor, std::uint64_t first,
                        std::span<std::int64_t> out) const {
  read_numbers(file_, places_.at(tensor).start + first * sizeof(std::int64_t), out);
}

void ResultReader::read_halves(std::uint64_t offset, std::span<float> out) const {
  std::array<std::uint16_t, kHalvesAtOnce> halves;
  for (std::size_t done = 0; done < out.size(); done += kHalvesAtOnce) {
    const auto chunk = std::span(halves).first(std::min(kHalvesAtOnce, out.size() - done));
    read_numbers(file_, offset + done * sizeof(std::uint16_t), chunk);
    floats_of_halves(chunk, out.subspan(done, chunk.size()));
  }
}

void ResultReader::read_blocks(std::uint64_t offset, std::uint64_t first,
                               std::span<float> out) const {
  const std::size_t skipped = first % kNumbersOfBlock;
  const std::string blocks = file_.read(offset + bytes_in_bits(first - skipped, bits_),
                                        bytes_in_bits(skipped + out.size(), bits_));
  if (skipped == 0) return read_bits(blocks.data(), bits_, out);
  std::vector<float> whole(skipped + out.size());
  read_bits(blocks.data(), bits_, whole);
  std::ranges::copy(std::span(whole).subspan(skipped), out.begin());
}

void ResultReader::read_sparse(std::uint64_t first, float scale, std::span<float> out) const {
  std::fill(out.begin(), out.end(), 0.0f);
  const std::uint64_t end = first + out.size();
  const auto above = std::upper_bound(fences_.begin(), fences_.end(), first,
                                      [](std::uint64_t at, std::int32_t fence) {
                                        return fence >= 0 && at < static_cast<std::uint64_t>(fence);
                                      });
  const auto fence = static_cast<std::uint64_t>(above - fences_.begin());
  std::array<std::int32_t, kEntriesAtOnce> indices;
  std::array<float, kEntriesAtOnce> values;
  std::int64_t last = -1;
  for (std::uint64_t j = (fence > 0 ? fence - 1 : 0) * kEntriesAtOnce; j < entries_;
       j += kEntriesAtOnce) {
    const std::size_t count = std::min<std::uint64_t>(kEntriesAtOnce, entries_ - j);
    read_entries(j, std::span(indices).first(count), std::span(values).first(count));
    for (std::size_t i = 0; i < count; ++i) {
      if (indices[i] <= last)
        throw Error(Errc::bad_input, name_ + ": the sparse indices are not in order");
      last = indices[i];
      const auto at = static_cast<std::uint64_t>(last);
      if (at >= end) return;
      if (at >= first) out[at - first] = scale * values[i];
    }
  }
}

void ResultReader::read_entries(std::uint64_t entry, std::span<std::int32_t> indices,
                                std::span<float> values) const {
  if (!ternary_) {
    read_numbers(file_, indices_ + entry * sizeof(std::int32_t), indices);
    read_numbers(file_, values_ + entry * sizeof(float), values);
    return;
  }
  std::array<std::uint8_t, kEntriesAtOnce> steps;
  const auto some = std::span(steps).first(indices.size());
  read_numbers(file_, indices_ + entry, some);
  indices[0] = fences_[entry / kEntriesAtOnce];
  for (std::size_t i = 1; i < some.size(); ++i) indices[i] = indices[i - 1] + length_of(some[i]);
  std::transform(some.begin(), some.end(), values.begin(), sign_of);
}

}  // namespace frag::rounds
