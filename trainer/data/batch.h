// SPDX-License-Identifier: Apache-2.0
//
// Turns fragments into the numbers of a training step. Pure functions of their seeds.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "trainer/data/augmentation.h"
#include "trainer/data/fragment_set.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// {0, ..., count - 1} shuffled by `seed`.
std::vector<std::uint32_t> shuffled_order(std::size_t count, std::uint64_t seed);

// {0, ..., labels.size() - 1} shuffled so that every stretch has each class in its share of the
// whole: the members of a class, in random order, have equal distances from a random start.
std::vector<std::uint32_t> even_order(std::span<const std::uint32_t> labels, std::uint64_t seed);

// The input of one training step.
struct Batch {
  std::vector<float> pixels;  // [fragments, edge, edge, channels], normalised
  // Class numbers: one per fragment, or for the target pixel [fragments, edge, edge], with
  // kUnlabelled.
  std::vector<std::int64_t> labels;
  std::vector<FragmentId> ids;
  std::vector<std::int64_t> rows;  // of a rank's share: the place of each in the joint batch

  std::size_t size() const { return ids.size(); }
  // Empties the batch but keeps its memory.
  void clear() {
    pixels.clear();
    labels.clear();
    ids.clear();
    rows.clear();
  }
};

// Appends a square fragment after that symmetry, as [edge, edge, channels] of its own bits.
void append_levels(const Image& pixels, std::uint8_t symmetry, std::string& out);

// (pixel - mean) / deviation for every possible pixel value.
class Normaliser {
 public:
  explicit Normaliser(const ModelCard& card);

  // Normalises one fragment, [edge, edge, channels] of the card's bits with `stride` bytes between
  // rows, applies a symmetry, and writes it to `out` in the same order.
  void fill(const std::uint8_t* pixels, std::int64_t edge, std::int64_t stride,
            std::uint8_t symmetry, float* out) const;

  // Writes an image of any size, which has the card's channels and bits.
  void fill(const Image& pixels, float* out) const;
  // Writes the fragments `indices` of `set`.
  void fill(const FragmentSet& set, std::span<const std::uint32_t> indices, std::uint8_t symmetry,
            float* out) const;

  // Appends a fragment to `batch`.
  void add(const Image& pixels, std::uint8_t symmetry, std::uint32_t class_number, FragmentId id,
           Batch& batch) const;
  // The same with a label for each of its pixels.
  void add(const Image& pixels, std::uint8_t symmetry, const Image& mask, FragmentId id,
           Batch& batch) const;

 private:
  void append(const Image& pixels, std::uint8_t symmetry, FragmentId id, Batch& batch) const;
  template <class Sample>
  void fill_from(const Sample* pixels, std::int64_t edge, std::int64_t stride,
                 std::uint8_t symmetry, float* out) const;

  std::int64_t channels_;
  int bits_;
  std::vector<float> table_;  // [channels, 2^bits]
};

}  // namespace frag::trainer
