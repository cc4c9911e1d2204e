// SPDX-License-Identifier: Apache-2.0
//
// SampleSpec describes a sample: which fragments (tiles, patches) to draw from a dataset.
//
// A sample is a pure function of the dataset and the spec: every machine draws the same fragments
// in the same order. docs/reference/sampling.md defines the algorithm. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace frag {

// How the samples of different rounds and partitions relate. A partition is the share of one node.
enum class SamplePolicy {
  random,          // independent draws for each seed, round and partition
  fixed_parts,     // disjoint partitions, the same in every round ("static" in JSON and queries)
  changing_parts,  // disjoint partitions, divided again in each round ("dynamic")
  hybrid,          // a window over the fixed partition that moves in each round
};

// Which groups of source images to draw from, if `holdout` or `fold` sets some aside.
enum class SampleSide {
  train,  // all groups that are not set aside
  test,   // only the groups that are set aside
};

enum class Balance {
  by_class,  // equal counts per class, within one
  none,      // every fragment equally likely
  weighted,  // counts proportional to SampleSpec::class_weights, within one
  by_masks,  // the classes of the masks take turns, each with a fragment that contains it
};

enum class Repeats {
  refuse,  // every fragment at most once; a larger count is an error that states the limit
  allow,   // a class that is exhausted starts again
};

// A weight for each class name. Name every class of the split; 0 excludes a class.
using ClassWeights = std::map<std::string, std::uint64_t>;

// Upper limit for the sum of the weights in one ClassWeights.
inline constexpr std::uint64_t kMaxWeightSum = 100'000;

// Shares are integers in thousandths, so that every machine rounds them equally.
struct SampleSpec {
  std::string split = "train";           // ignored if `fold` is set
  std::optional<std::uint64_t> count{};  // fragments, at least 1; default: as many as possible
  std::uint64_t seed = 0;
  std::uint64_t round = 0;
  std::uint64_t part = 0;   // number of the partition, in [0, parts)
  std::uint64_t parts = 1;  // partitions in the round, at least 1
  Balance balance = Balance::by_class;
  Repeats repeats = Repeats::refuse;
  SamplePolicy policy = SamplePolicy::random;
  // For SamplePolicy::hybrid: share of the window kept from round to round, in [0, 1000].
  std::uint32_t keep = 750;
  // Share of each class's groups to set aside, in [0, 999]. Must be 0 if `fold` is set.
  std::uint32_t holdout = 0;
  // Selects the groups of `holdout`, which must not be 0. The same groups are set aside in every
  // round. Default: 0.
  std::optional<std::uint64_t> holdout_round{};
  SampleSide side = SampleSide::train;  // test requires `holdout` or `fold`
  // The fold to set aside, instead of a split.
  std::optional<std::uint64_t> fold{};
  ClassWeights class_weights{};  // for Balance::weighted
  // One ClassWeights per partition, instead of `balance`. Empty, or `parts` entries.
  std::vector<ClassWeights> part_weights{};

  bool operator==(const SampleSpec&) const = default;
};

// Throws Errc::bad_input if a field is out of range or two fields exclude each other. The message
// names them and suggests a correction. Does not need the dataset.
void validate(const SampleSpec& spec);

// Reads a spec from a JSON object with the keys of docs/reference/sampling.md. Errc::bad_input for
// an unknown key or a wrong value, and as validate().
SampleSpec parse_sample(const std::string& json);

// Returns the sample of one node in a round of a job: `spec` with `round`, `part` and `parts` set,
// and with the partition's own entry of part_weights as its class_weights. Errors as validate().
SampleSpec sample_of_part(SampleSpec spec, std::uint64_t round, std::uint64_t part,
                          std::uint64_t parts);

// True if the two samples can never share a group, in any round or partition of any dataset. False
// if that depends on the dataset.
bool disjoint(const SampleSpec& training, const SampleSpec& testing);

// Names the fragments to draw from, for messages: `split "train"`, `fold 2`, `all folds but 2`.
std::string describe_pool(const SampleSpec& spec);

}  // namespace frag
