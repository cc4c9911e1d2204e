// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/models/layers.h"

#include <ATen/Functions.h>
#include <c10/core/GradMode.h>
#include <torch/nn/functional/normalization.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "libfrag/weights/adapters.h"
#include "trainer/nn/kernels/large_maps.h"
#include "trainer/nn/kernels/learning.h"
#include "trainer/nn/models/joint_batch.h"
#include "trainer/nn/models/script_body.h"

namespace frag::models {
namespace {

thread_local bool t_shape_only = false;

// A tensor of `x`'s type with maps of another size.
at::Tensor maps_like(const at::Tensor& x, std::int64_t channels, std::int64_t rows,
                     std::int64_t columns) {
  TORCH_CHECK(rows > 0 && columns > 0, "the input is too small for this network");
  return at::empty({x.size(0), channels, rows, columns}, x.options());
}

std::int64_t places(std::int64_t edge, std::int64_t kernel, std::int64_t stride,
                    std::int64_t padding) {
  const std::int64_t room = edge + 2 * padding - kernel;
  return room < 0 ? 0 : room / stride + 1;
}

// Packed layers return bfloat16. In training, mixed precision chooses the types.
at::Tensor in_32_bits(const at::Tensor& x) {
  return c10::GradMode::is_enabled() ? x : x.to(at::kFloat);
}

class Convolution : public Weighted {
 public:
  Convolution(std::int64_t in, std::int64_t out, const ConvOptions& options) : options_(options) {
    make({out, in / options.groups, options.kernel.rows, options.kernel.columns}, options.bias);
  }

  at::Tensor forward(const at::Tensor& x) override {
    const auto& [kernel, stride, padding, groups, with_bias] = options_;
    if (!x.is_meta()) {
      if (at::Tensor y = forward_with(x, Follower::none); y.defined()) return y;
      // oneDNN would first copy the maps into an order of its own, and back.
      if (on_large_maps_ && is_training() && x.is_cpu() && kernel.rows * kernel.columns == 1 &&
          stride == 1)
        return at::linear(x.permute({0, 2, 3, 1}), weight.flatten(1), bias).permute({0, 3, 1, 2});
      return at::conv2d(x, weight, bias, stride, {padding.rows, padding.columns}, 1, groups);
    }
    const std::int64_t rows = places(x.size(2), kernel.rows, stride, padding.rows);
    const std::int64_t columns = places(x.size(3), kernel.columns, stride, padding.columns);
    note(rows * columns);
    return maps_like(x, weight.size(0), rows, columns);
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    const auto& [kernel, stride, padding, groups, with_bias] = options_;
    return body.add("conv2d", {x, body.tensor("weight", weight), body.tensor("bias", bias),
                               Integers{stride, stride}, Integers{padding.rows, padding.columns},
                               Integers{1, 1}, groups});
  }

  at::Tensor forward_with(const at::Tensor& x, Follower next) override {
    const auto& [kernel, stride, padding, groups, with_bias] = options_;
    const bool usual = kernel.rows == 3 && kernel.columns == 3 && stride == 1 &&
                       padding.rows == 1 && padding.columns == 1 && groups == 1;
    const bool pools = next == Follower::halving;
    if (!usual || !is_training() || (next != Follower::none && !pools)) return {};
    return kernels::convolved(x, weight, bias, pools);
  }
  std::optional<kernels::Convolution> as_convolution() const override {
    return {{.weight = weight,
             .bias = bias.defined() ? bias : at::zeros(weight.size(0)),
             .stride = options_.stride,
             .padding = {options_.padding.rows, options_.padding.columns},
             .groups = options_.groups,
             .on_large_maps = on_large_maps_}};
  }

  void expect_large_maps() { on_large_maps_ = true; }

 private:
  ConvOptions options_;
  bool on_large_maps_ = false;
};

class Linear : public Weighted {
 public:
  Linear(std::int64_t in, std::int64_t out) { make({out, in}, true); }

  at::Tensor forward(const at::Tensor& x) override {
    if (!x.is_meta()) {
      const at::Tensor y = at::linear(in_32_bits(x), weight, bias);
      return down.defined() ? y + at::linear(at::linear(in_32_bits(x), down), up) : y;
    }
    TORCH_CHECK(x.size(-1) == weight.size(1), "a linear layer of ", weight.size(1),
                " numbers was given ", x.size(-1));
    note(x.numel() / x.size(0) / x.size(-1));
    std::vector<std::int64_t> sizes = x.sizes().vec();
    sizes.back() = weight.size(0);
    return at::empty(sizes, x.options());
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    if (body.is_for_workers() && down.defined()) {
      return body.add(
          "adapted_linear",
          {x, body.tensor("weight", weight), body.tensor("bias", bias),
           body.tensor(rounds::kAdapterDown, down), body.tensor(rounds::kAdapterUp, up)});
    }
    return body.add("linear",
                    {x, body.tensor("weight", whole_weight()), body.tensor("bias", bias)});
  }
};

// An elementwise function without parameters; `name` is LibTorch's.
class Mapping : public Layer {
 public:
  using Function = at::Tensor (*)(const at::Tensor& x);
  Mapping(Function function, const char* name,
          kernels::Activation activation = kernels::Activation::none)
      : function_(function), name_(name), activation_(activation) {}
  at::Tensor forward(const at::Tensor& x) override { return x.is_meta() ? x : function_(x); }
  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.add(name_, {x});
  }
  bool join(kernels::Convolution& before) const override {
    if (before.activation != kernels::Activation::none) return false;
    before.activation = activation_;
    return activation_ != kernels::Activation::none;
  }
  Follower as_follower() const override {
    if (activation_ == kernels::Activation::relu) return Follower::relu;
    return activation_ == kernels::Activation::gelu ? Follower::gelu : Follower::none;
  }

 private:
  Function function_;
  const char* name_;
  kernels::Activation activation_;
};

class Dropout : public Layer {
 public:
  explicit Dropout(double probability) : probability_(probability) {}
  at::Tensor forward(const at::Tensor& x) override {
    return x.is_meta() || !is_training() ? x : drop_out(x, probability_);
  }
  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.trains(*this) ? body.add("dropout", {x, probability_, true}) : x;
  }

 private:
  double probability_;
};

enum class Pooling { largest, mean };

class Pool : public Layer {
 public:
  Pool(Pooling pooling, std::int64_t kernel, std::int64_t stride, std::int64_t padding)
      : pooling_(pooling), kernel_(kernel), stride_(stride), padding_(padding) {}

  at::Tensor forward(const at::Tensor& x) override {
    if (x.is_meta()) {
      return maps_like(x, x.size(1), places(x.size(2), kernel_, stride_, padding_),
                       places(x.size(3), kernel_, stride_, padding_));
    }
    if (pooling_ == Pooling::mean) return at::avg_pool2d(x, kernel_, stride_, padding_);
    if (!packed_ || c10::GradMode::is_enabled())
      return at::max_pool2d(x, kernel_, stride_, padding_);
    return kernel_ == 3 && stride_ == 2 && padding_ == 1 && kernels::can_pool_by_three(x)
               ? kernels::pooled_by_three(x)
               : kernels::max_pool(x, kernel_, stride_, padding_);
  }

  void pack(std::optional<at::ScalarType> type) override { packed_ = type.has_value(); }
  Follower as_follower() const override {
    const bool halves = pooling_ == Pooling::largest && kernel_ == 2 && stride_ == 2;
    return halves && padding_ == 0 ? Follower::halving : Follower::none;
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.add(
        pooling_ == Pooling::largest ? "max_pool2d" : "avg_pool2d",
        {x, Integers{kernel_, kernel_}, Integers{stride_, stride_}, Integers{padding_, padding_}});
  }

 private:
  Pooling pooling_;
  std::int64_t kernel_;
  std::int64_t stride_;
  std::int64_t padding_;
  bool packed_ = false;
};

class AdaptivePool : public Layer {
 public:
  explicit AdaptivePool(std::int64_t edge) : edge_(edge) {}
  bool ends_maps() const override { return true; }
  at::Tensor forward(const at::Tensor& x) override {
    return x.is_meta() ? maps_like(x, x.size(1), edge_, edge_)
                       : at::adaptive_avg_pool2d(in_32_bits(x), {edge_, edge_});
  }
  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.add("adaptive_avg_pool2d", {x, Integers{edge_, edge_}});
  }

 private:
  std::int64_t edge_;
};

class MapMeans : public Layer {
 public:
  bool ends_maps() const override { return true; }
  at::Tensor forward(const at::Tensor& x) override {
    return x.is_meta() ? at::empty({x.size(0), x.size(1)}, x.options())
                       : in_32_bits(x).mean({2, 3});
  }
  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.add("mean.dim", {x, Integers{2, 3}});
  }
};

class MapMaxima : public Layer {
 public:
  bool ends_maps() const override { return true; }
  at::Tensor forward(const at::Tensor& x) override {
    return x.is_meta() ? at::empty({x.size(0), x.size(1)}, x.options())
                       : at::max_pool2d(in_32_bits(x), x.sizes().slice(2)).flatten(1);
  }
  std::string script(ScriptBody& body, const std::string& x) const override {
    if (body.is_for_workers()) return body.add("map_maxima", {x});
    return body.add("amax", {x, Integers{2, 3}});
  }
};

class Flatten : public Layer {
 public:
  bool ends_maps() const override { return true; }
  at::Tensor forward(const at::Tensor& x) override { return x.flatten(1); }
  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.add("flatten.using_ints", {x, 1});
  }
};

class ResponseNorm : public Layer {
 public:
  ResponseNorm(std::int64_t size, double alpha, double beta)
      : options_(
            torch::nn::functional::LocalResponseNormFuncOptions(size).alpha(alpha).beta(beta)) {}
  at::Tensor forward(const at::Tensor& x) override {
    return x.is_meta() ? x : torch::nn::functional::local_response_norm(x.to(at::kFloat), options_);
  }

  // TorchScript has no operator for this: the mean over neighbouring maps is a pool over images
  // whose rows are maps.
  std::string script(ScriptBody& body, const std::string& x) const override {
    const std::int64_t size = options_.size();
    std::string y = body.add("flatten.using_ints", {body.add("mul.Tensor", {x, x}), 2});
    y = body.add("unsqueeze", {y, 1});
    y = body.add("constant_pad_nd", {y, Integers{0, 0, size / 2, (size - 1) / 2}, 0});
    y = body.add("avg_pool2d", {y, Integers{size, 1}, Integers{1, 1}});
    y = body.add("mul.Scalar", {body.add("reshape_as", {y, x}), options_.alpha()});
    y = body.add("pow.Tensor_Scalar", {body.add("add.Scalar", {y, options_.k()}), options_.beta()});
    return body.add("div.Tensor", {x, y});
  }

 private:
  torch::nn::functional::LocalResponseNormFuncOptions options_;
};

class Residual : public Chain {
 public:
  Residual(const std::vector<Named>& body, LayerPtr shortcut, LayerPtr after)
      : Chain(body), shortcut_(std::move(shortcut)), after_(std::move(after)) {
    if (shortcut_) register_module("downsample", shortcut_);
  }

  at::Tensor forward(const at::Tensor& x) override {
    const at::Tensor shortcut = shortcut_ ? shortcut_->forward(x) : x;
    if (is_packed() && last_) return last_(Chain::forward(x), shortcut);
    const at::Tensor sum = Chain::forward(x).add_(shortcut);
    return after_ ? after_->forward(sum) : sum;
  }

  // If the body ends with a convolution, that also adds the shortcut and computes `after`.
  void pack(std::optional<at::ScalarType> type) override {
    last_ = nullptr;
    if (!type) return Chain::pack(type);
    std::vector<JoinedLayers> steps = joined();
    std::optional<kernels::Convolution> last = steps.back().convolution;
    if (steps.size() > 1 && last && last->is_linear()) {
      last->adds = true;
      if (!after_ || after_->join(*last)) {
        last_ = kernels::packed_step(std::move(*last), *type);
        steps.pop_back();
      }
    }
    pack_steps(steps, *type);
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    const std::string beside = shortcut_ ? body.call("downsample", *shortcut_, x) : x;
    const std::string sum = body.add("add.Tensor", {Chain::script(body, x), beside});
    return after_ ? after_->script(body, sum) : sum;
  }

 private:
  LayerPtr shortcut_;
  LayerPtr after_;
  kernels::PackedStep last_;
};

}  // namespace

ShapeOnly::ShapeOnly() : before_(std::exchange(t_shape_only, true)) {}

ShapeOnly::~ShapeOnly() {
  t_shape_only = before_;
}

at::TensorOptions weight_options() {
  return at::TensorOptions().dtype(at::kFloat).device(t_shape_only ? at::kMeta : at::kCPU);
}

void Weighted::make(at::IntArrayRef shape, bool with_bias) {
  weight = register_parameter("weight", at::empty(shape, weight_options()));
  if (with_bias) bias = register_parameter("bias", at::empty(shape[0], weight_options()));
}

// As in the authors' code. The draw is on the processor, so that it does not depend on the device.
void Weighted::adapt(std::int64_t rank) {
  const double bound = 1 / std::sqrt(static_cast<double>(fan_in()));
  down =
      register_parameter(rounds::kAdapterDown,
                         at::empty({rank, fan_in()}).uniform_(-bound, bound).to(weight.device()));
  up = register_parameter(rounds::kAdapterUp, at::zeros({weight.size(0), rank}, weight.device()));
}

std::shared_ptr<Weighted> conv(std::int64_t in, std::int64_t out, const ConvOptions& options) {
  return std::make_shared<Convolution>(in, out, options);
}

std::shared_ptr<Weighted> linear(std::int64_t in, std::int64_t out) {
  return std::make_shared<Linear>(in, out);
}

void expect_large_maps(Layer& network) {
  for (const auto& module : network.modules()) {
    if (auto* layer = dynamic_cast<Convolution*>(module.get())) layer->expect_large_maps();
  }
}

void pack_layers(Layer& network, std::optional<at::ScalarType> type) {
  const c10::NoGradGuard no_grad;
  for (const auto& module : network.modules()) {
    if (auto* layer = dynamic_cast<Layer*>(module.get())) layer->pack(type);
  }
}

LayerPtr relu() {
  return std::make_shared<Mapping>([](const at::Tensor& x) { return x.relu_(); }, "relu",
                                   kernels::Activation::relu);
}

LayerPtr relu6() {
  // The gradient needs the input, so LibTorch would copy it before overwriting it.
  // LibTorch 1.13 has no gradient of relu6 in bfloat16.
  return std::make_shared<Mapping>(
      [](const at::Tensor& x) {
        if (!x.requires_grad()) return x.clamp_(0, 6);
        return x.scalar_type() == at::kBFloat16 ? x.clamp(0, 6) : at::relu6(x);
      },
      "relu6", kernels::Activation::relu6);
}

LayerPtr gelu() {
  return std::make_shared<Mapping>([](const at::Tensor& x) { return at::gelu(x); }, "gelu",
                                   kernels::Activation::gelu);
}

LayerPtr hard_swish() {
  return std::make_shared<Mapping>([](const at::Tensor& x) { return at::hardswish(x); },
                                   "hardswish", kernels::Activation::hard_swish);
}

LayerPtr hard_sigmoid() {
  return std::make_shared<Mapping>([](const at::Tensor& x) { return at::hardsigmoid(x); },
                                   "hardsigmoid");
}

LayerPtr dropout(double probability) {
  return std::make_shared<Dropout>(probability);
}

LayerPtr max_pool(std::int64_t kernel, std::int64_t stride, std::int64_t padding) {
  return std::make_shared<Pool>(Pooling::largest, kernel, stride, padding);
}

LayerPtr average_pool(std::int64_t kernel, std::int64_t stride, std::int64_t padding) {
  return std::make_shared<Pool>(Pooling::mean, kernel, stride, padding);
}

LayerPtr adaptive_average_pool(std::int64_t edge) {
  return std::make_shared<AdaptivePool>(edge);
}

LayerPtr map_means() {
  return std::make_shared<MapMeans>();
}

LayerPtr map_maxima() {
  return std::make_shared<MapMaxima>();
}

LayerPtr flatten() {
  return std::make_shared<Flatten>();
}

LayerPtr response_norm(std::int64_t size, double alpha, double beta) {
  return std::make_shared<ResponseNorm>(size, alpha, beta);
}

Named stage(Named first) {
  first.begins_stage = true;
  return first;
}

Chain::Chain(const std::vector<Named>& layers) : layers_(layers) {
  for (std::size_t i = 0; i < layers_.size(); ++i) {
    if (layers_[i].name.empty()) layers_[i].name = std::to_string(i);
    register_module(layers_[i].name, layers_[i].layer);
    plain_.emplace_back(std::bind_front(&Layer::forward, layers_[i].layer));
  }
  while (maps_end_ < layers_.size() && !layers_[maps_end_].layer->ends_maps()) ++maps_end_;
}

at::Tensor Chain::run(at::Tensor x, std::size_t first, std::size_t end) const {
  const std::vector<Step>& steps = is_packed() ? packed_ : plain_;
  for (std::size_t i = first; i < end; ++i) {
    const Follower next = i + 1 < end ? layers_[i + 1].layer->as_follower() : Follower::none;
    const bool pairs = next != Follower::none && !is_packed();
    if (at::Tensor y = pairs ? layers_[i].layer->forward_with(x, next) : at::Tensor();
        y.defined()) {
      x = std::move(y);
      ++i;
    } else if (steps[i]) {
      x = steps[i](x);
    }
  }
  return x;
}

bool Chain::is_packed() const {
  return !packed_.empty() && !c10::GradMode::is_enabled();
}

std::vector<Chain::JoinedLayers> Chain::joined() const {
  std::vector<JoinedLayers> steps;
  for (std::size_t i = 0; i < layers_.size(); ++i) {
    const Layer& layer = *layers_[i].layer;
    if (steps.empty() || !steps.back().convolution || !layer.join(*steps.back().convolution))
      steps.push_back({i, layer.as_convolution()});
  }
  return steps;
}

void Chain::pack_steps(const std::vector<JoinedLayers>& steps, at::ScalarType type) {
  packed_.assign(layers_.size(), {});
  for (const auto& [first, convolution] : steps) {
    packed_[first] = plain_[first];
    if (!convolution) continue;
    packed_[first] = [step = kernels::packed_step(*convolution, type)](const at::Tensor& x) {
      return step(x, {});
    };
  }
}

void Chain::pack(std::optional<at::ScalarType> type) {
  packed_.clear();
  if (type) pack_steps(joined(), *type);
}

at::Tensor Chain::forward(const at::Tensor& x) {
  return run(x, 0, layers_.size());
}

at::Tensor Chain::features(const at::Tensor& x) {
  const at::Tensor before_last = run(x, 0, layers_.size() - 1);
  auto* last = dynamic_cast<Chain*>(layers_.back().layer.get());
  return last != nullptr ? last->features(before_last) : before_last;
}

Head Chain::head() const {
  const Named& last = layers_.back();
  if (const auto* inner = dynamic_cast<const Chain*>(last.layer.get())) {
    Head head = inner->head();
    head.name.insert(0, last.name + ".");
    return head;
  }
  const auto& linear = dynamic_cast<const Linear&>(*last.layer);
  return {.name = last.name, .weight = linear.weight, .bias = linear.bias};
}

void Chain::add_stages(const std::string& prefix, std::vector<Stage>& stages) const {
  for (const Named& step : layers_) {
    if (step.begins_stage) stages.push_back({.name = prefix + step.name, .parameters = {}});
    if (const auto* inner = dynamic_cast<const Chain*>(step.layer.get()))
      inner->add_stages(prefix + step.name + ".", stages);
  }
}

std::vector<Stage> Chain::stages() const {
  std::vector<Stage> stages;
  add_stages("", stages);
  std::size_t begun = 0;
  for (const auto& item : named_parameters()) {
    if (begun < stages.size() && item.key().starts_with(stages[begun].name + ".")) ++begun;
    stages.at(begun - 1).parameters.push_back(item.key());
  }
  return stages;
}

at::Tensor Chain::maps(const at::Tensor& x) {
  return maps_end_ == 0 ? at::Tensor() : run(x, 0, maps_end_);
}

at::Tensor Chain::logits_of(const at::Tensor& maps) {
  return run(maps, maps_end_, layers_.size());
}

std::vector<Chain::StagedLayer> Chain::staged_layers() const {
  std::vector<StagedLayer> all;
  std::int64_t number = -1;
  const auto add = [&](const Chain* owner, std::size_t i, const std::string& prefix) {
    if (owner->layers_[i].begins_stage) ++number;
    all.push_back({owner, i, prefix + owner->layers_[i].name, std::max<std::int64_t>(number, 0)});
  };
  for (std::size_t i = 0; i < maps_end_; ++i) {
    const auto* inner = dynamic_cast<const Chain*>(layers_[i].layer.get());
    if (inner != nullptr && std::ranges::any_of(inner->layers_, &Named::begins_stage)) {
      for (std::size_t k = 0; k < inner->layers_.size(); ++k) add(inner, k, layers_[i].name + ".");
    } else {
      add(this, i, "");
    }
  }
  return all;
}

std::int64_t Chain::deepest() const {
  return maps_end_ == 0 || auxiliary_head().weight.defined() ? 0 : staged_layers().back().stage;
}

void Chain::visit_depths(const at::Tensor& x, const Depths& depths, const DepthVisitor& visit) {
  const std::vector<StagedLayer> all = staged_layers();
  auto next = all.begin();
  at::Tensor y = x;
  for (const std::int64_t depth : depths) {
    for (; next != all.end() && next->stage <= depth; ++next)
      y = next->owner->run(y, next->index, next->index + 1);
    visit({y});
  }
}

std::vector<AtDepth<std::string>> Chain::script_depths(ScriptBody& body, const std::string& x,
                                                       const Depths& depths) const {
  const std::vector<StagedLayer> all = staged_layers();
  auto next = all.begin();
  std::string y = x;
  std::vector<AtDepth<std::string>> results;
  for (const std::int64_t depth : depths) {
    for (; next != all.end() && next->stage <= depth; ++next)
      y = body.call(next->name, *next->owner->layers_[next->index].layer, y);
    results.push_back({y});
  }
  return results;
}

std::string Chain::script(ScriptBody& body, const std::string& x) const {
  std::string y = x;
  for (const Named& step : layers_) y = body.call(step.name, *step.layer, y);
  return y;
}

std::shared_ptr<Chain> chain(const std::vector<Named>& layers) {
  return std::make_shared<Chain>(layers);
}

LayerPtr residual(const std::vector<Named>& body, LayerPtr shortcut, LayerPtr after) {
  return std::make_shared<Residual>(body, std::move(shortcut), std::move(after));
}

}  // namespace frag::models
