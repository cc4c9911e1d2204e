// SPDX-License-Identifier: Apache-2.0
//
// ConvNeXt-Tiny (Liu et al., "A ConvNet for the 2020s", 2022), with torchvision's names.
#include <ATen/Functions.h>

#include "trainer/nn/models/initial.h"
#include "trainer/nn/models/joint_batch.h"
#include "trainer/nn/models/model.h"
#include "trainer/nn/models/script_body.h"

namespace frag::models {
namespace {

constexpr std::int64_t kWidths[] = {96, 192, 384, 768};
constexpr int kBlocks[] = {3, 3, 9, 3};
constexpr int kAllBlocks = 18;
constexpr double kMostDropped = 0.1;  // of the last block; the first has none
constexpr double kFirstScale = 1e-6;

// Functions of the channels at each place: [N, C, H, W] -> [N, C', H, W]. In channels-last order,
// the permutations only rename dimensions.
at::Tensor places_of(const at::Tensor& x) {
  return x.permute({0, 2, 3, 1});
}

at::Tensor maps_of(const at::Tensor& x) {
  return x.permute({0, 3, 1, 2});
}

class PlaceNorm : public Layer {
 public:
  explicit PlaceNorm(std::int64_t channels)
      : weight_(register_parameter("weight", at::ones(channels, weight_options()))),
        bias_(register_parameter("bias", at::zeros(channels, weight_options()))) {}

  at::Tensor forward(const at::Tensor& x) override {
    if (x.is_meta()) return x;
    return maps_of(
        at::layer_norm(places_of(x).to(at::kFloat), weight_.sizes(), weight_, bias_, kEpsilon));
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    const auto by_map = [&](const char* name, const at::Tensor& tensor) {
      return body.add("reshape", {body.tensor(name, tensor), Integers{-1, 1, 1}});
    };
    std::string y = body.add("permute", {x, Integers{0, 2, 3, 1}});
    y = body.add("layer_norm", {y, Integers{weight_.size(0)}, kNoTensor, kNoTensor, kEpsilon});
    y = body.add("permute", {y, Integers{0, 3, 1, 2}});
    y = body.add("mul.Tensor", {y, by_map("weight", weight_)});
    return body.add("add.Tensor", {y, by_map("bias", bias_)});
  }

 private:
  static constexpr double kEpsilon = 1e-6;
  at::Tensor weight_;
  at::Tensor bias_;
};

class PlaceLinear : public Weighted {
 public:
  PlaceLinear(std::int64_t in, std::int64_t out) { make({out, in}, true); }

  at::Tensor forward(const at::Tensor& x) override {
    if (!x.is_meta()) return maps_of(at::linear(places_of(x), weight, bias));
    note(x.size(2) * x.size(3));
    return at::empty({x.size(0), weight.size(0), x.size(2), x.size(3)}, x.options());
  }

  // A convolution of one place, which other programs read more often than products in four
  // dimensions.
  std::string script(ScriptBody& body, const std::string& x) const override {
    const Integers shape = {weight.size(0), weight.size(1), 1, 1};
    const std::string kernel = body.add("reshape", {body.tensor("weight", weight), shape});
    return body.add("conv2d", {x, kernel, body.tensor("bias", bias)});
  }

  std::optional<kernels::Convolution> as_convolution() const override {
    return {{.weight = weight.view({weight.size(0), weight.size(1), 1, 1}), .bias = bias}};
  }
};

// Leaves out the whole block for some fragments (Huang et al., "Deep networks with stochastic
// depth", 2016).
class BlockDropout : public Layer {
 public:
  explicit BlockDropout(double probability) : probability_(probability) {}
  at::Tensor forward(const at::Tensor& x) override {
    if (x.is_meta() || !is_training() || probability_ == 0) return x;
    return x * drop_out(at::ones({x.size(0), 1, 1, 1}, x.options()), probability_);
  }
  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.trains(*this) && probability_ > 0 ? body.add("row_dropout", {x, probability_}) : x;
  }

 private:
  double probability_;
};

// x + scale * block(x)
class ScaledBlock : public Layer {
 public:
  ScaledBlock(std::int64_t width, double dropped)
      : block_(chain({{"0", conv(width, width, {.kernel = 7, .padding = 3, .groups = width})},
                      {"2", std::make_shared<PlaceNorm>(width)},
                      {"3", std::make_shared<PlaceLinear>(width, 4 * width)},
                      {"4", gelu()},
                      {"5", std::make_shared<PlaceLinear>(4 * width, width)}})),
        dropout_(std::make_shared<BlockDropout>(dropped)),
        scale_(register_parameter("layer_scale",
                                  at::full({width, 1, 1}, kFirstScale, weight_options()))) {
    register_module("block", block_);
    register_module("stochastic_depth", dropout_);
  }

  at::Tensor forward(const at::Tensor& x) override {
    const at::Tensor change = block_->forward(x);
    return x.is_meta() ? x : x + dropout_->forward(scale_ * change);
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    const std::string change = body.call("block", *block_, x);
    const std::string scaled = body.add("mul.Tensor", {body.tensor("layer_scale", scale_), change});
    return body.add("add.Tensor", {x, dropout_->script(body, scaled)});
  }

 private:
  std::shared_ptr<Chain> block_;
  std::shared_ptr<BlockDropout> dropout_;
  at::Tensor scale_;
};

std::shared_ptr<Model> build_convnext(const Shape& shape) {
  std::vector<Named> features{
      stage(chain({conv(shape.channels, kWidths[0], {.kernel = 4, .stride = 4}),
                   std::make_shared<PlaceNorm>(kWidths[0])}))};
  int before = 0;
  for (std::size_t stage = 0; stage < std::size(kWidths); ++stage) {
    const std::int64_t width = kWidths[stage];
    if (stage > 0) {
      features.emplace_back(chain({std::make_shared<PlaceNorm>(kWidths[stage - 1]),
                                   conv(kWidths[stage - 1], width, {.kernel = 2, .stride = 2})}));
    }
    std::vector<Named> blocks;
    for (int i = 0; i < kBlocks[stage]; ++i)
      blocks.emplace_back(
          std::make_shared<ScaledBlock>(width, kMostDropped * before++ / (kAllBlocks - 1)));
    // What follows the blocks, a downsampling or the classifier, is part of their stage.
    features.push_back(models::stage(chain(blocks)));
  }
  const std::int64_t last = kWidths[3];
  const auto network =
      chain({{"features", chain(features)},
             {"avgpool", adaptive_average_pool(1)},
             {"classifier",
              chain({std::make_shared<PlaceNorm>(last), flatten(), linear(last, shape.classes)})}});
  return drawn(network, normal(0.02), normal(0.02));
}

}  // namespace

std::vector<Kind> convnext_kinds() {
  return {{.name = "convnext_tiny",
           .summary = "ConvNeXt-Tiny: 18 blocks of 7x7 by map and 2 linear layers",
           .smallest_input = 32,
           .defaults = {.input = 224, .learning_rate = 0.0125, .weight_decay = 1e-4},
           .build = build_convnext}};
}

}  // namespace frag::models
