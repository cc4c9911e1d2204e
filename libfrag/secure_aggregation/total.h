// SPDX-License-Identifier: Apache-2.0
//
// Encodes a site's part, its contribution to a sum, and adds the parts up. Any thread.
//
// A part has the question's integers and a 1, each in 8 bytes, little-endian; then a note in JSON.
// In a secure sum, masks lie on the integers and on the 1. So the total ends with the number of its
// parts, which shows that no mask is left.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/secure_aggregation/sum.h"

namespace frag::sums {

// The largest absolute value in a part for which the total of kMostSites parts cannot overflow.
inline constexpr std::int64_t kLargestNumber = INT64_MAX / static_cast<std::int64_t>(kMostSites);

class Part {
 public:
  // Encodes `numbers`, a 1 and `note`, unmasked. Errc::internal if a number or the note is too big.
  Part(std::span<const std::int64_t> numbers, const Json& note);

  std::span<std::uint64_t> masked_words() { return std::span(words_).first(masked_); }
  std::string_view bytes() const;

 private:
  std::size_t masked_;
  std::vector<std::uint64_t> words_;
};

// Returns the size of a part without its note: the question's integers and the final 1.
inline std::uint64_t bytes_of_numbers(const Question& question) {
  return (question.length + 1) * sizeof(std::int64_t);
}

// Reads the JSON note at the end of a part's file. Errc::bad_input if the file does not fit.
Json note_of_part(const std::filesystem::path& file, const Question& question);

inline std::filesystem::path part_file(const std::filesystem::path& folder,
                                       const std::string& site) {
  return folder / ("part-" + site);
}

// Rebuilds from the revealed shares the masks that, applied to the total, remove its remaining
// masks. Errc::bad_input names a site whose secret the shares do not give.
std::vector<Mask> remaining_masks(const Sum& sum, const Terms& terms);

// Adds and unmasks the parts in `folder`, passes the total's integers to `write` in blocks, and
// returns their XXH3-128. Errc::bad_input if a part is damaged or a mask remains; Errc::io.
std::string add_parts(const Sum& sum, const Terms& terms, const std::filesystem::path& folder,
                      const std::function<void(std::string_view)>& write);

}  // namespace frag::sums
