// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/models/transformer_block.h"

#include <ATen/Context.h>
#include <ATen/Functions.h>
#include <c10/core/GradMode.h>
#include <c10/core/impl/LocalDispatchKeySet.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "trainer/nn/kernels/adapted.h"
#include "trainer/nn/kernels/learning_attention.h"
#include "trainer/nn/kernels/tokens.h"
#include "trainer/nn/models/script_body.h"

namespace frag::models {
namespace {

constexpr double kFirstLayerScale = 1e-5;

class TokenNorm : public Layer {
 public:
  TokenNorm(std::int64_t width, double epsilon)
      : weight_(register_parameter("weight", at::ones(width, weight_options()))),
        bias_(register_parameter("bias", at::zeros(width, weight_options()))),
        epsilon_(epsilon) {}

  at::Tensor forward(const at::Tensor& x) override {
    if (x.is_meta()) return x;
    if (packed_ && !c10::GradMode::is_enabled())
      return kernels::normalise_tokens(x, weight_, bias_, epsilon_);
    return at::layer_norm(x, weight_.sizes(), weight_, bias_, epsilon_);
  }

  void pack(std::optional<at::ScalarType> type) override { packed_ = type.has_value(); }

  std::string script(ScriptBody& body, const std::string& x) const override {
    return body.add("layer_norm", {x, Integers{weight_.size(0)}, body.tensor("weight", weight_),
                                   body.tensor("bias", bias_), epsilon_});
  }

 private:
  at::Tensor weight_, bias_;
  double epsilon_;
  bool packed_ = false;
};

// Part `index` of the last dimension, which has parts of `width`.
std::string script_part(ScriptBody& body, const std::string& x, std::int64_t index,
                        std::int64_t width) {
  return body.add("slice.Tensor", {x, 2, index * width, (index + 1) * width});
}

// As kernels::attention(), with gradients.
class HeadAttention : public Layer {
 public:
  HeadAttention(std::int64_t width, std::int64_t heads) : width_(width), heads_(heads) {}

  at::Tensor forward(const at::Tensor& x) override {
    const std::int64_t images = x.size(0), tokens = x.size(1);
    if (x.is_meta()) {
      operations_ = 2 * tokens * tokens * width_;
      return at::empty({images, tokens, width_}, x.options());
    }
    const auto parts = x.reshape({images, tokens, 3, heads_, -1}).permute({2, 0, 3, 1, 4}).unbind();
    const at::Tensor scores = at::matmul(parts[0] * factor(), parts[1].transpose(2, 3));
    return at::matmul(scores.softmax(3), parts[2]).transpose(1, 2).flatten(2);
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    if (body.is_for_workers()) return body.add("attention", {x, heads_});
    const auto by_head = [&](std::int64_t part, const Integers& order) {
      const std::string all = script_part(body, x, part, width_);
      const std::string heads =
          body.add("unflatten.int", {all, 2, Integers{heads_, width_ / heads_}});
      return body.add("permute", {heads, order});
    };
    const std::string queries = by_head(0, {0, 2, 1, 3});
    const std::string keys = by_head(1, {0, 2, 3, 1});
    const std::string values = by_head(2, {0, 2, 1, 3});
    const std::string scores =
        body.add("matmul", {body.add("mul.Scalar", {queries, factor()}), keys});
    const std::string mixed = body.add("matmul", {body.add("softmax.int", {scores, 3}), values});
    return body.add("flatten.using_ints", {body.add("permute", {mixed, Integers{0, 2, 1, 3}}), 2});
  }

  std::int64_t operations() const override { return operations_; }

 private:
  double factor() const {
    return std::sqrt(static_cast<double>(heads_) / static_cast<double>(width_));
  }

  std::int64_t width_, heads_;
  std::int64_t operations_ = 0;
};

// SiLU of the first half times the second (Shazeer, "GLU variants improve transformer", 2020).
class SwiGlu : public Layer {
 public:
  explicit SwiGlu(std::int64_t width) : width_(width) {}

  at::Tensor forward(const at::Tensor& x) override {
    if (x.is_meta()) return at::empty({x.size(0), x.size(1), width_}, x.options());
    return at::silu(x.slice(2, 0, width_)) * x.slice(2, width_);
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    const std::string gate = script_part(body, x, 0, width_);
    const std::string gated = script_part(body, x, 1, width_);
    return body.add("mul.Tensor", {body.add("silu", {gate}), gated});
  }

 private:
  std::int64_t width_;
};

// A linear layer of tokens is a convolution of one row of places.
kernels::Convolution along_tokens(const Weighted& linear, bool with_adapter = true) {
  const at::Tensor weight = with_adapter ? linear.whole_weight() : linear.weight;
  return {.weight = weight.view({linear.weight.size(0), -1, 1, 1}), .bias = linear.bias};
}

}  // namespace

LayerPtr token_norm(const trainer::TransformerShape& shape) {
  return std::make_shared<TokenNorm>(shape.width, shape.epsilon);
}

// Two linear layers with a step between them.
class TransformerBlock::Branch : public Chain {
 public:
  Branch(const Named& first_in, LayerPtr between_in, const Named& second_in)
      : Chain({first_in, {"step", between_in}, second_in}),
        first(dynamic_cast<const Weighted&>(*first_in.layer)),
        between(std::move(between_in)),
        second(dynamic_cast<const Weighted&>(*second_in.layer)) {}

  const Weighted& first;
  const LayerPtr between;
  const Weighted& second;
};

// A learned factor per channel (Touvron et al., "Going deeper with image transformers", 2021), if
// the shape has one.
class TransformerBlock::Scale : public Layer {
 public:
  explicit Scale(const trainer::TransformerShape& shape) {
    if (!shape.layer_scale) return;
    gamma_ = register_parameter("gamma", at::full(shape.width, kFirstLayerScale, weight_options()));
  }

  at::Tensor forward(const at::Tensor& x) override {
    return gamma_.defined() && !x.is_meta() ? x * gamma_ : x;
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    if (!gamma_.defined()) return x;
    return body.add("mul.Tensor", {x, body.tensor("gamma", gamma_)});
  }

  // The end of a branch: its last layer, these factors and the sum.
  kernels::Convolution after(const Weighted& last, bool with_adapter = true) const {
    kernels::Convolution end = along_tokens(last, with_adapter);
    if (gamma_.defined()) end.scale(gamma_);
    end.adds = true;
    return end;
  }

  // The same for the second factor of that layer's adapter.
  at::Tensor after_adapter(const Weighted& last) const {
    return gamma_.defined() ? last.up * gamma_.unsqueeze(1) : last.up;
  }

 private:
  at::Tensor gamma_;
};

struct TransformerBlock::Packed {
  kernels::PackedLinear qkv, proj, fc1, fc2;
};

struct TransformerBlock::Adapted {
  kernels::AdaptedLinear qkv, proj, fc1, fc2;
};

TransformerBlock::TransformerBlock(const trainer::TransformerShape& shape) : shape_(shape) {
  const std::int64_t width = shape.width, hidden = shape.hidden;
  norm1_ = register_module("norm1", token_norm(shape));
  attention_ = register_module(
      "attn", std::make_shared<Branch>(Named("qkv", linear(width, 3 * width)),
                                       std::make_shared<HeadAttention>(width, shape.heads),
                                       Named("proj", linear(width, width))));
  scale1_ = register_module("ls1", std::make_shared<Scale>(shape));
  norm2_ = register_module("norm2", token_norm(shape));
  mlp_ = register_module(
      "mlp", std::make_shared<Branch>(Named("fc1", linear(width, (shape.swiglu ? 2 : 1) * hidden)),
                                      shape.swiglu ? std::make_shared<SwiGlu>(hidden) : gelu(),
                                      Named("fc2", linear(hidden, width))));
  scale2_ = register_module("ls2", std::make_shared<Scale>(shape));
}

at::Tensor TransformerBlock::forward(const at::Tensor& x) {
  if (adapted_) return tune(x);
  if (!is_frozen_) return finish(x, normalised(x));
  const c10::NoGradGuard no_grad;
  const c10::impl::ExcludeDispatchKeyGuard own_types(c10::DispatchKey::AutocastCPU);
  return finish(x, normalised(x));
}

at::Tensor TransformerBlock::tune(const at::Tensor& x) {
  const Weighted &qkv = attention_->first, &proj = attention_->second, &fc1 = mlp_->first,
                 &fc2 = mlp_->second;
  const at::Tensor parts = adapted_->qkv(normalised(x), qkv.down, qkv.up);
  const at::Tensor mixed = at::hasMKL() ? attention_->between->forward(parts)
                                        : kernels::learning_attention(parts, shape_.heads);
  const at::Tensor y = adapted_->proj(mixed, proj.down, scale1_->after_adapter(proj), x);
  const at::Tensor hidden =
      mlp_->between->forward(adapted_->fc1(norm2_->forward(y), fc1.down, fc1.up));
  return adapted_->fc2(hidden, fc2.down, scale2_->after_adapter(fc2), y);
}

void TransformerBlock::pack_for_tuning(std::optional<at::ScalarType> type) {
  const c10::NoGradGuard no_grad;
  const std::array layers{&attention_->first, &attention_->second, &mlp_->first, &mlp_->second};
  const auto adapters =
      std::ranges::count_if(layers, [](const Weighted* one) { return one->down.defined(); });
  adapted_.reset();
  is_frozen_ = type && adapters == 0;
  pack_layers(*this, is_frozen_ ? type : std::nullopt);
  if (!type || adapters < std::ssize(layers)) return;
  adapted_.reset(new Adapted{.qkv = {along_tokens(attention_->first, false), *type},
                             .proj = {scale1_->after(attention_->second, false), *type},
                             .fc1 = {along_tokens(mlp_->first, false), *type},
                             .fc2 = {scale2_->after(mlp_->second, false), *type}});
}

at::Tensor TransformerBlock::finish(const at::Tensor& x, const at::Tensor& normal) {
  if (packed_ && !c10::GradMode::is_enabled()) {
    const at::Tensor mixed = kernels::attention(packed_->qkv(normal), shape_.heads);
    const at::Tensor y = packed_->proj(mixed, x);
    const at::Tensor hidden = packed_->fc1(norm2_->forward(y));
    return packed_->fc2(shape_.swiglu ? mlp_->between->forward(hidden) : hidden, y);
  }
  const auto add = [](const at::Tensor& to, const at::Tensor& more) {
    return to.is_meta() ? to : to + more;
  };
  const at::Tensor y = add(x, scale1_->forward(attention_->forward(normal)));
  return add(y, scale2_->forward(mlp_->forward(norm2_->forward(y))));
}

std::string TransformerBlock::script(ScriptBody& body, const std::string& x) const {
  const std::string mixed = body.call("attn", *attention_, body.call("norm1", *norm1_, x));
  const std::string y = body.add("add.Tensor", {x, body.call("ls1", *scale1_, mixed)});
  const std::string change = body.call("mlp", *mlp_, body.call("norm2", *norm2_, y));
  return body.add("add.Tensor", {y, body.call("ls2", *scale2_, change)});
}

void TransformerBlock::pack(std::optional<at::ScalarType> type) {
  packed_.reset();
  if (!type) return;
  kernels::Convolution widening = along_tokens(mlp_->first);
  if (!shape_.swiglu) widening.activation = kernels::Activation::gelu;
  packed_.reset(new Packed{.qkv = {along_tokens(attention_->first), *type},
                           .proj = {scale1_->after(attention_->second), *type},
                           .fc1 = {widening, *type},
                           .fc2 = {scale2_->after(mlp_->second), *type}});
}

}  // namespace frag::models
