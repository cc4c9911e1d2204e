// SPDX-License-Identifier: Apache-2.0
//
// The program of a PixelClassifier: pixels/filters.cc, patch_map.cc and box_maps.cc, or its
// network, for one tile. Every linear step of the first three is a pair of constant matrices, which
// also mirror the tile at its edges. They compute the same in all hosts, whose operators for
// padding and resizing do not.
#include <ATen/Functions.h>

#include <cmath>

#include "trainer/model/pixels/filter_scales.h"
#include "trainer/model/portable/levels.h"
#include "trainer/model/portable/programs.h"

namespace frag::trainer::portable {
namespace {

// Beyond an edge lies the mirror image: as it is, with the other sign, or without the edge's pixel.
enum class Mirroring { even, odd, inner };

at::Tensor matrix_of_filter(std::int64_t length, const std::vector<double>& kernel,
                            Mirroring mirroring = Mirroring::even) {
  at::Tensor matrix = at::zeros({length, length}, at::kDouble);
  auto cells = matrix.accessor<double, 2>();
  const std::int64_t gap = mirroring == Mirroring::inner ? 0 : 1;
  for (std::int64_t to = 0; to < length; ++to) {
    std::int64_t from = to - std::ssize(kernel) / 2;
    for (const double weight : kernel) {
      const std::int64_t within =
          std::min(std::max(from, -from - gap), 2 * length - 2 + gap - from);
      cells[within][to] += within != from && mirroring == Mirroring::odd ? -weight : weight;
      ++from;
    }
  }
  return matrix;
}

Term blurring(Steps& steps, std::int64_t length, double sigma, std::int64_t radius,
              Mirroring mirroring = Mirroring::even) {
  const at::Tensor bell =
      at::arange(-radius, radius + 1, at::kDouble).div(sigma).square().mul(-0.5).softmax(0);
  const double* weights = bell.data_ptr<double>();
  return steps.constant(matrix_of_filter(length, {weights, weights + bell.numel()}, mirroring));
}

// Means if it shrinks, and bilinear if it grows.
at::Tensor matrix_of_resizing(std::int64_t from, std::int64_t to) {
  const at::Tensor each = at::eye(from).unsqueeze(0);
  return (to < from ? at::adaptive_avg_pool1d(each, to)
                    : at::upsample_linear1d(each, to, false))[0];
}

Term both_ways(const Term& x, const Term& matrix) {
  return separable(x, matrix, matrix);
}

Term resized(const Term& x, std::int64_t from, std::int64_t to) {
  return from == to ? x : both_ways(x, x.steps().constant(matrix_of_resizing(from, to)));
}

Term length_of(const Term& x, const Term& y) {
  return (x * x + y * y).then("sqrt");
}

std::array<Term, 2> eigenvalues(const Term& xx, const Term& xy, const Term& yy) {
  const Term mean = (xx + yy) * 0.5, radius = length_of((xx - yy) * 0.5, xy);
  return {mean + radius, mean - radius};
}

class OctaveFilters {
 public:
  OctaveFilters(Steps& steps, std::size_t octave, std::int64_t tile)
      : octave_(octave),
        tile_(tile),
        cells_(tile / kOctaveSteps[octave]),
        sigma_(sigma_in_cells(octave)),
        blur_(gaussian(steps, blur_of_octave(octave))),
        sobel_{steps.constant(matrix_of_filter(cells_, {0.25, 0.5, 0.25})),
               steps.constant(matrix_of_filter(cells_, {-1, 0, 1}).mul(sigma_ / 2)),
               steps.constant(matrix_of_filter(cells_, {1, -2, 1}).mul(sigma_ * sigma_))} {}

  // Takes the plane of the octave before, and returns its own.
  Term add(Term before, bool is_colour, std::vector<Term>& responses,
           std::vector<Term>& levels) const {
    if (cells_ < tile_) before = before.then("avg_pool2d", {Integers{2, 2}});
    Term after = both_ways(before, blur_);
    levels.push_back(resized(after / kResponsesPerDeviation, cells_, tile_));
    if (is_colour && octave_ >= kOctavesOfColour) return after;
    const Term x = derivative(after, 1, 0), y = derivative(after, 0, 1);
    std::vector<Term> own{before - after, length_of(x, y)};
    if (!is_colour) add_shapes(after, x, y, own);
    const Term all = joined(own, 1);
    responses.push_back(
        resized((all.then("abs") + 1.0).then("log") * all.then("sign"), cells_, tile_));
    return after;
  }

 private:
  Term gaussian(Steps& steps, double sigma, Mirroring mirroring = Mirroring::even) const {
    return blurring(steps, cells_, sigma, radius_of_filter(sigma), mirroring);
  }

  Term derivative(const Term& plane, std::size_t along_x, std::size_t along_y) const {
    return separable(plane, sobel_[along_x], sobel_[along_y]);
  }

  void add_shapes(const Term& plane, const Term& x, const Term& y, std::vector<Term>& own) const {
    const Term xx = derivative(plane, 2, 0), xy = derivative(plane, 1, 1);
    const Term yy = derivative(plane, 0, 2), x2 = x * x, mixed = x * y, y2 = y * y;
    std::ranges::copy(eigenvalues(xx, xy, yy), std::back_inserter(own));
    own.push_back((x2 * xx + mixed * xy * 2.0 + y2 * yy) / (x2 + y2 + kFlatSlope));
    if (octave_ >= kOctavesOfTexture) return;
    for (const double factor : kTextureSigmas) {
      const Term even = gaussian(x.steps(), factor * sigma_);
      const Term odd = gaussian(x.steps(), factor * sigma_, Mirroring::odd);
      for (const Term& energy :
           eigenvalues(both_ways(x2, even), both_ways(mixed, odd), both_ways(y2, even)))
        own.push_back(energy.then("relu").then("sqrt"));
    }
  }

  std::size_t octave_;
  std::int64_t tile_, cells_;
  double sigma_;
  Term blur_;
  std::array<Term, 3> sobel_;  // by the order of the derivative
};

std::vector<Term> filtered(const FilterBank& bank, const Planes& image, std::int64_t tile) {
  std::vector<OctaveFilters> octaves;
  while (octaves.size() < kOctaveSteps.size())
    octaves.emplace_back(image.levels.steps(), octaves.size(), tile);
  std::vector<Term> responses, levels;
  const auto add = [&](Term plane, bool is_colour) {
    for (const OctaveFilters& octave : octaves)
      plane = octave.add(plane, is_colour, responses, levels);
  };
  const Term all =
      image.levels * (kResponsesPerDeviation / bank.deviation / levels_per_unit(image.bits));
  const Term mean = bank.channels == 1 ? all : all.mean(1);
  add(mean, false);
  for (std::int64_t c = 0; c < bank.channels && bank.channels > 1; ++c)
    add(all.part(1, c, 1) - mean, true);
  std::ranges::copy(levels, std::back_inserter(responses));
  return responses;
}

// [fragments, components, kPatchGrid, kPatchGrid]
Term components_of(const Network& encoder, const PatchScale& scale, const Planes& fragments,
                   std::int64_t edge) {
  std::vector<Term> maps = fragments.levels.steps().maps(
      encoder.layers(), normalised_for(encoder.card(), fragments), edge, scale.depths);
  auto next = maps.begin();
  for (const std::int64_t cells : encoder.edges_of_maps(scale.depths, edge)) {
    *next = resized(*next, cells, kPatchGrid);
    ++next;
  }
  return applied_to_maps(scale.components, joined(maps, 1));
}

Term patches_of(const Network& encoder, const PatchScale& scale, const Planes& image,
                std::int64_t tile) {
  Steps& steps = image.levels.steps();
  const std::int64_t size = kPatchTile * scale.factor, edge = encoder.input_near(kPatchTile);
  const PatchAxis axis = patch_axis(tile, scale.factor);
  const std::size_t count = axis.starts.size();
  const Planes samples = in_samples_of(encoder.card(), image);
  const Resizing shrunk = area_resizing(Extent::of_square(steps, size), {edge, edge});
  const Term of_pixels = steps.constant(at::eye(edge).flip(0));
  std::vector<Term> fragments;
  for (std::size_t i = 0; i < count * count; ++i) {
    const Term upright =
        samples.levels.part(2, axis.starts[i / count], size).part(3, axis.starts[i % count], size);
    fragments.push_back(turned(shrunk(samples.with(upright)).levels,
                               quarters_of_fragment(i / count, i % count), of_pixels));
  }
  const Term components = components_of(encoder, scale, samples.with(joined(fragments, 0)), edge);

  const Term of_patches = steps.constant(at::eye(kPatchGrid).flip(0));
  std::vector<Term> bands;
  for (std::size_t row = 0; row < count; ++row) {
    std::vector<Term> band;
    band.reserve(count);
    for (std::size_t column = 0; column < count; ++column) {
      band.push_back(turned(components.part(0, row * count + column, 1),
                            4 - quarters_of_fragment(row, column), of_patches));
    }
    bands.push_back(joined(band, 3));
  }
  return both_ways(joined(bands, 2), steps.constant(axis.shares, {-1, tile}));
}

// Hosts agree on a softmax only along the last axis.
Term softmax_of_planes(const Term& x) {
  return x.then("transpose.int", {1, 3}).then("softmax.int", {3}).then("transpose.int", {1, 3});
}

// As pixels/network_tiles.cc.
std::vector<Term> map_by_network(const Network& network, const Planes& image, std::int64_t tile) {
  const ModelCard& card = network.card();
  Steps& steps = image.levels.steps();
  Planes seen = in_samples_of(card, image);
  if (card.shrink > 1)
    seen = seen.with(
        (seen.levels.then("avg_pool2d", {Integers{card.shrink, card.shrink}}) + 0.5).then("floor"));
  const std::int64_t edge = tile / card.shrink;
  const auto half_turned = [&](const Term& x) {
    return both_ways(x, steps.constant(at::eye(edge).flip(0)));
  };
  Term views = normalised_for(card, seen);
  if (card.half_turn) views = joined({views, half_turned(views)}, 0);
  const Term logits = steps.logits(network.layers(), views, edge);
  const std::int64_t classes = std::ssize(card.classes);
  std::vector<Term> maps = task_of(card.target).has_depths
                               ? std::vector{softmax_of_planes(logits.part(1, 0, classes)),
                                             logits.part(1, classes, 1).then("sigmoid")}
                               : std::vector{softmax_of_planes(logits)};
  for (Term& map : maps) {
    if (card.half_turn) map = (map.part(0, 0, 1) + half_turned(map.part(0, 1, 1))) * 0.5;
    if (card.shrink > 1) map = map.then("upsample_bilinear2d", {Integers{tile, tile}, false});
  }
  return maps;
}

}  // namespace

std::vector<Term> classify_pixels(const PixelClassifier& classifier, const PortableInput& input,
                                  const Term& raw) {
  const ModelCard& card = classifier.card;
  const Planes image = in_channels_of(card, as_source(raw, input, card.recipe.value(), card));
  if (classifier.network) return map_by_network(*classifier.network, image, input.tile);
  std::vector<Term> features = filtered(classifier.filters, image, input.tile);
  if (classifier.patches)
    features.push_back(
        patches_of(classifier.encoder.value(), *classifier.patches, image, input.tile));
  Term x = joined(std::exchange(features, {}), 1);
  for (const LinearHead& layer : classifier.head.layers)
    x = applied_to_maps(layer, &layer == classifier.head.layers.data() ? x : x.then("relu"));
  x = softmax_of_planes(x);
  const double sigma = classifier.smoothing;
  if (sigma == 0) return {x};
  return {both_ways(
      x, blurring(raw.steps(), input.tile, sigma, smoothing_radius(sigma), Mirroring::inner))};
}

}  // namespace frag::trainer::portable
