// SPDX-License-Identifier: Apache-2.0
//
// A network that learns much per operation (Jordan, "94% on CIFAR-10 in 3.29 seconds on a single
// GPU", 2024): a fixed layer that whitens patches, and three blocks that begin as the identity.
#include <ATen/Functions.h>

#include <algorithm>

#include "trainer/nn/models/initial.h"
#include "trainer/nn/models/model.h"
#include "trainer/nn/models/whitening.h"

namespace frag::models {
namespace {

constexpr std::int64_t kFastFeatures = 256;

// The first filters pass their map on unchanged; any others are random.
void begin_as_identity(Weighted& layer) {
  uniform()(layer);
  const std::int64_t passed = std::min(layer.weight.size(0), layer.weight.size(1));
  layer.weight.narrow(0, 0, passed).zero_().select(3, 1).select(2, 1).diagonal().fill_(1);
}

LayerPtr fast_block(std::int64_t in, std::int64_t out) {
  const ConvOptions same{.padding = 1, .bias = false};
  // The weights move far in each step, so the statistics must follow quickly.
  const NormOptions quick{.momentum = 0.4, .scales = false, .by_size = true};
  return chain({{"conv1", conv(in, out, same)},
                max_pool(2, 2),
                {"norm1", batch_norm(out, quick)},
                gelu(),
                {"conv2", conv(out, out, same)},
                {"norm2", batch_norm(out, quick)},
                gelu()});
}

class Fast : public Chain {
 public:
  Fast(const std::shared_ptr<Whitening>& whitening, std::int64_t classes)
      : Chain({{"whiten", whitening},
               gelu(),
               models::stage({"block1", fast_block(whitening->maps(), 64)}),
               models::stage({"block2", fast_block(64, 256)}),
               models::stage({"block3", fast_block(256, kFastFeatures)}),
               map_maxima(),
               models::stage({"head", linear(kFastFeatures, classes)})}),
        whitening_(whitening) {}

  void fit_to(const std::function<at::Tensor()>& next_batch) override {
    whitening_->fit(next_batch);
  }

  // The author's rates, as shares of that of the filters. They are for the sum of a batch's losses,
  // and for a head whose logits are divided by the number of features.
  MuonRates muon_rates(std::int64_t batch) const override {
    const auto fragments = static_cast<double>(batch);
    return {.fixed_norms = true,
            .head = 2.8 * fragments / (kFastFeatures * kFastFeatures),
            .vectors = 0.22 * fragments,
            .decay = fragments / 1000};
  }

 private:
  std::shared_ptr<Whitening> whitening_;
};

std::shared_ptr<Model> build_fast(const Shape& shape) {
  return drawn(std::make_shared<Fast>(std::make_shared<Whitening>(shape.channels), shape.classes),
               begin_as_identity, normal(1.0 / kFastFeatures));
}

}  // namespace

std::vector<Kind> fast_kinds() {
  return {
      {.name = "fast",
       .summary = "whitened patches and 6 convolutions; learns from random weights in few steps",
       .smallest_input = 9,
       .defaults = {.input = 32,
                    .batch = 64,
                    .learning_rate = 0.24,
                    .momentum = 0.6,
                    .weight_decay = 0.055,
                    .settings = {{"optimizer", "muon"},
                                 {"schedule", "linear"},
                                 {"label_smoothing", 0.2}}},
       .build = build_fast}};
}

}  // namespace frag::models
