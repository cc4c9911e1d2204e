// SPDX-License-Identifier: Apache-2.0
//
// The arithmetic of viewing/view_head.h in ONNX.
#include <ATen/Functions.h>

#include <utility>

#include "trainer/export/export.h"
#include "trainer/export/network_onnx.h"
#include "trainer/export/scale_network.h"

namespace frag::trainer {
namespace {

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
  const std::vector<std::int64_t> sizes = {card.channels, edge, edge};
  const std::string pixels =
      graph.input(name_of_scale("pixels", scale), sizes, name_of_scale("views", scale));
  const std::string rows = scale_network(classifier, scale).add_logits(graph, pixels);
  return add_pooling(graph, rows, classifier.heads[scale]);
}

}  // namespace

std::string views_onnx(const Classifier& classifier) {
  const ModelCard& card = classifier.card();
  const onnx::Size one_row = std::int64_t{1};
  onnx::Graph graph(onnx::EqualConstants::shared);
  std::vector<std::string> logits, shares;
  for (std::size_t i = 0; i < classifier.heads.size(); ++i) {
    PooledScale scale = add_scale(graph, classifier, i);
    logits.push_back(std::move(scale.logits));
    shares.push_back(std::move(scale.shares));
  }
  const std::string mean = graph.add("Mean", logits);
  graph.output("logits", graph.add("Div", {mean, graph.constant(card.temperature)}),
               static_cast<std::int64_t>(card.classes.size()), one_row);
  for (std::size_t i = 0; i < shares.size(); ++i) {
    if (!shares[i].empty())
      graph.output(name_of_scale("attention", i), shares[i], name_of_scale("views", i), one_row);
  }
  return file_with_card(graph, card);
}

}  // namespace frag::trainer
