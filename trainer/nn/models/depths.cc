// SPDX-License-Identifier: Apache-2.0
//
// Features from several depths of a network: of each, the class token if there is one, the mean of
// every map, and its standard deviation.
#include <ATen/Functions.h>
#include <c10/core/GradMode.h>

#include <numeric>
#include <utility>

#include "trainer/nn/models/depths_tensor.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/model.h"
#include "trainer/nn/models/script_body.h"

namespace frag::models {
namespace {

constexpr double kLeastPooledVariance = 1e-20;  // the root has no gradient at 0

// In 32 bits. Two means are several times faster than at::std() of LibTorch 1.13.
struct MapStatistics {
  explicit MapStatistics(const at::Tensor& maps_in)
      : maps(maps_in.to(at::kFloat)),
        mean(mean_of(maps)),
        squares((maps - mean).square_()),
        deviation(mean_of(squares).clamp_min(kLeastPooledVariance).sqrt()) {}

  static at::Tensor mean_of(const at::Tensor& x) {
    return x.permute({0, 2, 3, 1}).flatten(1, 2).mean(1).view({x.size(0), -1, 1, 1});
  }

  const at::Tensor maps, mean, squares, deviation;  // [N, C, h, w] and [N, C, 1, 1] in turns
};

// It shares all layers with `whole`, under the same names.
class DepthReader : public Model {
 public:
  DepthReader(std::shared_ptr<Model> whole, Depths depths)
      : whole_(std::move(whole)), depths_(std::move(depths)), head_(whole_->head()) {
    for (const auto& own : whole_->named_parameters(false))
      register_parameter(own.key(), own.value());
    for (const auto& child : whole_->named_children()) register_module(child.key(), child.value());
    register_buffer(kDepthsTensor, at::tensor(depths_).to(head_.weight.options()));
  }

  std::shared_ptr<Model> whole() const { return whole_; }

  at::Tensor forward(const at::Tensor& x) override {
    if (!x.is_meta()) return at::linear(features(x), head_.weight, head_.bias);
    whole_->visit_depths(x, depths_, [](const AtDepth<at::Tensor>&) {});
    return at::empty({x.size(0), head_.weight.size(0)}, x.options());
  }

  at::Tensor features(const at::Tensor& x) override {
    std::vector<at::Tensor> parts;
    whole_->visit_depths(x, depths_, [&](const AtDepth<at::Tensor>& one) {
      const MapStatistics of(one.maps);
      if (one.token) parts.push_back(one.token->to(at::kFloat));
      parts.insert(parts.end(), {of.mean.flatten(1), of.deviation.flatten(1)});
    });
    return at::cat(parts, 1);
  }

  // Each feature is the mean of a map: the deviation is that of the squares over the deviation.
  at::Tensor logit_maps(const at::Tensor& x) override {
    std::vector<at::Tensor> terms;
    std::int64_t column = 0;
    const auto add = [&](const at::Tensor& numbers) {
      const at::Tensor weight = head_.weight.narrow(1, column, numbers.size(1));
      terms.push_back(at::linear(numbers.permute({0, 2, 3, 1}), weight).permute({0, 3, 1, 2}));
      column += numbers.size(1);
    };
    whole_->visit_depths(x, depths_, [&](const AtDepth<at::Tensor>& one) {
      const MapStatistics of(one.maps);
      if (one.token) add(one.token->to(at::kFloat).reshape_as(of.mean));
      add(of.maps);
      add(of.squares / of.deviation);
    });
    at::Tensor sum = head_.bias.view({1, -1, 1, 1});
    for (const at::Tensor& term : terms)
      sum = sum + at::adaptive_avg_pool2d(term, terms.back().sizes().slice(2));
    return sum;
  }

  std::string script(ScriptBody& body, const std::string& x) const override {
    const auto mean_of = [&](const std::string& y) {
      return body.add("adaptive_avg_pool2d", {y, Integers{1, 1}});
    };
    Variables parts;
    for (const AtDepth<std::string>& one : whole_->script_depths(body, x, depths_)) {
      const std::string mean = mean_of(one.maps);
      const std::string centred = body.add("sub.Tensor", {one.maps, mean});
      std::string variance = mean_of(body.add("pow.Tensor_Scalar", {centred, 2.0}));
      if (body.is_for_workers()) variance = body.add("clamp_min", {variance, kLeastPooledVariance});
      if (one.token) parts.push_back(*one.token);
      parts.push_back(body.add("flatten.using_ints", {mean, 1}));
      parts.push_back(body.add("flatten.using_ints", {body.add("sqrt", {variance}), 1}));
    }
    const auto& last = dynamic_cast<const Layer&>(*whole_->named_modules()[head_.name]);
    return body.call(head_.name, last, body.add("cat", {parts, 1}));
  }

  std::int64_t operations() const override { return head_.weight.numel(); }
  void pack(std::optional<at::ScalarType> type) override { whole_->pack(type); }
  std::int64_t deepest() const override { return whole_->deepest(); }
  Head head() const override { return head_; }
  std::vector<Stage> stages() const override { return whole_->stages(); }
  void fit_to(const std::function<at::Tensor()>& next) override { whole_->fit_to(next); }
  MuonRates muon_rates(std::int64_t batch) const override { return whole_->muon_rates(batch); }

 private:
  const std::shared_ptr<Model> whole_;
  const Depths depths_;
  const Head head_;
};

}  // namespace

std::vector<std::int64_t> feature_widths(const Kind& kind, const Shape& shape,
                                         const Depths& depths) {
  const ShapeOnly shape_only;
  const c10::NoGradGuard no_grad;
  const std::shared_ptr<Model> model = kind.build(shape);
  if (depths.empty()) return {model->head().weight.size(1)};
  model->eval();
  std::vector<std::int64_t> widths;
  model->visit_depths(at::empty({1, shape.channels, shape.input, shape.input}, weight_options()),
                      depths, [&](const AtDepth<at::Tensor>& one) {
                        widths.push_back((one.token ? 3 : 2) * one.maps.size(1));
                      });
  return widths;
}

std::shared_ptr<Model> with_depths(const std::shared_ptr<Model>& model, const Kind& kind,
                                   const Shape& shape, const Depths& depths) {
  const std::vector<std::int64_t> widths = feature_widths(kind, shape, depths);
  const auto* reader = dynamic_cast<const DepthReader*>(model.get());
  std::shared_ptr<Model> whole = reader != nullptr ? reader->whole() : model;
  const Head head = whole->head();
  head.weight.set_data(
      at::zeros({shape.classes, std::reduce(widths.begin(), widths.end())}, head.weight.options()));
  head.bias.set_data(at::zeros(shape.classes, head.bias.options()));
  if (depths.empty()) return whole;
  return std::make_shared<DepthReader>(std::move(whole), depths);
}

}  // namespace frag::models
