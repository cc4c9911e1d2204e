// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/winograd.h"

#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <limits>
#include <memory>
#include <new>
#include <span>
#include <vector>

#include "trainer/nn/kernels/simd/pooling.h"
#include "trainer/nn/kernels/simd/winograd_loops.h"

namespace frag::vectors {
namespace {

constexpr std::size_t kMostPlaces = std::size_t{kLargestTile + 2} * (kLargestTile + 2);
using Places = std::array<float*, kMostPlaces>;

std::int64_t parts_of(std::int64_t whole, std::int64_t part) {
  return (whole + part - 1) / part;
}

// Memory that only grows. Huge pages spare the processor a lookup for each matrix of a Stack.
class Scratch {
 public:
  float* at_least(std::int64_t floats) {
    constexpr std::int64_t kHugePage = std::int64_t{2} << 20;
    const std::int64_t bytes = parts_of(floats * 4, kHugePage) * kHugePage;
    if (bytes <= bytes_) return memory_.get();
    bytes_ = 0;
    memory_.reset();
    memory_.reset(static_cast<float*>(std::aligned_alloc(kHugePage, bytes)));
    if (!memory_) throw std::bad_alloc();
#ifdef MADV_HUGEPAGE
    ::madvise(memory_.get(), bytes, MADV_HUGEPAGE);
#endif
    bytes_ = bytes;
    return memory_.get();
  }

 private:
  std::unique_ptr<float, decltype(&std::free)> memory_{nullptr, &std::free};
  std::int64_t bytes_ = 0;
};

struct Scratches {
  Scratch inputs, outputs, filters, filter_gradients, image, margin;
};
thread_local Scratches t_scratch;

// One matrix for each place of a transformed tile.
class Stack {
 public:
  // Steps are odd numbers of cache lines; with even ones, many rows would share a set of the cache.
  Stack(Scratch& memory, std::int64_t places, std::int64_t rows, std::int64_t columns)
      : places_(places),
        row_step_(columns > 4 * kChannelStep ? columns | kChannelStep : columns),
        step_(rows * row_step_ | kChannelStep),
        first_(memory.at_least(places * step_)) {}

  std::int64_t row_step() const { return row_step_; }
  float* matrix(std::int64_t place) const { return first_ + place * step_; }
  // The matrix that follows, if there is one.
  std::span<const float> after(std::int64_t place) const {
    if (place + 1 == places_) return {};
    return {matrix(place + 1), static_cast<std::size_t>(step_)};
  }
  Places row(std::int64_t number) const {
    Places all;
    for (std::int64_t place = 0; place < places_; ++place)
      all[place] = matrix(place) + number * row_step_;
    return all;
  }

 private:
  std::int64_t places_, row_step_, step_;
  float* first_;
};

// The maps of one image.
struct Maps {
  const float* first;
  std::int64_t rows, columns, channels;

  std::int64_t size() const { return rows * columns * channels; }
  // The places of a square; `outside` for those beyond the image.
  Places square(std::int64_t top, std::int64_t left, std::int64_t edge, float* outside) const {
    Places all;
    for (std::int64_t y = top, i = 0; y < top + edge; ++y) {
      for (std::int64_t x = left; x < left + edge; ++x) {
        const bool inside = y >= 0 && y < rows && x >= 0 && x < columns;
        all[i++] = inside ? const_cast<float*>(first) + (y * columns + x) * channels : outside;
      }
    }
    return all;
  }
};

// Zeros, for what lies beyond an image.
float* margin(std::int64_t channels) {
  float* zeros = t_scratch.margin.at_least(channels);
  std::fill_n(zeros, channels, 0);
  return zeros;
}

// Few enough for the cache, but more if the filters are large, because each block reads them.
std::int64_t tiles_per_block(const ConvolutionShape& shape) {
  return std::clamp<std::int64_t>(shape.in * shape.out / 256, 25, 128);
}

// How the images of a batch are cut into tiles, and taken in blocks.
class Tiles {
 public:
  Tiles(const ConvolutionShape& shape, int edge)
      : shape_(shape),
        edge_(edge),
        rows_(shape.pools ? shape.rows / 2 * 2 : shape.rows),
        columns_(shape.pools ? shape.columns / 2 * 2 : shape.columns),
        across_(parts_of(columns_, edge)),
        per_image_(parts_of(rows_, edge) * across_) {}

  std::int64_t places() const { return std::int64_t{edge_ + 2} * (edge_ + 2); }
  std::int64_t per_image() const { return per_image_; }

  std::int64_t images_per_block(std::int64_t threads) const {
    const std::int64_t wanted = std::max(threads, tiles_per_block(shape_) * threads / per_image_);
    return parts_of(shape_.images, parts_of(shape_.images, wanted));
  }

  // Each of these takes the maps of one image, and its number in the block.
  void transform_input(const float* x, const Stack& to, std::int64_t image) const {
    if (shape_.given < shape_.in) {
      float* wide = t_scratch.image.at_least(inputs(x).size());
      std::fill_n(wide, inputs(x).size(), 0);
      copy_given(x, shape_.given, wide, shape_.in);
      x = wide;
    }
    read(Transform::input, inputs(x), 1, to, image);
  }
  void transform_output_gradient(const float* of_y, const Stack& to, std::int64_t image) const {
    read(Transform::output_gradient, outputs(of_y), 0, to, image);
  }
  void write_output(const Stack& from, std::int64_t image, float* y) const {
    write(Transform::output, from, image, outputs(y), 0);
  }
  void write_input_gradient(const Stack& from, std::int64_t image, float* of_x) const {
    const std::int64_t size = inputs(of_x).size();
    float* sums = shape_.given < shape_.in ? t_scratch.image.at_least(size) : of_x;
    std::fill_n(sums, size, 0);
    write(Transform::input_gradient, from, image, inputs(sums), 1);
    if (sums != of_x) copy_given(sums, shape_.in, of_x, shape_.given);
  }

  // For the outputs of one image before they are pooled.
  float* unpooled() const { return t_scratch.image.at_least(outputs(nullptr).size()); }
  PoolShape pooled() const { return {rows_ / 2, columns_ / 2, shape_.out}; }

 private:
  void copy_given(const float* from, std::int64_t from_step, float* to,
                  std::int64_t to_step) const {
    for (std::int64_t pixel = 0; pixel < shape_.rows * shape_.columns; ++pixel)
      std::copy_n(from + pixel * from_step, shape_.given, to + pixel * to_step);
  }
  Maps inputs(const float* first) const { return {first, shape_.rows, shape_.columns, shape_.in}; }
  Maps outputs(const float* first) const { return {first, rows_, columns_, shape_.out}; }

  Places square_of(const Maps& maps, std::int64_t tile, int padding, float* outside) const {
    return maps.square(tile / across_ * edge_ - padding, tile % across_ * edge_ - padding,
                       edge_ + 2 * padding, outside);
  }
  void read(Transform which, const Maps& maps, int padding, const Stack& to,
            std::int64_t image) const {
    float* zeros = margin(maps.channels);
    for (std::int64_t tile = 0; tile < per_image_; ++tile) {
      transform(which, edge_, square_of(maps, tile, padding, zeros).data(),
                to.row(image * per_image_ + tile).data(), maps.channels);
    }
  }
  void write(Transform which, const Stack& from, std::int64_t image, const Maps& maps,
             int padding) const {
    float* unused = margin(maps.channels);
    for (std::int64_t tile = 0; tile < per_image_; ++tile) {
      transform(which, edge_, from.row(image * per_image_ + tile).data(),
                square_of(maps, tile, padding, unused).data(), maps.channels);
    }
  }

  ConvolutionShape shape_;
  int edge_;
  std::int64_t rows_, columns_;  // of the outputs that are needed
  std::int64_t across_, per_image_;
};

template <class Work>
void for_each(const Threads& threads, std::int64_t count, const Work& work) {
  threads.share(count, [&work](std::int64_t begin, std::int64_t end) {
    for (std::int64_t i = begin; i < end; ++i) work(i);
  });
}

Places nine_taps(const float* first, std::int64_t step) {
  Places taps;
  for (std::int64_t i = 0; i < 9; ++i) taps[i] = const_cast<float*>(first) + i * step;
  return taps;
}

// kChannelStep inputs of the filters, from that at `first`, as [inputs, 3, 3, out].
const float* filters_by_input(const ConvolutionShape& shape, const float* first) {
  const std::int64_t per_input = 9 * shape.out;
  float* turned = t_scratch.image.at_least(kChannelStep * per_input);
  for (std::int64_t tap = 0; tap < 9; ++tap) {
    for (std::int64_t out = 0; out < shape.out; out += kChannelStep) {
      std::array<std::array<float, kChannelStep>, kChannelStep> square;
      for (std::int64_t i = 0; i < kChannelStep; ++i)
        std::copy_n(first + ((out + i) * 9 + tap) * shape.in, kChannelStep, square[i].data());
      for (std::int64_t in = 0; in < kChannelStep; ++in) {
        float* to = turned + in * per_input + tap * shape.out + out;
        for (std::int64_t i = 0; i < kChannelStep; ++i) to[i] = square[i][in];
      }
    }
  }
  return turned;
}

// Each matrix of `filters` becomes [in, out].
void transform_filters(const ConvolutionShape& shape, int tile, const float* taps,
                       const Stack& filters, const Threads& threads) {
  for_each(threads, shape.in / kChannelStep, [&](std::int64_t step) {
    const std::int64_t first = step * kChannelStep;
    const float* turned = filters_by_input(shape, taps + first);
    for (std::int64_t i = 0; i < kChannelStep; ++i) {
      transform(Transform::filter, tile, nine_taps(turned + i * 9 * shape.out, shape.out).data(),
                filters.row(first + i).data(), shape.out);
    }
  });
}

// to = from * by, at one place.
void apply(const Stack& from, const Stack& by, const Stack& to, std::int64_t place, Product sizes) {
  sizes.a = from.matrix(place);
  sizes.a_row = from.row_step();
  sizes.b = by.matrix(place);
  sizes.b_row = by.row_step();
  sizes.c = to.matrix(place);
  sizes.c_row = to.row_step();
  multiply(sizes, {by.after(place), from.after(place), to.after(place)});
}

}  // namespace

// Estimates nanoseconds, with figures from one processor. They are constants, so that every machine
// chooses the same.
int fastest_tile(const ConvolutionShape& shape) {
  constexpr double kProduct = 0.04, kChannel = 0.8, kFilter = 2.5;
  constexpr double kPlainProduct = 0.055, kPlainPool = 2;
  if (shape.images * shape.result_rows() * shape.result_columns() == 0) return 0;
  const auto pixels = static_cast<double>(shape.images * shape.rows * shape.columns);
  const auto in = static_cast<double>(shape.in), out = static_cast<double>(shape.out);
  const double weights = 9 * static_cast<double>(shape.given) * out;
  double least =
      weights * (kFilter + pixels * kPlainProduct) + (shape.pools ? pixels * out * kPlainPool : 0);
  int fastest = 0;
  for (int edge = kSmallestTile; edge <= kLargestTile; ++edge) {
    const Tiles tiles(shape, edge);
    const auto count = static_cast<double>(shape.images * tiles.per_image());
    const double time =
        static_cast<double>(tiles.places()) *
        (in * out * kFilter + count * (in * out * kProduct + (in + out) * kChannel));
    if (time >= least) continue;
    least = time;
    fastest = edge;
  }
  return fastest;
}

void convolve(const ConvolutionShape& shape, int tile, const Forward& data,
              const Threads& threads) {
  const Tiles tiles(shape, tile);
  const std::int64_t block = tiles.images_per_block(threads.count);
  const Stack filters(t_scratch.filters, tiles.places(), shape.in, shape.out);
  const Stack inputs(t_scratch.inputs, tiles.places(), block * tiles.per_image(), shape.in);
  const Stack outputs(t_scratch.outputs, tiles.places(), block * tiles.per_image(), shape.out);
  transform_filters(shape, tile, data.filters, filters, threads);

  const std::int64_t x_size = shape.rows * shape.columns * shape.given;
  const std::int64_t y_size = shape.result_rows() * shape.result_columns() * shape.out;
  for (std::int64_t first = 0; first < shape.images; first += block) {
    const std::int64_t images = std::min(block, shape.images - first);
    for_each(threads, images, [&](std::int64_t i) {
      tiles.transform_input(data.x + (first + i) * x_size, inputs, i);
    });
    for_each(threads, tiles.places(), [&](std::int64_t place) {
      apply(inputs, filters, outputs, place,
            {.rows = images * tiles.per_image(), .columns = shape.out, .depth = shape.in});
    });
    for_each(threads, images, [&](std::int64_t i) {
      const std::int64_t at = (first + i) * y_size;
      float* y = shape.pools ? tiles.unpooled() : data.y + at;
      tiles.write_output(outputs, i, y);
      if (shape.pools) pool(tiles.pooled(), y, data.y + at, data.chosen + at);
    });
  }
}

void convolution_gradients(const ConvolutionShape& shape, int tile, const Backward& data,
                           const Threads& threads) {
  const Tiles tiles(shape, tile);
  const std::int64_t block = tiles.images_per_block(threads.count);
  const Stack filters(t_scratch.filters, tiles.places(), shape.out, shape.in);
  const Stack sums(t_scratch.filter_gradients, tiles.places(), shape.out, shape.in);
  const Stack inputs(t_scratch.inputs, tiles.places(), block * tiles.per_image(), shape.in);
  const Stack outputs(t_scratch.outputs, tiles.places(), block * tiles.per_image(), shape.out);
  const auto taps_of = [&shape](const float* all, std::int64_t out) {
    return nine_taps(all + out * 9 * shape.in, shape.in);
  };
  for_each(threads, data.of_x ? shape.out : 0, [&](std::int64_t out) {
    transform(Transform::filter, tile, taps_of(data.filters, out).data(), filters.row(out).data(),
              shape.in);
  });
  const std::int64_t x_size = shape.rows * shape.columns * shape.given;
  const std::int64_t y_size = shape.result_rows() * shape.result_columns() * shape.out;
  for (std::int64_t first = 0; first < shape.images; first += block) {
    const std::int64_t images = std::min(block, shape.images - first);
    const std::int64_t rows = images * tiles.per_image();
    for_each(threads, images, [&](std::int64_t i) {
      const std::int64_t at = (first + i) * y_size;
      if (shape.pools) unpool(tiles.pooled(), data.of_y + at, data.chosen + at, tiles.unpooled());
      tiles.transform_output_gradient(shape.pools ? tiles.unpooled() : data.of_y + at, outputs, i);
      if (data.of_filters) tiles.transform_input(data.x + (first + i) * x_size, inputs, i);
    });
    for_each(threads, tiles.places(), [&](std::int64_t place) {
      if (data.of_filters) {
        multiply({.rows = shape.out,
                  .columns = shape.in,
                  .depth = rows,
                  .a = outputs.matrix(place),
                  .a_row = 1,
                  .a_column = outputs.row_step(),
                  .b = inputs.matrix(place),
                  .b_row = inputs.row_step(),
                  .c = sums.matrix(place),
                  .c_row = sums.row_step(),
                  .adds = first > 0},
                 {sums.after(place), inputs.after(place), outputs.after(place)});
      }
      // The gradients replace the inputs, which are no longer needed.
      if (data.of_x)
        apply(outputs, filters, inputs, place,
              {.rows = rows, .columns = shape.in, .depth = shape.out});
    });
    for_each(threads, data.of_x ? images : 0, [&](std::int64_t i) {
      tiles.write_input_gradient(inputs, i, data.of_x + (first + i) * x_size);
    });
  }
  for_each(threads, data.of_filters ? shape.out : 0, [&](std::int64_t out) {
    transform(Transform::filter_gradient, tile, sums.row(out).data(),
              taps_of(data.of_filters, out).data(), shape.in);
  });
}

struct FixedFilters::Impl {
  static constexpr int kTile = 6;
  static constexpr std::int64_t kPlaces = std::int64_t{kTile + 2} * (kTile + 2);

  const ConvolutionShape shape;
  const std::vector<float> bias;
  const float least;
  Scratch memory{};
  const Stack filters{memory, kPlaces, shape.in, shape.out};

  // Adds the bias to a tile of sums while they are in the cache.
  void finish(const float* sums, const Image& image, std::int64_t top, std::int64_t left) const {
    const std::int64_t out = shape.out;
    const float *const offsets = bias.data(), floor = least;
    for (std::int64_t y = top; y < std::min(top + kTile, image.rows); ++y) {
      for (std::int64_t x = left; x < std::min(left + kTile, image.columns); ++x) {
        const float* from = sums + ((y - top) * kTile + x - left) * out;
        float* to = image.y + (y * image.columns + x) * out;
        if (image.adds) {
          for (std::int64_t c = 0; c < out; ++c)
            to[c] = std::max(from[c] + offsets[c] + to[c], floor);
        } else {
          for (std::int64_t c = 0; c < out; ++c) to[c] = std::max(from[c] + offsets[c], floor);
        }
      }
    }
  }

  void compute(const Image& image, std::int64_t first, std::int64_t count) const {
    const Stack inputs(t_scratch.inputs, kPlaces, count, shape.in);
    const Stack outputs(t_scratch.outputs, kPlaces, count, shape.out);
    const std::int64_t across = parts_of(image.columns, kTile);
    const auto top = [&](std::int64_t i) { return (first + i) / across * kTile; };
    const auto left = [&](std::int64_t i) { return (first + i) % across * kTile; };
    const Maps x{image.x, image.rows, image.columns, shape.in};
    float* zeros = margin(shape.in);
    for (std::int64_t i = 0; i < count; ++i) {
      transform(Transform::input, kTile, x.square(top(i) - 1, left(i) - 1, kTile + 2, zeros).data(),
                inputs.row(i).data(), shape.in);
    }
    for (std::int64_t place = 0; place < kPlaces; ++place)
      vectors::apply(inputs, filters, outputs, place,
                     {.rows = count, .columns = shape.out, .depth = shape.in});
    const Maps sums{t_scratch.image.at_least(kPlaces * shape.out), kTile, kTile, shape.out};
    const Places of_sums = sums.square(0, 0, kTile, nullptr);
    for (std::int64_t i = 0; i < count; ++i) {
      transform(Transform::output, kTile, outputs.row(i).data(), of_sums.data(), shape.out);
      finish(sums.first, image, top(i), left(i));
    }
  }
};

FixedFilters::FixedFilters(std::int64_t in, std::int64_t out, const float* filters,
                           const float* bias, bool rectifies)
    : impl_(new Impl{{.in = in, .out = out, .given = in},
                     {bias, bias + out},
                     rectifies ? 0 : -std::numeric_limits<float>::infinity()}) {
  transform_filters(impl_->shape, Impl::kTile, filters, impl_->filters, {});
}

FixedFilters::~FixedFilters() = default;

void FixedFilters::apply(const Image& image, const Threads& threads) const {
  const std::int64_t tiles =
      parts_of(image.rows, Impl::kTile) * parts_of(image.columns, Impl::kTile);
  const std::int64_t blocks = parts_of(tiles, tiles_per_block(impl_->shape));
  for_each(threads, blocks, [&](std::int64_t block) {
    const std::int64_t first = block * tiles / blocks;
    impl_->compute(image, first, (block + 1) * tiles / blocks - first);
  });
}

}  // namespace frag::vectors
