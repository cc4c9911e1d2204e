// SPDX-License-Identifier: Apache-2.0
//
// The end of every ONNX file with a model card.
#pragma once

#include <string>

#include "trainer/export/onnx/graph.h"
#include "trainer/settings/model_card.h"

namespace frag::trainer {

// Ends the graph. Metadata: `classes`, `card`, `resizing`.
std::string file_with_card(onnx::Graph& graph, const ModelCard& card);

}  // namespace frag::trainer
