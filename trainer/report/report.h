// SPDX-License-Identifier: Apache-2.0
//
// Any model on one page: a self-contained HTML file with the sections that its facts allow.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/image/image.h"
#include "trainer/model/predict/measuring.h"
#include "trainer/report/run_record.h"

namespace frag::trainer {

inline constexpr std::size_t kMostReportImages = 96;

// A fragment that the network classifies poorly.
struct HardFragment {
  std::size_t place = 0;  // index in the evaluation's trial
  Image pixels;           // RGB, 8 bits, at the size of a thumbnail
  // The same with the evidence for the predicted class; empty if the model has no maps.
  std::optional<Image> evidence;
};

// A part of a tested image. The others have its size, and class numbers, or else the outlines
// of objects with their ObjectFate.
struct MapExample {
  std::string name;
  Image pixels, labels, predicted;
};

// Texts are plain text. What is null or empty is unknown.
struct Report {
  std::string title;
  const ModelCard& card;
  RunRecord record{};
  const Verdict* verdict = nullptr;
  std::vector<std::string> warnings{};  // they follow those of the verdict
  const Trial* trial = nullptr;         // the items of the verdict
  // One of them, with any channels and bits. It is called at most once per item and
  // kMostReportImages times in all, and its errors pass through.
  std::function<Image(std::size_t item)> image_of{};
  const Evaluation* evaluation = nullptr;
  const Catalog* catalog = nullptr;        // of its dataset
  std::vector<HardFragment> hardest{};     // of its fragments, the hardest first
  std::span<const MapExample> examples{};  // if the trial has maps
  std::string tested_on{};  // as "the given images"; empty if the verdict is that of the training
  std::string more{};       // further sections, as HTML
};

// The indices of the `most` items with the lowest probability for their own class, lowest first;
// earlier items first among equals.
std::vector<std::size_t> hardest_places(const Trial& trial, std::size_t most);

// Fills in all that follows from a measurement of that network, which must outlive the report.
void add_measurement(Report& report, const Measurement& measured, Network& network,
                     const Catalog& catalog);

// The HTML. It loads no resources, and all external text in it is escaped.
std::string write_report(const Report& report);

// Its paragraph of methods, and then the references, as plain text.
std::vector<std::string> methods_of(const Report& report);
// The same as HTML.
std::string methods_section(const Report& report);

}  // namespace frag::trainer
