// SPDX-License-Identifier: Apache-2.0
//
// The beginning and the end of every ONNX file with a model card.
#pragma once

#include <string>

#include "trainer/export/onnx/graph.h"
#include "trainer/settings/model_card.h"

namespace frag::trainer {

// Turns `pixels`, levels of shape [n, channels, h, w], into the input of the card's network.
std::string add_normalising(onnx::Graph& graph, const std::string& pixels, const ModelCard& card);

// Ends the graph. Metadata: `classes`, `card`, `resizing`.
std::string file_with_card(onnx::Graph& graph, const ModelCard& card);

}  // namespace frag::trainer
