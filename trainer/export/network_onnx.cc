// SPDX-License-Identifier: Apache-2.0
//
// A Network as an ONNX file. Its input is pixels as they are, so that OpenCV's blobFromImage()
// prepares them.
#include "trainer/export/network_onnx.h"

#include <ATen/Functions.h>

#include "trainer/export/onnx/layers.h"
#include "trainer/export/onnx/module.h"
#include "trainer/network/network_impl.h"

namespace frag::trainer {
namespace {

std::string add_normalising(onnx::Graph& graph, const std::string& pixels, const ModelCard& card) {
  const auto by_channel = [&](const std::vector<double>& numbers) {
    return at::tensor(numbers, at::kDouble).mul_(levels_per_unit(card.bits)).view({1, -1, 1, 1});
  };
  const std::string centred = graph.add("Sub", {pixels, graph.constant(by_channel(card.mean))});
  return graph.add("Div", {centred, graph.constant(by_channel(card.deviation))});
}

}  // namespace

std::string file_with_card(onnx::Graph& graph, const ModelCard& card) {
  const auto described = to_json_for_others(card);
  return graph.file({{"classes", described["classes"].dump()},
                     {"resizing", kResizing},
                     {"card", described.dump()}});
}

std::string Network::add_logits(onnx::Graph& graph, const std::string& pixels) const {
  const ModelCard& card = impl_->card;
  const auto convert = card.model == kTorchScript ? onnx::convert_module : onnx::convert_layers;
  return convert(*impl_->model, add_normalising(graph, pixels, card),
                 {card.channels, card.input, card.input}, graph);
}

std::string Network::onnx() const {
  const ModelCard& card = impl_->card;
  const std::vector<std::int64_t> sizes = {card.channels, card.input, card.input};
  onnx::Graph graph;
  std::string logits = add_logits(graph, graph.input("pixels", sizes));
  if (card.temperature != 1) logits = graph.add("Div", {logits, graph.constant(card.temperature)});
  graph.output("logits", logits, static_cast<std::int64_t>(card.classes.size()));
  return file_with_card(graph, card);
}

}  // namespace frag::trainer
