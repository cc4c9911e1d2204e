// SPDX-License-Identifier: Apache-2.0
//
// Packages a portable graph for bioimage.io hosts and for QuPath (docs/scientists/elsewhere.md).
#pragma once

#include <string>
#include <vector>

#include "trainer/api/method.h"
#include "trainer/model/portable/portable.h"

namespace frag::trainer {

// Returns a zip file's bytes in bioimage.io's format 0.5.3. `documentation` is Markdown. Errc::io.
std::string bioimageio_package(const Portable& graph, const std::string& name,
                               const std::vector<std::string>& classes,
                               const std::string& documentation, const ExportOptions& options);

struct QupathClassifier {
  std::string json;
  std::string name_of_graph;  // the name of the ONNX file that must lie next to the JSON file
};

// Describes `graph`, which must give a map, as a pixel classifier of QuPath. Writes no file.
QupathClassifier qupath_classifier(const Portable& graph, const std::string& name,
                                   const ModelCard& card, const std::vector<Colour>& colours);

}  // namespace frag::trainer
