// SPDX-License-Identifier: Apache-2.0
//
// A U-Net (Ronneberger et al., "U-Net: convolutional networks for biomedical image segmentation",
// 2015) whose encoder is ResNet-18 without its last stage. The decoder ends at half the resolution,
// where each place gives the logits of its four pixels (Shi et al., "Real-time single image and
// video super-resolution using an efficient sub-pixel convolutional neural network", 2016).
#include <ATen/Functions.h>

#include <array>
#include <memory>
#include <string>
#include <vector>

#include "trainer/nn/kernels/large_maps.h"
#include "trainer/nn/models/initial.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/model.h"
#include "trainer/nn/models/resnet.h"
#include "trainer/nn/models/script_body.h"
#include "trainer/nn/models/unet_shape.h"

namespace frag::models {
namespace {

// From a half to a sixteenth of the resolution: the maps of the encoder, and those of the decoder.
constexpr std::size_t kUnetLevels = 4;
constexpr std::array<std::int64_t, kUnetLevels> kMapsDown{64, 64, 128, 256},
    kMapsUp{32, 32, 64, 64};
constexpr std::int64_t kPixelsOfPlace = 4;
static_assert(kMapsDown[0] + kMapsDown[1] == kUnetFeatures);

LayerPtr rectified_conv(std::int64_t in, std::int64_t out, std::int64_t kernel) {
  return chain({conv(in, out, {.kernel = kernel, .padding = kernel / 2, .bias = false}),
                batch_norm(out), relu()});
}

// The four pixels of a place begin alike, so that maps have no checkerboard (Aitken et al. 2017).
void draw_equal_pixels(Weighted& layer) {
  constexpr double kDeviation = 0.05;
  const at::Tensor of_classes =
      at::randn({layer.weight.size(0) / kPixelsOfPlace, layer.weight.size(1), 1, 1});
  layer.weight.copy_(of_classes.mul(kDeviation).repeat_interleave(kPixelsOfPlace, 0));
  layer.bias.zero_();
}

// As at::pixel_shuffle, but each class gets a plane of its own, in which a softmax is fastest.
at::Tensor planes_of_places(const at::Tensor& x) {
  const std::int64_t images = x.size(0), classes = x.size(1) / kPixelsOfPlace, rows = x.size(2),
                     columns = x.size(3);
  if (x.is_meta()) return at::empty({images, classes, 2 * rows, 2 * columns}, x.options());
  return x.view({images, classes, 2, 2, rows, columns})
      .permute({0, 1, 4, 2, 5, 3})
      .contiguous()
      .view({images, classes, 2 * rows, 2 * columns});
}

class Unet : public Model {
 public:
  explicit Unet(const Shape& shape)
      : input_(shape.input),
        stem_(chain({{"conv1", conv(shape.channels, kMapsDown[0],
                                    {.kernel = 7, .stride = 2, .padding = 3, .bias = false})},
                     {"bn1", batch_norm(kMapsDown[0])},
                     {"relu", relu()}})),
        pool_(register_module("maxpool", max_pool(3, 2, 1))),
        logits_(conv(kMapsUp[0], kPixelsOfPlace * shape.classes, {.kernel = 1})) {
    // The stem's layers have the names that ResNet gives them.
    for (const auto& child : stem_->named_children()) register_module(child.key(), child.value());
    for (std::size_t i = 1; i < kUnetLevels; ++i)
      down_[i] = register_module(named("layer", i),
                                 resnet18_stage(kMapsDown[i - 1], kMapsDown[i], i > 1 ? 2 : 1));
    const auto decoder = register_module("decoder", std::make_shared<torch::nn::Module>());
    for (std::size_t i = kUnetLevels; i-- > 0;) {
      across_[i] =
          decoder->register_module(named("across", i), rectified_conv(kMapsDown[i], kMapsUp[i], 1));
      if (i + 1 < kUnetLevels)
        up_[i] = decoder->register_module(
            named("up", i), rectified_conv(kMapsUp[i + 1] + kMapsUp[i], kMapsUp[i], 3));
    }
    decoder->register_module("logits", logits_);
  }

  void draw_logits() { drawn(logits_, draw_equal_pixels); }

  at::Tensor forward(const at::Tensor& x) override { return map_pixels(x, {}); }

  at::Tensor map_pixels(const at::Tensor& x, const DepthVisitor& visit) override {
    std::array<at::Tensor, kUnetLevels> across;
    at::Tensor y = stem_->forward(x);
    for (std::size_t i = 0; i < kUnetLevels; ++i) {
      if (i > 0) y = down_[i]->forward(i == 1 ? pool_->forward(y) : y);
      if (visit && i < 2) visit({y});
      across[i] = across_[i]->forward(y);
    }
    y = across.back();
    for (std::size_t i = kUnetLevels - 1; i-- > 0;) {
      const at::Tensor beside = std::exchange(across[i], {});
      y = up_[i]->forward(x.is_meta() ? at::empty({y.size(0), y.size(1) + beside.size(1),
                                                   beside.size(2), beside.size(3)},
                                                  x.options())
                                      : kernels::upsample_and_concat(y, beside));
    }
    return planes_of_places(head_->forward(y));
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    std::array<std::string, kUnetLevels> across;
    std::string y = stem_->script(body, x);
    for (std::size_t i = 0; i < kUnetLevels; ++i) {
      if (i > 0) y = body.call(named("layer", i), *down_[i], i == 1 ? pool_->script(body, y) : y);
      across[i] = body.call(kDecoder + named("across", i), *across_[i], y);
    }
    y = across.back();
    for (std::size_t i = kUnetLevels - 1; i-- > 0;) {
      const std::int64_t edge = body.edge().value_or(input_) >> (i + 1);
      const std::string large = body.add("upsample_bilinear2d", {y, Integers{edge, edge}, false});
      y = body.call(kDecoder + named("up", i), *up_[i],
                    body.add("cat", {Variables{large, across[i]}, 1}));
    }
    return body.add("pixel_shuffle", {body.call(head().name, *logits_, y), 2});
  }

  // These two chains are no modules of it, so nothing else packs them.
  void pack(std::optional<at::ScalarType> type) override {
    stem_->pack(type);
    head_->pack(type);
  }

  Head head() const override {
    return {kDecoder + std::string("logits"), logits_->weight, logits_->bias};
  }

  std::vector<Stage> stages() const override {
    std::vector<Stage> all;
    for (const auto& item : named_parameters()) {
      const std::string layer = item.key().substr(0, item.key().find('.'));
      if (all.empty() || (layer != all.back().name && layer != "bn1")) all.push_back({layer, {}});
      all.back().parameters.push_back(item.key());
    }
    return all;
  }

 private:
  static std::string named(const char* part, std::size_t level) {
    return part + std::to_string(level);
  }

  const std::int64_t input_;
  const LayerPtr stem_, pool_;
  const std::shared_ptr<Weighted> logits_;
  const LayerPtr head_ = chain({logits_});
  std::array<LayerPtr, kUnetLevels> down_, across_, up_;  // the first has no down_, the last no up_
};

std::shared_ptr<Model> build_unet(const Shape& shape) {
  const auto network = std::make_shared<Unet>(shape);
  drawn(network, he_normal(Fan::out), uniform());
  network->draw_logits();
  expect_large_maps(*network);
  return network;
}

}  // namespace

std::vector<Kind> unet_kinds() {
  const Kind of_pixels{.name = kUnet,
                       .summary = "U-Net on ResNet-18: a class for each pixel, learned from masks",
                       .smallest_input = 2 * kUnetStride,
                       .defaults = {.input = 160,
                                    .batch = 6,
                                    .learning_rate = 0.01,
                                    .settings = {{"optimizer", "adamw"},
                                                 {"schedule", "linear"},
                                                 {"warmup", "2%"},
                                                 {"head_rate", 4},
                                                 {"augment", kUnetAugment},
                                                 {"keep_statistics", false},
                                                 {"logit_adjustment", 0}},
                                    .expects_encoder = true},
                       .build = build_unet,
                       .target = trainer::Target::pixel};
  Kind of_objects = of_pixels;
  of_objects.name = kUnetOfObjects;
  of_objects.summary = "the same, which also separates objects that touch";
  of_objects.build = [](Shape shape) {
    ++shape.classes;
    return build_unet(shape);
  };
  of_objects.target = trainer::Target::object;
  return {of_pixels, of_objects};
}

}  // namespace frag::models
