// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_areas.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "libfrag/base/text.h"
#include "libfrag/labels/masks/stored_mask.h"

namespace frag {
namespace {

constexpr std::size_t kMostMaskValues = 65536, kNamedMaskValues = 8;

}  // namespace

void MaskAreas::add_number(std::int64_t number, std::uint64_t count) {
  if (number >= 0 && number < kLargeMaskValue)
    return add(mask_value(static_cast<std::uint32_t>(number)), count);
  all += count;
  if (number < 0) (number == StoredMask::kFraction ? fractions : negative) += count;
}

void MaskAreas::add(MaskColour value, std::uint64_t count) {
  all += count;
  if (pixels.size() < kMostMaskValues || pixels.contains(value)) pixels[value] += count;
}

void MaskAreas::add(const MaskAreas& more) {
  const std::uint64_t both = all + more.all;
  for (const auto& [value, count] : more.pixels) add(value, count);
  fractions += more.fractions;
  negative += more.negative;
  all = both;
}

double MaskAreas::share(MaskColour value) const {
  const auto found = pixels.find(value);
  return found == pixels.end() ? 0 : static_cast<double>(found->second) / static_cast<double>(all);
}

std::string MaskAreas::text(std::span<const MaskColour> named) const {
  std::vector<std::pair<std::uint64_t, std::string>> others;
  std::uint64_t left = all;
  for (const auto& [value, count] : pixels) {
    if (std::ranges::count(named, value) > 0) {
      left -= count;
    } else {
      others.emplace_back(count, mask_value_text(value));
    }
  }
  if (fractions > 0) others.emplace_back(fractions, "fractions");
  if (negative > 0) others.emplace_back(negative, "negative numbers");
  std::ranges::stable_sort(others, std::greater(), [](const auto& one) { return one.first; });
  const auto percent = [this](std::uint64_t count) {
    const double number = 100 * static_cast<double>(count) / static_cast<double>(all);
    return " (" + (number < 0.1 ? "under 0.1" : format_fixed(number, 1)) + " %)";
  };
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(others.size(), kNamedMaskValues); ++i) {
    parts.push_back(others[i].second + percent(others[i].first));
    left -= others[i].first;
  }
  if (left == 0) return join(parts, ", ");
  if (parts.empty()) return "numbers from 2^31" + percent(left);
  const std::size_t more = others.size() - parts.size();
  return join(parts, ", ") + " and " + (more > 0 ? format_count(more) + " " : "") + "more" +
         percent(left);
}

}  // namespace frag
