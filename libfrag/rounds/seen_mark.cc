// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/seen_mark.h"

#include <string_view>

#include "libfrag/rounds/messages.h"

namespace frag::rounds {

Json without_seen(Json card) {
  if (card.is_object()) card.erase("seen");
  return card;
}

int unrecorded_in(const Json& report) {
  if (!report.is_object() || !report.contains("dataset")) return 2;
  return report["dataset"] == kOwnDataset ? 1 : 0;
}

// The card is a JSON text within the header's JSON. The mark is a digit so that it can change in
// place, and the newest training is the last to have one.
std::string header_with_unrecorded(const WeightsReader& weights, int unrecorded) {
  constexpr std::string_view kMark = R"(\"unrecorded\":)";
  std::string header = weights.header();
  const std::size_t at = header.rfind(kMark);
  if (at == std::string::npos) return header;
  char& mark = header[at + kMark.size()];
  if (mark >= '0' && mark < '0' + unrecorded) mark = static_cast<char>('0' + unrecorded);
  return header;
}

}  // namespace frag::rounds
