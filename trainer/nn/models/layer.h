// SPDX-License-Identifier: Apache-2.0
//
// Building blocks of networks as LibTorch modules with one input and one output.
//
// A Layer belongs to one thread at a time. Uses only API common to LibTorch 1.13 and 2.x.
#pragma once

#include <ATen/core/Tensor.h>
#include <torch/nn/module.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "trainer/nn/kernels/kernels.h"

namespace frag::models {

class ScriptBody;

// Steps that the layer before them may compute in the same pass.
enum class Follower { none, halving, relu, gelu };  // halving: the largest of each 2x2

class Layer : public torch::nn::Module {
 public:
  virtual at::Tensor forward(const at::Tensor& x) = 0;

  // For exports: adds the steps to `body` (script_body.h) that compute what forward() does in
  // evaluation mode from the value `x`, and returns the name of the result.
  virtual std::string script(ScriptBody& body, const std::string& x) const = 0;

  // Whether maps lose their places here: [N, C, H, W] becomes [N, ...].
  virtual bool ends_maps() const { return false; }

  // Multiply-adds of the last shape-only pass (layers.h) for one input, without those of children.
  virtual std::int64_t operations() const { return 0; }

  // Prepares its own steps, not those of its children, for the kernels with numbers of this type;
  // nullopt undoes that. Until then, forward() without gradients computes as in evaluation mode,
  // with the weights of this moment, and may overwrite its input or return bfloat16.
  virtual void pack(std::optional<at::ScalarType> /*type*/) {}
  // What the layer computes, if it is a convolution.
  virtual std::optional<kernels::Convolution> as_convolution() const { return std::nullopt; }
  // Appends what the layer computes to the convolution before it. False if it cannot.
  virtual bool join(kernels::Convolution& /*before*/) const { return false; }

  virtual Follower as_follower() const { return Follower::none; }
  // In training: forward() and then `next`. Undefined, and nothing is done, if it cannot.
  virtual at::Tensor forward_with(const at::Tensor& /*x*/, Follower /*next*/) { return {}; }
};

// A linear layer that gives logits. Its tensors are the network's own.
struct Head {
  std::string name;   // what its parameters' names begin with: "fc"
  at::Tensor weight;  // [classes, features]
  at::Tensor bias;    // [classes]
};

// Layers that learn or keep their weights together: for ResNet the first convolution, each of the
// four stages, and the last linear layer.
struct Stage {
  std::string name;                     // of its first layer: "layer1"
  std::vector<std::string> parameters;  // full names
};

// How the optimizer muon treats a network.
struct MuonRates {
  bool fixed_norms = false;  // norms follow all filters, so that their size does not matter
  // Factors of the learning rate for the head and the other vectors, and of the weight decay.
  double head = 1, vectors = 1, decay = 1;
};

// Numbers of stages, ascending. The first stage (a stem, or the embedding of patches) is number 0.
using Depths = std::vector<std::int64_t>;

// What a network has computed after a stage: tensors, or their names in a ScriptBody.
template <class Value>
struct AtDepth {
  Value maps;                       // [N, C, h, w]
  std::optional<Value> token = {};  // [N, C]: the class token of a transformer
};
using DepthVisitor = std::function<void(const AtDepth<at::Tensor>&)>;

// A whole network. forward: [N, channels, S, S] normalised pixels -> [N, classes] logits; S is at
// least the kind's smallest input.
class Model : public Layer {
 public:
  // The input of the head, [N, features], and the head: forward() in two steps. Their tensors are
  // undefined if the network hides its layers, as a TorchScript module does.
  virtual at::Tensor features(const at::Tensor&) { return {}; }
  virtual Head head() const { return {}; }
  // The head behind auxiliary_logits(), if there is one.
  virtual Head auxiliary_head() const { return {}; }

  // All parameters, from the input to the output. Empty if the network hides its layers.
  virtual std::vector<Stage> stages() const { return {}; }

  // Logits of the auxiliary head in the last forward() during training; undefined if there is none.
  // The loss is increased by kAuxiliaryWeight times their cross entropy.
  virtual at::Tensor auxiliary_logits() { return {}; }

  // The last maps, [N, C, h, w], and the logits from them: forward() in two steps. Undefined if the
  // network has no maps, or hides them.
  virtual at::Tensor maps(const at::Tensor&) { return {}; }
  virtual at::Tensor logits_of(const at::Tensor&) { return {}; }
  // Instead of these two: [N, classes, h, w], whose means are the logits.
  virtual at::Tensor logit_maps(const at::Tensor&) { return {}; }

  // For a network of pixels: forward(), which gives [N, classes, H, W], and shows `visit` the maps
  // of its first stages. Undefined for other networks.
  virtual at::Tensor map_pixels(const at::Tensor&, const DepthVisitor& /*visit*/) { return {}; }

  // The last stage that gives maps; 0 if none can be read.
  virtual std::int64_t deepest() const { return 0; }
  // Computes no further than the last of the depths, which are from 1 to deepest(). Packed layers
  // may overwrite the maps after the visit.
  virtual void visit_depths(const at::Tensor&, const Depths&, const DepthVisitor&) {}
  // The same for exports.
  virtual std::vector<AtDepth<std::string>> script_depths(ScriptBody&, const std::string&,
                                                          const Depths&) const {
    return {};
  }

  // Before a new network trains: fits the layers that follow from the data, if it has any.
  // `next_batch` gives inputs, and then an undefined tensor.
  virtual void fit_to(const std::function<at::Tensor()>& /*next_batch*/) {}
  virtual MuonRates muon_rates(std::int64_t /*batch*/) const { return {}; }
};

// Szegedy et al. 2015; only InceptionV3 uses it.
inline constexpr double kAuxiliaryWeight = 0.4;

}  // namespace frag::models
