// SPDX-License-Identifier: Apache-2.0
//
// A portable graph in the forms that other programs open (docs/scientists/elsewhere.md).
#pragma once

#include <string>
#include <vector>

#include "trainer/api/method.h"
#include "trainer/model/portable/portable.h"

namespace frag::trainer {

// A zip file in the format 0.5.3 of bioimage.io. `documentation` is Markdown. Errc::io.
std::string bioimageio_package(const Portable& graph, const std::string& name,
                               const std::vector<std::string>& classes,
                               const std::string& documentation, const ExportOptions& options);

struct QupathClassifier {
  std::string json;
  std::string name_of_graph;  // of the ONNX file that must lie next to it
};

// `graph` gives a map.
QupathClassifier qupath_classifier(const Portable& graph, const std::string& name,
                                   const ModelCard& card, const std::vector<Colour>& colours);

}  // namespace frag::trainer
