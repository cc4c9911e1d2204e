// SPDX-License-Identifier: Apache-2.0
//
// A classifier as an ONNX file. Its input is pixels as they are, so that OpenCV's blobFromImage()
// prepares them.
#include "trainer/model/export/export.h"
#include "trainer/model/export/scale_network.h"

#include <ATen/Functions.h>

#include "trainer/model/export/onnx/layers.h"
#include "trainer/model/export/onnx/module.h"
#include "trainer/nn/network_impl.h"

namespace frag::trainer {
namespace {

// As a batch norm: with Sub and Div, OpenCV 4.6 gets a batch of coloured fragments wrong.
std::string add_normalising(onnx::Graph& graph, const std::string& pixels, const ModelCard& card) {
  const auto by_channel = [&](const std::vector<double>& numbers) {
    return at::tensor(numbers, at::kDouble).mul_(levels_per_unit(card.bits));
  };
  return graph.add(
      "BatchNormalization",
      {pixels, graph.constant(at::ones(card.channels)), graph.constant(at::zeros(card.channels)),
       graph.constant(by_channel(card.mean)), graph.constant(by_channel(card.deviation).square())},
      {{"epsilon", 0.0}});
}

// Names in the graph.
struct PooledScale {
  std::string logits;  // [1, classes]
  std::string shares;  // [1, views]; empty without attention
};

std::string add_columns(onnx::Graph& graph, const std::string& rows, std::int64_t first,
                        std::int64_t count) {
  const auto one = [&](std::int64_t number) { return graph.constant(std::vector{number}); };
  return graph.add("Slice", {rows, one(first), one(first + count), one(1)});
}

// `rows` as scale_network() gives them.
PooledScale add_pooling(onnx::Graph& graph, const std::string& rows, const ViewHead& head) {
  const std::int64_t classes = std::ssize(head.classes.bias);
  const std::int64_t width = std::ssize(head.attention.score);
  if (width == 0)
    return {graph.add("ReduceMean", {rows}, {{"axes", std::vector<std::int64_t>{0}}}), ""};
  const std::string content = graph.add("Tanh", {add_columns(graph, rows, classes, width)});
  const std::string gate = graph.add("Sigmoid", {add_columns(graph, rows, classes + width, width)});
  const std::string score = graph.constant(at::tensor(head.attention.score).view({width, 1}));
  const std::string attention = graph.add("MatMul", {graph.add("Mul", {content, gate}), score});
  const std::string shares = graph.add("Softmax", {graph.add("Transpose", {attention})});
  return {graph.add("MatMul", {shares, add_columns(graph, rows, 0, classes)}), shares};
}

PooledScale add_scale(onnx::Graph& graph, const Classifier& classifier, std::size_t scale) {
  const ModelCard& card = classifier.card();
  const std::int64_t edge = card.views.scales[scale].input;
  const std::vector<std::int64_t> sizes = {classifier.network_of(scale).card().channels, edge,
                                           edge};
  const std::string pixels =
      graph.input(name_of_scale("pixels", scale), sizes, name_of_scale("views", scale));
  const std::string rows = scale_network(classifier, scale).add_logits(graph, pixels);
  return add_pooling(graph, rows, classifier.heads[scale]);
}

// A steep sigmoid makes the choice, because some hosts lack comparisons.
std::string add_shortcut(onnx::Graph& graph, const Shortcut& shortcut, const std::string& first,
                         const std::string& of_all) {
  constexpr double kSteepness = 1e7;
  const std::string alone = graph.add("Mul", {first, graph.constant(shortcut.factor)});
  const std::string largest = graph.add("ReduceMax", {graph.add("Softmax", {alone})});
  const std::string excess = graph.add("Sub", {largest, graph.constant(shortcut.probability)});
  const std::string taken =
      graph.add("Sigmoid", {graph.add("Mul", {excess, graph.constant(kSteepness)})});
  return graph.add("Add", {of_all, graph.add("Mul", {graph.add("Sub", {alone, of_all}), taken})});
}

}  // namespace

std::string Network::add_logits(onnx::Graph& graph, const std::string& pixels) const {
  const ModelCard& card = impl_->card;
  const auto convert = card.model == kTorchScript ? onnx::convert_module : onnx::convert_layers;
  return convert(*impl_->model, add_normalising(graph, pixels, card),
                 {card.channels, card.input, card.input}, graph);
}

std::string to_onnx(const Classifier& classifier) {
  const ModelCard& card = classifier.card();
  const bool pools = !classifier.heads.empty();
  onnx::Graph graph(pools ? onnx::EqualConstants::shared : onnx::EqualConstants::repeated);
  std::vector<std::string> of_scales, shares;
  for (std::size_t i = 0; i < classifier.heads.size(); ++i) {
    PooledScale scale = add_scale(graph, classifier, i);
    of_scales.push_back(std::move(scale.logits));
    shares.push_back(std::move(scale.shares));
  }
  const std::vector<std::int64_t> sizes = {card.channels, card.input, card.input};
  std::string logits = pools ? graph.add("Mean", of_scales)
                             : classifier.network.add_logits(graph, graph.input("pixels", sizes));
  if (card.views.shortcut)
    logits = add_shortcut(graph, *card.views.shortcut, of_scales.front(), logits);
  if (card.temperature != 1) logits = graph.add("Div", {logits, graph.constant(card.temperature)});
  const onnx::Size rows = pools ? onnx::Size(std::int64_t{1}) : onnx::Size("fragments");
  const std::int64_t depths = task_of(card.target).has_depths ? 1 : 0;
  std::vector<onnx::Size> of_logits{rows, std::ssize(card.classes) + depths};
  if (task_of(card.target).has_maps) of_logits.insert(of_logits.end(), {card.input, card.input});
  graph.shaped_output("logits", logits, of_logits);
  for (std::size_t i = 0; i < shares.size(); ++i) {
    if (!shares[i].empty())
      graph.output(name_of_scale("attention", i), shares[i], name_of_scale("views", i), rows);
  }
  const auto described = to_json_for_others(card);
  return graph.file({{"classes", described["classes"].dump()},
                     {"resizing", resizing_of(card)},
                     {"card", described.dump()}});
}

}  // namespace frag::trainer
