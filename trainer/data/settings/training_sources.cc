// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/training_sources.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace frag::trainer {
namespace {

constexpr std::size_t kDigits = 12;

}  // namespace

TrainingSources::TrainingSources(const std::vector<std::string>& pixels) {
  for (const std::string& digest : pixels) digests_.push_back(digest.substr(0, kDigits));
  std::sort(digests_.begin(), digests_.end());
  digests_.erase(std::unique(digests_.begin(), digests_.end()), digests_.end());
  count_ = digests_.size();
  digests_.resize(std::min(kMost, digests_.size()));
}

void TrainingSources::add(const TrainingSources& earlier) {
  std::vector<std::string> joined;
  std::set_union(digests_.begin(), digests_.end(), earlier.digests_.begin(), earlier.digests_.end(),
                 std::back_inserter(joined));
  std::uint64_t count = joined.size();
  // Nothing is known about larger digests than the last one of an incomplete list.
  for (const TrainingSources* one : std::array<const TrainingSources*, 2>{this, &earlier}) {
    if (one->complete()) continue;
    joined.erase(std::upper_bound(joined.begin(), joined.end(), one->digests_.back()),
                 joined.end());
    count = std::max(count, one->count_);
  }
  count_ = count;
  digests_ = std::move(joined);
  digests_.resize(std::min(kMost, digests_.size()));
}

Json TrainingSources::json() const {
  std::string text;
  for (const std::string& digest : digests_) text += digest;
  return {{"count", count_}, {"digests", text}};
}

TrainingSources TrainingSources::from_json(const Json& json, const std::string& what) {
  TrainingSources sources;
  sources.count_ = json_get<std::uint64_t>(json, "count", what);
  const auto text = json_get<std::string>(json, "digests", what);
  for (std::size_t at = 0; at < text.size(); at += kDigits)
    sources.digests_.push_back(text.substr(at, kDigits));
  const bool whole = text.size() % kDigits == 0 && sources.digests_.size() <= sources.count_ &&
                     sources.digests_.empty() == (sources.count_ == 0) &&
                     std::is_sorted(sources.digests_.begin(), sources.digests_.end());
  if (!whole) throw Error(Errc::bad_input, what + ": key \"digests\" does not fit key \"count\"");
  return sources;
}

}  // namespace frag::trainer
