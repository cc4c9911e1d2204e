// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/deflate_literals.h"

#include <libdeflate.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "libfrag/base/error.h"

namespace frag {
namespace {

constexpr std::size_t kEndOfBlock = 256;
constexpr std::size_t kSymbols = 257;
constexpr int kLongest = 15;
// Bytes per block. Each block has its own Huffman code.
constexpr std::size_t kBlock = std::size_t{1} << 17;

using Counts = std::array<std::uint32_t, kSymbols>;
using Lengths = std::array<std::uint8_t, kSymbols>;

// Writes bits to memory, least significant bit first. It needs eight bytes beyond the last one.
class BitWriter {
 public:
  void move_to(char* end) { end_ = end; }
  char* end() const { return end_; }
  // At most 56 bits.
  void put(std::uint64_t value, unsigned bits) {
    pending_ |= value << count_;
    count_ += bits;
    std::memcpy(end_, &pending_, sizeof pending_);
    end_ += count_ >> 3;
    pending_ >>= count_ & ~7U;
    count_ &= 7;
  }
  // Pads the last byte with zeros.
  void finish() { put(0, (8 - count_) % 8); }

 private:
  char* end_ = nullptr;
  std::uint64_t pending_ = 0;
  unsigned count_ = 0;
};

Counts counts_in(std::span<const std::uint8_t> data) {
  // Four tables, because consecutive increments of one counter would stall the processor.
  std::array<std::array<std::uint32_t, 256>, 4> tables{};
  for (; data.size() >= tables.size(); data = data.subspan(tables.size())) {
    for (std::size_t i = 0; i < tables.size(); ++i) ++tables[i][data[i]];
  }
  for (const std::uint8_t symbol : data) ++tables[0][symbol];
  Counts counts{};
  for (std::size_t symbol = 0; symbol < 256; ++symbol) {
    for (const auto& table : tables) counts[symbol] += table[symbol];
  }
  counts[kEndOfBlock] = 1;
  return counts;
}

// Returns the number of Huffman codes of each length. `used` has the counts of the symbols that
// occur, in ascending order. Merges two ascending queues: the symbols, and the pairs made so far.
std::array<std::uint32_t, kSymbols> huffman_histogram(std::span<const std::uint32_t> used) {
  const std::size_t n = used.size();
  std::array<std::uint64_t, 2 * kSymbols> weight{};
  std::array<std::size_t, 2 * kSymbols> parent{};
  std::copy(used.begin(), used.end(), weight.begin());
  std::size_t leaf = 0, pair = n;
  for (std::size_t next = n; next < 2 * n - 1; ++next) {
    for (int child = 0; child < 2; ++child) {
      const std::size_t least =
          leaf < n && (pair == next || weight[leaf] <= weight[pair]) ? leaf++ : pair++;
      weight[next] += weight[least];
      parent[least] = next;
    }
  }
  std::array<std::size_t, 2 * kSymbols> depth{};
  std::array<std::uint32_t, kSymbols> histogram{};
  for (std::size_t node = 2 * n - 2; node-- > 0;) {
    depth[node] = depth[parent[node]] + 1;
    if (node < n) ++histogram[depth[node]];
  }
  return histogram;
}

// Limits code lengths to kLongest bits. Longer codes get kLongest bits; then shorter codes are
// lengthened until the code is valid again.
void limit(std::array<std::uint32_t, kSymbols>& histogram) {
  std::uint64_t space = 0;  // of 2^kLongest
  for (std::size_t length = kLongest + 1; length < histogram.size(); ++length)
    histogram[kLongest] += std::exchange(histogram[length], 0);
  for (std::size_t length = 1; length <= kLongest; ++length)
    space += std::uint64_t{histogram[length]} << (kLongest - length);
  for (; space > std::uint64_t{1} << kLongest; --space) {
    std::size_t shorter = kLongest - 1;
    while (histogram[shorter] == 0) --shorter;
    --histogram[kLongest];
    --histogram[shorter];
    histogram[shorter + 1] += 2;
  }
}

Lengths lengths_of(const Counts& counts) {
  std::array<std::size_t, kSymbols> order;
  std::size_t n = 0;
  for (std::size_t symbol = 0; symbol < kSymbols; ++symbol) {
    if (counts[symbol] > 0) order[n++] = symbol;
  }
  std::stable_sort(order.begin(), order.begin() + static_cast<std::ptrdiff_t>(n),
                   [&counts](std::size_t a, std::size_t b) { return counts[a] < counts[b]; });
  std::array<std::uint32_t, kSymbols> used;
  for (std::size_t i = 0; i < n; ++i) used[i] = counts[order[i]];
  auto histogram = huffman_histogram(std::span(used).first(n));
  limit(histogram);
  Lengths lengths{};
  std::size_t next = 0;
  for (std::size_t length = kLongest; length > 0; --length) {
    for (std::uint32_t i = 0; i < histogram[length]; ++i)
      lengths[order[next++]] = static_cast<std::uint8_t>(length);
  }
  return lengths;
}

struct Code {
  std::uint64_t bits;
  std::uint32_t length;
  std::uint32_t scale;  // 2^length: without BMI2, a product is faster than a shift
};

// Canonical codes (RFC 1951, 3.2.2), with reversed bits because deflate writes codes starting with
// the most significant bit.
std::array<Code, kSymbols> codes_of(const Lengths& lengths) {
  std::array<Code, kSymbols> codes{};
  std::uint32_t next = 0;
  for (std::uint8_t length = 1; length <= kLongest; ++length, next <<= 1) {
    for (std::size_t symbol = 0; symbol < kSymbols; ++symbol) {
      if (lengths[symbol] != length) continue;
      std::uint32_t reversed = 0;
      for (int bit = 0; bit < length; ++bit) reversed |= (next >> bit & 1) << (length - 1 - bit);
      codes[symbol] = {reversed, length, 1U << length};
      ++next;
    }
  }
  return codes;
}

// Writes the header of a dynamic block (RFC 1951, 3.2.7). Each code length, 0 to 15, takes 4 bits.
void put_header(const Lengths& lengths, bool last, BitWriter& out) {
  out.put(last ? 1 : 0, 1);
  out.put(2, 2);  // dynamic codes
  out.put(kSymbols - 257, 5);
  // Two distance codes, never used. Some readers reject fewer as incomplete.
  out.put(2 - 1, 5);
  // Lengths of the codes for code lengths, in the order 16, 17, 18, 0, 8, 7, 9, ...
  out.put(19 - 4, 4);
  for (int i = 0; i < 19; ++i) out.put(i < 3 ? 0 : 4, 3);
  const auto put_length = [&out](std::uint32_t length) {
    out.put((length & 1) << 3 | (length & 2) << 1 | (length & 4) >> 1 | length >> 3, 4);
  };
  for (const std::uint8_t length : lengths) put_length(length);
  put_length(1);
  put_length(1);
}

// Appends to `text`, in which `out` has written so far. The writer comes as a copy, because the
// compiler must otherwise assume that each stored byte changes it.
BitWriter put_block(std::span<const std::uint8_t> data, bool last, std::string& text,
                    BitWriter out) {
  const Counts counts = counts_in(data);
  const Lengths lengths = lengths_of(counts);
  std::size_t bits = 2048;  // more than the header needs
  for (std::size_t symbol = 0; symbol < kSymbols; ++symbol)
    bits += std::size_t{counts[symbol]} * lengths[symbol];
  const auto written = static_cast<std::size_t>(out.end() - text.data());
  text.resize(written + bits / 8 + 2 * sizeof(std::uint64_t));
  out.move_to(text.data() + written);
  put_header(lengths, last, out);
  const auto codes = codes_of(lengths);
  for (; data.size() >= 3; data = data.subspan(3)) {
    const Code &a = codes[data[0]], &b = codes[data[1]], &c = codes[data[2]];
    out.put(a.bits + a.scale * (b.bits + b.scale * c.bits), a.length + b.length + c.length);
  }
  for (const std::uint8_t symbol : data) out.put(codes[symbol].bits, codes[symbol].length);
  out.put(codes[kEndOfBlock].bits, codes[kEndOfBlock].length);
  if (last) out.finish();
  return out;
}

}  // namespace

void append_zlib_literals(std::span<const std::uint8_t> data, std::string& out) {
  out.append("\x78\x01", 2);  // header: deflate, 32 KiB window, fastest
  BitWriter bits;
  bits.move_to(out.data() + out.size());
  for (std::size_t from = 0; from < data.size(); from += kBlock) {
    const auto block = data.subspan(from, std::min(kBlock, data.size() - from));
    bits = put_block(block, from + block.size() == data.size(), out, bits);
  }
  out.resize(static_cast<std::size_t>(bits.end() - out.data()));
  const std::uint32_t checksum = libdeflate_adler32(1, data.data(), data.size());
  for (int shift = 24; shift >= 0; shift -= 8)
    out.push_back(static_cast<char>(checksum >> shift & 0xff));
}

void append_zlib(std::span<const std::uint8_t> data, libdeflate_compressor* matcher,
                 std::string& out) {
  constexpr std::size_t kRepetitive = 4;  // the factor by which literals then shrink the data
  if (matcher == nullptr) throw Error(Errc::internal, "libdeflate cannot create a compressor");
  const std::size_t start = out.size();
  append_zlib_literals(data, out);
  const std::size_t literals = out.size() - start;
  if (literals > data.size() / kRepetitive) return;

  // With no more space than the literals took, libdeflate returns 0 if it cannot do better.
  std::string matched(literals, '\0');
  const std::size_t size =
      libdeflate_zlib_compress(matcher, data.data(), data.size(), matched.data(), matched.size());
  if (size > 0) out.replace(start, literals, matched, 0, size);
}

}  // namespace frag
