// SPDX-License-Identifier: Apache-2.0
//
// Fragments in memory at a network's input size, and statistics of their pixels.
//
// A FragmentSet is a value; concurrent reads are safe.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/fragment_shape.h"
#include "libfrag/fetch/access.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// The input shape of the card's network.
inline InputShape shape_of(const ModelCard& card) {
  return {.edge = card.input,
          .channels = card.channels,
          .bits = card.bits,
          .pads = card.pads,
          .window = card.input * card.shrink,
          .depths = task_of(card.target).has_depths};
}

// That of a new network for the dataset.
inline InputShape shape_to_train(const Catalog& catalog, std::int64_t edge, const TrainSpec& spec,
                                 Target target = Target::item) {
  InputShape shape = natural_shape(catalog, edge);
  shape.pads = spec.pad;
  if (task_of(target).has_maps) shape.window = edge * spec.shrink;
  shape.depths = task_of(target).has_depths;
  return shape;
}

class FragmentSet {
 public:
  explicit FragmentSet(InputShape shape) : shape_(shape) {}

  // Converts to the set's channels and bits, and resizes to its edge. `id` is for
  // callers of ids().
  void add(const Image& fragment, std::uint32_t class_number, std::uint32_t source,
           FragmentId id = 0);

  // If the shape has a window, each add() is followed by the fragment's mask.
  void add_mask(const Image& mask);
  // Fragment i of another set of the same shape.
  void add(const FragmentSet& other, std::size_t i);

  // The fragments with these indices.
  FragmentSet subset(std::span<const std::uint32_t> indices) const;

  // Class number c becomes classes[c].
  void renumber(const std::vector<std::uint32_t>& classes);

  const InputShape& shape() const { return shape_; }
  std::size_t size() const { return labels_.size(); }
  bool empty() const { return labels_.empty(); }
  // Values of one fragment: edge * edge * channels.
  std::size_t values() const;
  // Fragment i's pixels, [edge, edge, channels] interleaved; 16-bit ones in native byte order.
  const std::uint8_t* pixels(std::size_t i) const { return pixels_.data() + i * stride(); }
  // A copy of them.
  Image image(std::size_t i) const;
  // Its mask, [edge, edge], if the shape has a window.
  std::span<const std::uint8_t> mask(std::size_t i) const;
  // Bytes of one fragment.
  std::size_t stride() const { return values() * static_cast<std::size_t>(shape_.bits) / 8; }
  // Per fragment: class numbers, and indices into the catalog's sources.
  const std::vector<std::uint32_t>& labels() const { return labels_; }
  const std::vector<std::uint32_t>& sources() const { return sources_; }
  const std::vector<FragmentId>& ids() const { return ids_; }
  // Mean and variance of each channel of each fragment before resizing, in the unit of ModelCard:
  // [size, 2 * channels].
  const std::vector<float>& moments() const { return moments_; }

 private:
  InputShape shape_;
  std::vector<std::uint8_t> pixels_;  // [size, edge, edge, channels], 1 or 2 bytes each
  std::vector<std::uint8_t> masks_;
  std::vector<std::uint32_t> labels_;
  std::vector<std::uint32_t> sources_;
  std::vector<FragmentId> ids_;
  std::vector<float> moments_;
};

// Mean and standard deviation of each channel over all pixels of the set, in the unit of ModelCard.
// A constant channel has deviation 1.
struct PixelStatistics {
  std::vector<double> mean;
  std::vector<double> deviation;
};
PixelStatistics pixel_statistics(const FragmentSet& set);

// Draws `spec` and reads all of it, with a progress bar. Throws Errc::interrupted on SIGINT and
// SIGTERM, and Errc::bad_input if the sample is empty. The others as in ReadRequest.
FragmentSet read_fragments(Access& access, const SampleSpec& spec, InputShape shape,
                           const std::string& what, const std::function<bool()>& cancelled = {},
                           const SampleList* instead = nullptr);

// The sample with which a network of that input draws the classes evenly. Windows are placed at
// random, so they may repeat a fragment.
SampleSpec sample_for(SampleSpec spec, const InputShape& shape);
// How many of them show as much as that many fragments usually do.
inline std::uint64_t count_for(std::uint64_t fragments, const InputShape& shape) {
  constexpr std::uint64_t kFragmentsOfWindow = 5;
  return shape.window > 0 ? fragments / kFragmentsOfWindow : fragments;
}

// Tells a warning if `pool` lacks a class, or if the first weights, which have seen
// `earlier`, may have been trained on sources outside of it.
void warn_about_pool(const Catalog& catalog, const SampleSpec& pool, const SeenSources& earlier);

// The most fragments that a sample can have without repeats, balanced as `pool` says, drawn from
// `pool` (a split, a fold, or all other folds): the smallest class's count times the number of
// classes in the pool, or all fragments. Throws Errc::not_found if the pool has no source.
std::uint64_t largest_count(const Catalog& catalog, const SampleSpec& pool);

// The default number of fragments for an epoch or an evaluation, if there are as many.
inline constexpr std::uint64_t kUsualFragments = 3000;

// min(wanted, largest_count): the number of fragments to draw by default.
std::uint64_t usual_count(const Catalog& catalog, const SampleSpec& pool, std::uint64_t wanted);

bool has_split(const Catalog& catalog, const std::string& split);
// Writes into the card that it is trained on the sources of `pool`, and that those of `validation`
// choose something about it.
void record_training(ModelCard& card, const Catalog& catalog, const SampleSpec& pool,
                     const std::optional<SampleSpec>& validation);
// The same with a flag per source.
void record_training(ModelCard& card, const Catalog& catalog, const std::vector<bool>& trained);

}  // namespace frag::trainer
