// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/sampling/lane.h"

#include <algorithm>

#include "libfrag/base/digest.h"

namespace frag {
namespace {

KeyedPermutation pass_order(std::uint64_t size, const std::string& key, std::uint64_t pass) {
  return {size, sha256_word(key + "|pass=" + std::to_string(pass))};
}

}  // namespace

struct Lane::Kept {
  std::vector<bool> flags;  // whether the fragment at each index counts, until number_kept()
  std::uint64_t count = 0;  // set flags
  LabelBits bits;           // the flags from then on
  FragmentBits numbered;    // same, with access to the k-th set one
};

Lane Lane::scattered(IdSets ids, const std::string& key) {
  const std::uint64_t size = ids.size();
  Lane lane;
  lane.key_ = key;
  lane.shares_.push_back({std::move(ids), pass_order(size, key, 0), 0, 1, size});
  lane.size_ = size;
  return lane;
}

Lane Lane::divided(std::vector<Share> shares, std::optional<KeyedPermutation> mix) {
  Lane lane;
  for (const Share& share : shares) lane.ends_.push_back(lane.size_ += share.size);
  lane.shares_ = std::move(shares);
  lane.mix_ = std::move(mix);
  return lane;
}

bool Lane::pass_over(const std::vector<bool>& groups, std::uint64_t wanted) {
  if (!kept_) kept_ = std::make_shared<Kept>();
  Kept& kept = *kept_;
  const std::uint64_t all = shares_.size() == 1 ? shares_.front().size : ends_.back();
  while (kept.count < wanted && kept.flags.size() < all) {
    const bool counts = !groups[member(kept.flags.size(), nullptr).group];
    kept.flags.push_back(counts);
    if (counts) ++kept.count;
  }
  if (kept.flags.size() == all) size_ = kept.count;
  return kept.count >= wanted;
}

void Lane::number_kept() {
  if (!kept_) return;
  kept_->numbered = kept_->bits.view(kept_->bits.append(kept_->flags), kept_->flags.size());
  kept_->bits.seal();
  kept_->flags = {};
}

FragmentId Lane::at(std::uint64_t number, std::uint64_t* steps) const {
  if (kept_) return member(kept_->numbered.select(number % kept_->count), steps).id;
  return member(number, steps).id;
}

IdSet::Member Lane::member(std::uint64_t number, std::uint64_t* steps) const {
  if (!key_.empty()) {
    const Share& share = shares_.front();
    if (number < share.size) return share.member(number, steps);
    const KeyedPermutation order = pass_order(share.size, key_, number / share.size);
    return share.ids.member(order(number % share.size, steps));
  }
  const std::uint64_t all = ends_.back();
  std::uint64_t index = (start_ + number % all) % all;
  if (mix_) index = (*mix_)(index, steps);
  const auto share =
      static_cast<std::size_t>(std::upper_bound(ends_.begin(), ends_.end(), index) - ends_.begin());
  return shares_[share].member(index - (share == 0 ? 0 : ends_[share - 1]), steps);
}

}  // namespace frag
