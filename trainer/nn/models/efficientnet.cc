// SPDX-License-Identifier: Apache-2.0
//
// EfficientNet-Lite0 (Tan and Le, "EfficientNet", 2019; Google's variant for small devices: ReLU6,
// no squeeze and excitation). Parameters are named as in timm, whose weights fit.
#include "trainer/nn/models/initial.h"
#include "trainer/nn/models/model.h"

namespace frag::models {
namespace {

// A row of the paper's table 1: `repeats` blocks, of which the first has the stride.
struct LiteStage {
  int repeats;
  std::int64_t kernel;
  std::int64_t stride;
  std::int64_t expansion;
  std::int64_t out;
};

constexpr LiteStage kLite0[] = {{1, 3, 1, 1, 16}, {2, 3, 2, 6, 24},  {2, 5, 2, 6, 40},
                                {3, 3, 2, 6, 80}, {3, 5, 1, 6, 112}, {4, 5, 2, 6, 192},
                                {1, 3, 1, 6, 320}};
constexpr std::int64_t kStem = 32;
constexpr std::int64_t kHead = 1280;

LayerPtr lite_norm(std::int64_t channels) {
  return batch_norm(channels, {.epsilon = 0.001, .momentum = 0.01});
}

LayerPtr point_conv(std::int64_t in, std::int64_t out) {
  return conv(in, out, {.kernel = 1, .bias = false});
}

LayerPtr lite_block(std::int64_t in, const LiteStage& stage, std::int64_t stride) {
  const std::int64_t inner = in * stage.expansion;
  const LayerPtr by_map = conv(inner, inner,
                               {.kernel = stage.kernel,
                                .stride = stride,
                                .padding = stage.kernel / 2,
                                .groups = inner,
                                .bias = false});
  std::vector<Named> layers;
  if (stage.expansion == 1) {
    layers = {{"conv_dw", by_map},
              {"bn1", lite_norm(inner)},
              relu6(),
              {"conv_pw", point_conv(inner, stage.out)},
              {"bn2", lite_norm(stage.out)}};
  } else {
    layers = {{"conv_pw", point_conv(in, inner)},
              {"bn1", lite_norm(inner)},
              relu6(),
              {"conv_dw", by_map},
              {"bn2", lite_norm(inner)},
              relu6(),
              {"conv_pwl", point_conv(inner, stage.out)},
              {"bn3", lite_norm(stage.out)}};
  }
  if (stride == 1 && in == stage.out) return residual(layers);
  return chain(layers);
}

// He initialisation that preserves the gradient's variance. Each map of a convolution by map has
// one input and one output, so its fan is the kernel.
void draw_lite(Weighted& layer) {
  const bool by_map = layer.weight.size(1) == 1;
  he_normal(by_map ? Fan::in : Fan::out)(layer);
}

std::shared_ptr<Model> build_lite0(const Shape& shape) {
  std::int64_t maps = kStem;
  std::vector<Named> stages;
  for (const LiteStage& stage : kLite0) {
    std::vector<Named> blocks;
    for (int i = 0; i < stage.repeats; ++i) {
      blocks.emplace_back(lite_block(maps, stage, i == 0 ? stage.stride : 1));
      maps = stage.out;
    }
    stages.push_back(models::stage(chain(blocks)));
  }
  const auto network =
      chain({stage({"conv_stem",
                    conv(shape.channels, kStem, {.stride = 2, .padding = 1, .bias = false})}),
             {"bn1", lite_norm(kStem)},
             relu6(),
             {"blocks", chain(stages)},
             stage({"conv_head", point_conv(maps, kHead)}),
             {"bn2", lite_norm(kHead)},
             relu6(),
             {"avgpool", map_means()},
             dropout(0.2),
             stage({"classifier", linear(kHead, shape.classes)})});
  return drawn(network, draw_lite, uniform());
}

}  // namespace

std::vector<Kind> efficientnet_kinds() {
  return {{.name = "efficientnet_lite0",
           .summary = "EfficientNet-Lite0: 16 inverted residuals, made for transfer learning",
           .smallest_input = 32,
           .defaults = {.input = 224, .learning_rate = 0.0125, .weight_decay = 1e-5},
           .build = build_lite0}};
}

}  // namespace frag::models
