// SPDX-License-Identifier: Apache-2.0
//
// The layers that networks consist of. Parameters have the names that PyTorch's own layers give
// them (weight, bias, running_mean, running_var, num_batches_tracked), so that published weights
// fit.
//
// Creating a convolution or a linear layer does not initialise its weights: each family does
// (initial.h). While a ShapeOnly lives, layers are created without numbers, and forward() takes and
// returns meta tensors, which are shapes only. A network of 138 million parameters is thus counted
// instantly and without memory.
//
// Layers on real tensors may be used by one thread at a time; a ShapeOnly affects only its own
// thread.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "trainer/nn/models/layer.h"

namespace frag::models {

using LayerPtr = std::shared_ptr<Layer>;

// While one lives, layers created on its thread hold shapes and no numbers.
class ShapeOnly {
 public:
  ShapeOnly();
  ~ShapeOnly();
  ShapeOnly(const ShapeOnly&) = delete;
  ShapeOnly& operator=(const ShapeOnly&) = delete;

 private:
  bool before_;
};

// For a layer's own tensors: 32-bit floats, or shapes only.
at::TensorOptions weight_options();

// A convolution or a linear layer: weight [out, in / groups, ...] and optionally bias [out].
class Weighted : public Layer {
 public:
  at::Tensor weight;
  at::Tensor bias;  // undefined if unused
  // The adapter of a linear layer (libfrag/weights/adapters.h); undefined without one.
  at::Tensor down, up;

  // Gives a linear layer an adapter that changes nothing yet. Uses LibTorch's random generator.
  void adapt(std::int64_t rank);
  // With its adapter, if it has one.
  at::Tensor whole_weight() const { return down.defined() ? weight.addmm(up, down) : weight; }

  // Inputs per output, and outputs per input (as PyTorch counts them: ignoring groups).
  std::int64_t fan_in() const { return weight.numel() / weight.size(0); }
  std::int64_t fan_out() const { return weight.numel() / weight.size(1); }
  bool is_linear() const { return weight.dim() == 2; }
  std::int64_t operations() const override { return operations_; }

 protected:
  void make(at::IntArrayRef shape, bool with_bias);
  // Records a shape-only pass that computes `positions` positions of every map.
  void note(std::int64_t positions) { operations_ = weight.numel() * positions; }

 private:
  std::int64_t operations_ = 0;
};

// Rows and columns; one number means both.
struct Extent {
  std::int64_t rows;
  std::int64_t columns;
  constexpr Extent(std::int64_t both) : rows(both), columns(both) {}
  constexpr Extent(std::int64_t rows_in, std::int64_t columns_in)
      : rows(rows_in), columns(columns_in) {}
};

struct ConvOptions {
  Extent kernel = 3;
  std::int64_t stride = 1;
  Extent padding = 0;
  std::int64_t groups = 1;
  bool bias = true;
};

struct NormOptions {
  double epsilon = 1e-5;
  double momentum = 0.1;  // weight of the new batch in the running statistics
  bool scales = true;     // false: it has a bias, but no weight
  bool by_size = false;   // a batch that is smaller than usual has that much less momentum
};

std::shared_ptr<Weighted> conv(std::int64_t in, std::int64_t out, const ConvOptions& options);
std::shared_ptr<Weighted> linear(std::int64_t in, std::int64_t out);

// Batch norm. If a batch holds a single number per channel, it has no variance; the running
// statistics are then used instead and left unchanged.
LayerPtr batch_norm(std::int64_t channels, const NormOptions& options = {});
// Sets the epsilon of all batch norms in `network`.
void set_norm_epsilon(Layer& network, double epsilon);

// Tells the batch norms in `network` what share the next batch has of a usual one.
void set_share_of_batch(Layer& network, double share);
// Lets the convolutions in `network` be packed for the maps of whole images.
void expect_large_maps(Layer& network);
// Calls pack() of every layer in `network`.
void pack_layers(Layer& network, std::optional<at::ScalarType> type);

// These two may overwrite their input, so it must be a result that no other layer uses.
LayerPtr relu();
LayerPtr relu6();  // at most 6

LayerPtr gelu();
LayerPtr hard_swish();
LayerPtr hard_sigmoid();
LayerPtr dropout(double probability);
LayerPtr max_pool(std::int64_t kernel, std::int64_t stride, std::int64_t padding = 0);
LayerPtr average_pool(std::int64_t kernel, std::int64_t stride, std::int64_t padding = 0);
LayerPtr adaptive_average_pool(std::int64_t edge);  // [N, C, H, W] -> [N, C, edge, edge]
LayerPtr map_means();                               // [N, C, H, W] -> [N, C]
LayerPtr map_maxima();                              // the same
LayerPtr flatten();                                 // [N, ...] -> [N, the product]
// Krizhevsky et al. 2012, across maps: x / (1 + alpha * mean of squares over `size` maps) ^ beta.
LayerPtr response_norm(std::int64_t size, double alpha, double beta);

// A layer and its name in its parent; one without a name is named by its index ("0", "1", ...).
struct Named {
  std::string name;
  LayerPtr layer;
  bool begins_stage = false;
  template <class L>
  Named(std::shared_ptr<L> unnamed) : layer(std::move(unnamed)) {}
  Named(std::string name_in, LayerPtr layer_in)
      : name(std::move(name_in)), layer(std::move(layer_in)) {}
};

// Marks the first layer of a stage, which lasts until the next one. Stored runs and jobs count
// stages, so those of a released model never change.
Named stage(Named first);

// Layers in sequence. As a whole network, it ends with its head, or with a chain that does.
class Chain : public Model {
 public:
  explicit Chain(const std::vector<Named>& layers);
  at::Tensor forward(const at::Tensor& x) override;
  std::string script(ScriptBody& body, const std::string& x) const override;
  at::Tensor features(const at::Tensor& x) override;
  Head head() const override;
  std::vector<Stage> stages() const override;
  at::Tensor maps(const at::Tensor& x) override;
  at::Tensor logits_of(const at::Tensor& maps) override;
  std::int64_t deepest() const override;
  void visit_depths(const at::Tensor& x, const Depths& depths, const DepthVisitor& visit) override;
  std::vector<AtDepth<std::string>> script_depths(ScriptBody& body, const std::string& x,
                                                  const Depths& depths) const override;
  void pack(std::optional<at::ScalarType> type) override;

 protected:
  // A layer, or a convolution with the layers that have joined it.
  struct JoinedLayers {
    std::size_t first;
    std::optional<kernels::Convolution> convolution;
  };
  std::vector<JoinedLayers> joined() const;
  void pack_steps(const std::vector<JoinedLayers>& steps, at::ScalarType type);
  bool is_packed() const;

 private:
  using Step = std::function<at::Tensor(const at::Tensor&)>;

  // A layer that gives maps, in this chain or in one within it that has stages.
  struct StagedLayer {
    const Chain* owner;
    std::size_t index;
    std::string name;  // in the whole network
    std::int64_t stage;
  };

  at::Tensor run(at::Tensor x, std::size_t first, std::size_t end) const;
  std::vector<StagedLayer> staged_layers() const;
  void add_stages(const std::string& prefix, std::vector<Stage>& stages) const;

  std::vector<Named> layers_;  // each with a name
  std::size_t maps_end_ = 0;   // the first layer that ends maps
  std::vector<Step> plain_;    // per layer
  std::vector<Step> packed_;   // the same; empty for layers that have joined another
};

std::shared_ptr<Chain> chain(const std::vector<Named>& layers);

// body(x) + x, or + shortcut(x) if given (named "downsample"); then `after`, if given. The sum
// overwrites the result of `body`.
LayerPtr residual(const std::vector<Named>& body, LayerPtr shortcut = nullptr,
                  LayerPtr after = nullptr);

}  // namespace frag::models
