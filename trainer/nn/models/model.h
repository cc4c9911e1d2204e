// SPDX-License-Identifier: Apache-2.0
//
// The networks in fragtrain.
//
// Each family is a file of layer tables (layers.h) with torchvision's names and numbers, so that
// weights published for torchvision fit.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "trainer/data/settings/target.h"
#include "trainer/data/settings/transformer_shape.h"
#include "trainer/nn/models/layer.h"

namespace frag::models {

// The number of classes, the channels and the input size.
struct Shape {
  std::int64_t channels = 1;  // 1 (grey) or 3 (RGB)
  std::int64_t classes = 2;   // at least 2
  std::int64_t input = 64;    // edge of the input, pixels; used only by fixed-size networks
  trainer::TransformerShape transformer = {};  // used only by the vision transformer
};

// How pixels (0..255) are scaled for the network.
enum class Scaling {
  standardise,    // (pixel - mean) / standard deviation, per channel
  subtract_mean,  // pixel - mean, per channel
};

// Settings for training from scratch, from the model's authors or from our own tests. If theirs are
// for a larger batch, the learning rate is scaled down in proportion.
struct Defaults {
  std::int64_t input = 64;  // edge of the input, pixels
  std::int64_t batch = 32;
  double learning_rate = 0.01;
  double momentum = 0.9;
  double weight_decay = 0.0;
  Json settings = Json::object();  // further keys of train_keys(); the rates are for its optimizer
  bool expects_encoder = false;    // the rate is that for one that has learned
};

struct Kind {
  std::string name;     // on command lines, in cards and in job files
  std::string summary;  // one line for people
  std::int64_t smallest_input = 1;
  Scaling scaling = Scaling::standardise;
  std::string timm_name = {};  // of the same network in timm, if that is not `name`
  Defaults defaults;
  // Creates a network with initial weights from LibTorch's random generator: seed that first.
  std::function<std::shared_ptr<Model>(const Shape& shape)> build;
  bool fixed_input = false;  // its weights depend on the size of the input
  // Pixels per place of its last maps, if pooling drops the odd last rows and columns. 0: the maps
  // cover the input.
  std::int64_t map_stride = 0;
  trainer::Target target = trainer::Target::item;
};

// All kinds, in the order of the list.
const std::vector<Kind>& kinds();

// nullptr if the name is unknown.
const Kind* find_kind(const std::string& name);

// The number of trainable parameters.
std::int64_t parameter_count(const Model& model);

// The names of the parameters that depend on the number of classes: those of the heads.
std::set<std::string> head_parameters(const Model& model);

struct Size {
  std::int64_t parameters = 0;
  std::int64_t operations = 0;  // multiply-adds of convolutions and linear layers, for one input
};

// Measured by a shape-only pass (layers.h), without weights, so it is fast for every kind. Throws
// c10::Error if the input is too small.
Size measure(const Kind& kind, const Shape& shape, const Depths& depths = {});

// The number of features of each depth; without depths, that of the network's own.
std::vector<std::int64_t> feature_widths(const Kind& kind, const Shape& shape,
                                         const Depths& depths);
// The replacement for `model`, which is of that kind: it has the same layers, and a head of zeros
// that reads these depths (depths.cc), or else the network's own features.
std::shared_ptr<Model> with_depths(const std::shared_ptr<Model>& model, const Kind& kind,
                                   const Shape& shape, const Depths& depths);

std::vector<Kind> small_kinds();         // small.cc
std::vector<Kind> fast_kinds();          // fast.cc
std::vector<Kind> tcnn_kinds();          // tcnn.cc
std::vector<Kind> alexnet_kinds();       // alexnet.cc
std::vector<Kind> vgg_kinds();           // vgg.cc
std::vector<Kind> resnet_kinds();        // resnet.cc
std::vector<Kind> inception_kinds();     // inception.cc
std::vector<Kind> mobilenet_kinds();     // mobilenet.cc
std::vector<Kind> efficientnet_kinds();  // efficientnet.cc
std::vector<Kind> convnext_kinds();      // convnext.cc
std::vector<Kind> unet_kinds();          // unet.cc
std::vector<Kind> transformer_kinds();   // transformer.cc

}  // namespace frag::models
