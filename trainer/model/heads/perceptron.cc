// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/perceptron.h"

#include <ATen/CPUGeneratorImpl.h>
#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>

#include "libfrag/base/random.h"
#include "libfrag/base/stop.h"
#include "trainer/model/heads/standardised.h"

namespace frag::trainer {
namespace {

constexpr std::int64_t kNoiseRows = 8192;
// Their hidden units stay in the cache. With a power of two, all rows would share a few of its
// sets.
constexpr std::int64_t kPixelsAtOnce = 528;
constexpr double kPerceptronRate = 0.01, kPerceptronDecay = 0.01, kWarmingShare = 0.1;
constexpr double kLeastSlope = 1e-20;

// Not a copy; nothing writes to it.
at::Tensor matrix_over(std::span<const float> numbers, std::int64_t rows, std::int64_t columns) {
  return at::from_blob(const_cast<float*>(numbers.data()), {rows, columns});  // NOLINT
}

at::Tensor row_over(std::span<const float> numbers) {
  return matrix_over(numbers, 1, std::ssize(numbers));
}

at::Tensor weight_of_layer(const LinearHead& layer) {
  const std::int64_t outputs = std::ssize(layer.bias);
  return matrix_over(layer.weight, outputs, std::ssize(layer.weight) / outputs);
}

// From [features, pixels] to [classes, pixels].
at::Tensor pixel_logits(const Perceptron& head, at::Tensor x) {
  for (const LinearHead& layer : head.layers) {
    x = at::addmm(row_over(layer.bias).t(), weight_of_layer(layer), x);
    if (&layer != &head.layers.back()) x.relu_();
  }
  return x;
}

double perceptron_rate(int step, int steps) {
  const double done = (step + 1.0) / (steps + 1.0);
  if (done < kWarmingShare) return kPerceptronRate * done / kWarmingShare;
  return kPerceptronRate *
         (1 + std::cos(std::numbers::pi * (done - kWarmingShare) / (1 - kWarmingShare))) / 2;
}

// The network is so small that LibTorch's autograd and optimizers would take most of the time. So
// this has the gradients written out, and all parameters in one tensor.
class PerceptronTraining {
 public:
  PerceptronTraining(std::span<const float> rows, std::span<const std::uint8_t> labels,
                     const PerceptronSettings& settings)
      : settings_(settings),
        rows_(matrix_over(rows, std::ssize(labels), std::ssize(settings.noise))),
        labels_(at::tensor(at::ArrayRef<std::uint8_t>(labels.data(), labels.size())).to(at::kLong)),
        scaling_(scaling_of(rows_)),
        generator_(at::detail::createCPUGenerator(settings.seed)),
        random_(settings.seed) {
    const at::Tensor drift = row_over(settings.drift) / scaling_.deviation();
    noise_ = at::randn({kNoiseRows, rows_.size(1)}, generator_) * row_over(settings.noise);
    noise_ += at::randn({kNoiseRows, 1}, generator_) * drift;
    std::vector<std::int64_t> widths(kPerceptronLayers + 1, kPerceptronWidth);
    widths.front() = rows_.size(1);
    widths.back() = static_cast<std::int64_t>(settings.classes);
    std::vector<std::int64_t> sizes;
    for (std::size_t i = 0; i < kPerceptronLayers; ++i)
      sizes.insert(sizes.end(), {widths[i] * widths[i + 1], widths[i + 1]});
    state_ = at::zeros({4, std::reduce(sizes.begin(), sizes.end())});
    const auto numbers = state_[0].split_with_sizes(sizes),
               slopes = state_[1].split_with_sizes(sizes);
    for (std::size_t i = 0; i < kPerceptronLayers; ++i) {
      layers_.push_back({numbers[2 * i].view({widths[i], -1}), numbers[2 * i + 1],
                         slopes[2 * i].view({widths[i], -1}), slopes[2 * i + 1]});
      const double bound = 1 / std::sqrt(static_cast<double>(widths[i]));
      layers_.back().weight.uniform_(-bound, bound, generator_);
    }
  }

  Perceptron run() {
    for (int step = 0; step < settings_.steps; ++step) {
      throw_if_stopped();
      const at::Tensor drawn = at::randint(rows_.size(0), {kPixelBatch}, generator_, at::kLong);
      find_gradients(disturbed(rows_.index_select(0, drawn)), labels_.index_select(0, drawn));
      descend(step);
    }
    Perceptron head{{scaling_.layer(layers_[0].weight, layers_[0].bias)}};
    for (const Layer& layer : std::span(layers_).subspan(1))
      head.layers.push_back({floats_in(layer.weight.t()), floats_in(layer.bias)});
    return head;
  }

 private:
  struct Layer {
    at::Tensor weight, bias;  // [inputs, outputs] and [outputs]
    at::Tensor weight_gradient, bias_gradient;
  };

  static Standardised scaling_of(const at::Tensor& rows) {
    const at::Tensor some = rows.slice(0, 0, rows.size(0), 1 + rows.size(0) / kNoiseRows);
    const at::Tensor mean = some.mean(0);
    return {mean, (some - mean).square_().mean(0)};
  }

  at::Tensor disturbed(const at::Tensor& batch) {
    if (settings_.gain > 0) {
      const at::Tensor responses =
          batch.narrow(1, 0, static_cast<std::int64_t>(settings_.responses));
      const at::Tensor gain = (at::randn({kPixelBatch, 1}, generator_) * settings_.gain).exp_();
      responses.copy_(responses.abs().expm1_().mul_(gain).log1p_().copysign_(responses));
    }
    const auto first = static_cast<std::int64_t>(random_.below(kNoiseRows - kPixelBatch));
    return batch.sub_(scaling_.mean())
        .div_(scaling_.deviation())
        .add_(noise_.narrow(0, first, kPixelBatch));
  }

  // Of the mean cross-entropy.
  void find_gradients(const at::Tensor& batch, const at::Tensor& labels) {
    std::vector<at::Tensor> inputs{batch};
    for (const Layer& layer : layers_) {
      inputs.push_back(at::addmm(layer.bias, inputs.back(), layer.weight));
      if (&layer != &layers_.back()) inputs.back().relu_();
    }
    // Easy pixels have subnormal gradients, which teach nothing and slow down every product.
    at::Tensor slope = inputs.back()
                           .softmax(1)
                           .scatter_(1, labels.unsqueeze(1), -1, "add")
                           .div_(kPixelBatch)
                           .hardshrink(kLeastSlope);
    for (std::size_t i = layers_.size(); i-- > 0;) {
      at::mm_out(layers_[i].weight_gradient, inputs[i].t(), slope);
      at::sum_out(layers_[i].bias_gradient, slope, 0);
      if (i > 0) slope = at::threshold_backward(slope.mm(layers_[i].weight.t()), inputs[i], 0);
    }
  }

  // AdamW (Loshchilov and Hutter 2019), with its usual constants.
  void descend(int step) {
    constexpr double kOfMean = 0.9, kOfSquare = 0.999, kEpsilon = 1e-8;
    const double rate = perceptron_rate(step, settings_.steps);
    const std::vector<at::Tensor> rows = state_.unbind();
    const at::Tensor &numbers = rows[0], &slopes = rows[1], &means = rows[2], &squares = rows[3];
    means.lerp_(slopes, 1 - kOfMean);
    squares.mul_(kOfSquare).addcmul_(slopes, slopes, 1 - kOfSquare);
    // The mean of a unit that has died would decay into subnormal numbers.
    means.copy_(means.hardshrink(kLeastSlope));
    const double of_start = std::sqrt(1 - std::pow(kOfSquare, step + 1));
    numbers.mul_(1 - rate * kPerceptronDecay)
        .addcdiv_(means, squares.sqrt().add_(kEpsilon * of_start),
                  -rate * of_start / (1 - std::pow(kOfMean, step + 1)));
  }

  const PerceptronSettings& settings_;
  const at::Tensor rows_, labels_;
  const Standardised scaling_;
  at::Generator generator_;
  SplitMix64 random_;
  at::Tensor noise_;  // drawing it for each batch would double the time
  at::Tensor state_;  // four rows: all parameters, their gradients, and the two averages of AdamW
  std::vector<Layer> layers_;  // views of the first two
};

}  // namespace

std::vector<float> Perceptron::probabilities(std::span<const float> planes) const {
  const std::int64_t features = weight_of_layer(layers.front()).size(1);
  const std::int64_t pixels = std::ssize(planes) / features;
  std::vector<float> result(classes() * static_cast<std::size_t>(pixels));
  const at::Tensor all = matrix_over(planes, features, pixels);
  const at::Tensor out = at::from_blob(result.data(), {std::ssize(layers.back().bias), pixels});
  for (std::int64_t first = 0; first < pixels; first += kPixelsAtOnce) {
    const std::int64_t count = std::min(kPixelsAtOnce, pixels - first);
    out.narrow(1, first, count)
        .copy_(pixel_logits(*this, all.narrow(1, first, count).contiguous()).softmax(0));
  }
  return result;
}

std::vector<std::uint8_t> Perceptron::classify(std::span<const float> rows) const {
  const std::int64_t features = weight_of_layer(layers.front()).size(1);
  const std::int64_t pixels = std::ssize(rows) / features, count = std::ssize(layers.back().bias);
  const at::Tensor logits = pixel_logits(*this, matrix_over(rows, pixels, features).t());
  // LibTorch's argmax is slow for many short columns.
  const auto of = logits.accessor<float, 2>();
  std::vector<std::uint8_t> called(static_cast<std::size_t>(pixels));
  for (std::int64_t c = 1; c < count; ++c) {
    for (std::int64_t i = 0; i < pixels; ++i) {
      if (of[c][i] > of[called[i]][i]) called[i] = static_cast<std::uint8_t>(c);
    }
  }
  return called;
}

Perceptron fit_perceptron(std::span<const float> rows, std::span<const std::uint8_t> labels,
                          const PerceptronSettings& settings) {
  return PerceptronTraining(rows, labels, settings).run();
}

// By subspace iteration (Halko, Martinsson and Tropp, "Finding structure with randomness", 2011).
LinearHead fit_components(std::span<const float> rows, std::size_t width, std::int64_t components) {
  constexpr std::int64_t kSpare = 16, kIterations = 4;
  constexpr double kLeastVariance = 1e-3;  // a blank image has no components
  const Standardised features({rows}, width);
  const at::Tensor& z = features.rows();
  at::Tensor basis = at::randn({z.size(1), std::min(z.size(1), components + kSpare)},
                               at::detail::createCPUGenerator(1));
  for (int i = 0; i < kIterations; ++i) basis = std::get<0>(at::linalg_qr(z.t().mm(z.mm(basis))));
  const at::Tensor along = z.mm(basis).to(at::kDouble);
  const auto [values, vectors] = at::linalg_eigh(along.t().mm(along) / z.size(0));  // ascending
  const at::Tensor weight =
      (basis.to(at::kDouble).mm(vectors) / values.clamp_min(kLeastVariance).sqrt())
          .slice(1, -components);
  return features.layer(weight, at::zeros({weight.size(1)}));
}

std::vector<float> apply_layer(const LinearHead& layer, std::span<const float> rows) {
  const at::Tensor weight = weight_of_layer(layer);
  return floats_in(at::addmm(row_over(layer.bias),
                             matrix_over(rows, std::ssize(rows) / weight.size(1), weight.size(1)),
                             weight.t()));
}

}  // namespace frag::trainer
