// SPDX-License-Identifier: Apache-2.0
//
// The values in a mask that mean one class: 255, "#80ff00", "1-200", "3+5", "transparent".
// Values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

// 0xRRGGBB. A grey value v is the colour with v in all three channels.
using MaskColour = std::uint32_t;
// A number above 255, of a mask with more than 8 bits, is stored with this bit.
inline constexpr MaskColour kLargeMaskValue = MaskColour{1} << 31;
inline constexpr MaskColour kTransparent = MaskColour{1} << 24;
// Stand-ins for mask values that no class can have: negative, fractional, and from 2^31 on.
inline constexpr MaskColour kNegativeValue = kTransparent + 1, kFractionValue = kTransparent + 2,
                            kHugeValue = kTransparent + 3;

inline constexpr MaskColour mask_value(std::uint32_t number) {
  return number <= 255 ? number * 0x010101 : number | kLargeMaskValue;
}
// The number that mask_value() has encoded; nullopt if `value` is neither grey nor a large number.
std::optional<std::uint32_t> number_in_mask(MaskColour value);
// Whether `value` is an RGB colour other than a grey.
bool is_mask_colour(MaskColour value);
// Formats `value` as the recipe key `values` spells it: "3", "#80ff00", "transparent".
std::string mask_value_text(MaskColour value);

class MaskValues {
 public:
  MaskValues() = default;
  MaskValues(MaskColour value) : ranges_{{value, value}} {}  // NOLINT(*-explicit-*)
  // Parses values and ranges joined by "+"; nullopt if invalid. A range of numbers may be open, as
  // in "1-". A range of colours, such as "#c00000-#ff4040", bounds each of red, green and blue.
  static std::optional<MaskValues> parse(std::string_view text);

  void add(const MaskValues& more);

  bool contains(MaskColour value) const;
  bool names_colours() const;
  // One value that is both in this set and in `other`; nullopt if they are disjoint.
  std::optional<MaskColour> shared_with(const MaskValues& other) const;
  // The only value, if the set is exactly one number or colour; otherwise nullopt.
  std::optional<MaskColour> single() const;
  std::string text() const;

  bool operator==(const MaskValues&) const = default;

 private:
  struct Range {
    MaskColour low = 0, high = 0;
    bool is_of_colours = false;

    bool contains(MaskColour value) const;
    bool operator==(const Range&) const = default;
  };
  static std::optional<Range> parse_range(std::string_view text);

  std::vector<Range> ranges_;
};

}  // namespace frag
