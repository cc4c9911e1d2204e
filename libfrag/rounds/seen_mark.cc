// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/seen_mark.h"

#include <string_view>

#include "libfrag/rounds/messages.h"

namespace frag::rounds {

Json without_seen(Json card) {
  if (card.is_object()) card.erase("seen");
  return card;
}

bool is_of_unrecorded_images(const Json& report) {
  return !report.is_object() || !report.contains("dataset") || report["dataset"] == kOwnDataset;
}

// The card is a JSON text within the header's JSON. The mark is a digit so that it can change in
// place, and the newest training is the last to have one.
std::string header_with_unrecorded(const WeightsReader& weights) {
  constexpr std::string_view kMark = R"(\"unrecorded\":)";
  std::string header = weights.header();
  const std::size_t at = header.rfind(kMark);
  if (at != std::string::npos && header[at + kMark.size()] == '0') header[at + kMark.size()] = '1';
  return header;
}

}  // namespace frag::rounds
