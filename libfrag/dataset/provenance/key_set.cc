// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/provenance/key_set.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "libfrag/base/error.h"

namespace frag {
namespace {

constexpr int kDefaultKeyBits = 24, kSureKeyBits = 20;
constexpr int kGapBits = 2;  // that the code needs for each key in addition, at most on average
constexpr int kLetterBits = 6;
constexpr std::string_view kLetters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

std::uint64_t value_of_key(std::uint64_t key, std::uint64_t count, int bits) {
  __extension__ using Wide = unsigned __int128;
  return static_cast<std::uint64_t>((static_cast<Wide>(key) * (count << bits)) >> 64);
}

class LetterWriter {
 public:
  void put(bool bit) {
    letter_ = letter_ * 2 + (bit ? 1 : 0);
    if (++filled_ < kLetterBits) return;
    text_ += kLetters[std::exchange(letter_, 0)];
    filled_ = 0;
  }

  std::string finish() {
    while (filled_ > 0) put(false);
    return std::move(text_);
  }

 private:
  std::string text_;
  std::size_t letter_ = 0;
  int filled_ = 0;
};

class LetterReader {
 public:
  LetterReader(std::string_view text, std::string what) : text_(text), what_(std::move(what)) {}

  bool take() {
    if (left_ == 0) {
      letter_ = text_.empty() ? std::string_view::npos : kLetters.find(text_.front());
      if (letter_ == std::string_view::npos)
        throw Error(Errc::bad_input, what_ + ": key \"code\" is damaged");
      text_.remove_prefix(1);
      left_ = kLetterBits;
    }
    return ((letter_ >> --left_) & 1) != 0;
  }

 private:
  std::string_view text_;
  std::string what_;
  std::size_t letter_ = 0;
  int left_ = 0;
};

}  // namespace

KeySet::KeySet(std::vector<std::uint64_t> keys, std::size_t most_bytes) : values_(std::move(keys)) {
  if (values_.empty()) return;
  std::sort(values_.begin(), values_.end());
  values_.erase(std::unique(values_.begin(), values_.end()), values_.end());
  const std::size_t room = most_bytes * kLetterBits / values_.size();
  bits_ =
      static_cast<int>(std::clamp<std::size_t>(room, kGapBits + 1, kGapBits + kDefaultKeyBits)) -
      kGapBits;
  for (std::uint64_t& value : values_) value = value_of_key(value, values_.size(), bits_);
}

std::size_t KeySet::bytes() const {
  return values_.size() * static_cast<std::size_t>(bits_ + kGapBits) / kLetterBits;
}

Answer KeySet::contains(std::uint64_t key) const {
  if (!std::binary_search(values_.begin(), values_.end(), value_of_key(key, values_.size(), bits_)))
    return Answer::no;
  return bits_ >= kSureKeyBits ? Answer::yes : Answer::cannot_tell;
}

Json KeySet::json() const {
  LetterWriter code;
  std::uint64_t before = 0;
  for (const std::uint64_t value : values_) {
    const std::uint64_t gap = value - std::exchange(before, value);
    for (std::uint64_t high = gap >> bits_; high > 0; --high) code.put(true);
    code.put(false);
    for (int bit = bits_ - 1; bit >= 0; --bit) code.put(((gap >> bit) & 1) != 0);
  }
  return {{"count", values_.size()}, {"bits", bits_}, {"code", code.finish()}};
}

KeySet KeySet::from_json(const Json& json, const std::string& what) {
  KeySet set;
  const auto count = json_get<std::uint64_t>(json, "count", what);
  if (count == 0) return set;
  set.bits_ = json_get<int>(json, "bits", what);
  if (set.bits_ < 1 || set.bits_ > kDefaultKeyBits)
    throw Error(Errc::bad_input, what + ": key \"bits\" is out of range");
  const auto text = json_get<std::string>(json, "code", what);
  LetterReader code(text, what);
  for (std::uint64_t value = 0; set.values_.size() < count;) {
    std::uint64_t gap = 0;
    while (code.take()) ++gap;
    for (int bit = 0; bit < set.bits_; ++bit) gap = gap * 2 + (code.take() ? 1 : 0);
    value += gap;
    set.values_.push_back(value);
  }
  return set;
}

}  // namespace frag
