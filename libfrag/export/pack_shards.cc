// SPDX-License-Identifier: Apache-2.0
//
// The webdataset layout: SPLIT-000000.tar, ... each with its index, written one after the other.
#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>
#include <string_view>

#include "libfrag/dataset/group_numbers.h"
#include "libfrag/export/fragment_stream.h"
#include "libfrag/export/pack_layouts.h"

namespace frag {
namespace {

// "train-000000", "train-3of8-000000"
std::string shard_stem(const std::string& split, const PackPart& part, std::uint64_t number) {
  std::array<char, 24> digits{};
  std::snprintf(digits.data(), digits.size(), "-%06llu", static_cast<unsigned long long>(number));
  return safe_file_name(split) + part_suffix(part.number, part.count) + digits.data();
}

// The shards of one split.
class ShardFamily {
 public:
  ShardFamily(PackJob& job, PackedSplit& split) : job_(job), split_(split) {
    for (const auto& [name, shard] : job.manifest.shards) number_ += name == split.name ? 1 : 0;
  }

  void take(const EncodedFragment& fragment, std::uint32_t group, const std::string& origin) {
    const PackRecipe& recipe = job_.manifest.recipe;
    if (shard_ && (shard_->fragments() >= recipe.shard_fragments ||
                   shard_->bytes_with(fragment) > recipe.shard_bytes)) {
      seal();
    }
    if (!shard_) {
      shard_ = std::make_unique<ShardWriter>(job_.options.folder,
                                             shard_stem(split_.name, job_.part(), number_),
                                             job_.manifest.classes.size());
    }
    shard_->add(fragment, group, origin);
    job_.progress.add(1);
  }

  // Where a shard ends depends only on the fragments after its first one, so a run that resumes
  // after a complete shard makes the same shards as an uninterrupted run.
  void seal() {
    if (!shard_) return;
    ShardSummary summary = shard_->finish();
    split_.written += summary.fragments;
    job_.manifest.shards.insert(place(), {split_.name, std::move(summary)});
    shard_.reset();
    ++number_;
    job_.save();
  }

 private:
  // After the shards of this split and of earlier splits: complete splits may follow a resumed one.
  std::vector<std::pair<std::string, ShardSummary>>::const_iterator place() const {
    const std::vector<PackedSplit>& splits = job_.manifest.splits;
    const auto& shards = job_.manifest.shards;
    return std::find_if(shards.begin(), shards.end(), [&](const auto& shard) {
      return std::any_of(splits.begin() + (&split_ - splits.data()) + 1, splits.end(),
                         [&shard](const PackedSplit& later) { return later.name == shard.first; });
    });
  }

  PackJob& job_;
  PackedSplit& split_;
  std::uint64_t number_ = 0;
  std::unique_ptr<ShardWriter> shard_;
};

}  // namespace

void pack_shards(PackJob& job) {
  const Catalog& catalog = job.dataset.catalog();
  const PackRecipe& recipe = job.manifest.recipe;
  const std::vector<std::uint32_t> groups = first_sources_of_groups(catalog.sources());
  for (PackedSplit& split : job.manifest.splits) {
    ShardFamily shards(job, split);
    FragmentStream<EncodedFragment> stream;
    stream.make = [&](const StreamPlace& at, const Image& pixels) {
      return encode_fragment(catalog, at.id, sample_key(at.id), pixels, recipe.format,
                             recipe.quality, job.mask_of(at.id));
    };
    stream.write = [&](EncodedFragment& fragment) {
      const std::uint32_t source = catalog.source_of(fragment.id);
      shards.take(fragment, groups.empty() ? source : groups[source],
                  to_text(keys_of(catalog, source)));
    };
    stream_fragments(job.dataset, job.orders.at(split.name), split.written,
                     job.options.memory_bytes, stream);
    shards.seal();
  }
}

}  // namespace frag
