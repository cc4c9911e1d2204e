// SPDX-License-Identifier: Apache-2.0
//
// The report of a model: a self-contained HTML page with the sections that its facts allow.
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
  // `pixels` with the heatmap for the predicted class; absent if the model gives none.
  std::optional<Image> evidence;
};

// A part of a tested image. `labels` and `predicted` have its size, and hold class numbers, or else
// the outlines of objects with their ObjectFate.
struct MapExample {
  std::string name;
  Image pixels, labels, predicted;
};

// The content of a report. Texts are plain text, and a null or empty member is unknown.
struct Report {
  std::string title;
  const ModelCard& card;
  RunRecord record{};
  const Verdict* verdict = nullptr;
  std::vector<std::string> warnings{};  // shown after those of the verdict
  const Trial* trial = nullptr;         // the items of the verdict
  // Returns the image of an item of the trial, with any channels and bits. It is called at most
  // once per item and kMostReportImages times in all, and its errors pass through.
  std::function<Image(std::size_t item)> image_of{};
  const Evaluation* evaluation = nullptr;
  const Catalog* catalog = nullptr;        // of the evaluation's dataset
  std::vector<HardFragment> hardest{};     // the worst fragments of the evaluation, worst first
  std::span<const MapExample> examples{};  // if the trial has maps
  std::string tested_on{};  // as "the given images"; empty if the verdict is that of the training
  std::string more{};       // further sections, as HTML
};

// The indices of the `most` items with the lowest probability for their own class, lowest first;
// earlier items first among equals.
std::vector<std::size_t> hardest_places(const Trial& trial, std::size_t most);

// Fills `report` from an evaluation of `network`. `measured` and `catalog` must outlive the report.
void add_measurement(Report& report, const Measurement& measured, Network& network,
                     const Catalog& catalog);

// Returns the page as HTML. It loads no resources, and all external text in it is escaped.
std::string write_report(const Report& report);

// Returns the paragraph of Methods for a paper, and then the references, as plain text.
std::vector<std::string> methods_of(const Report& report);
// Returns the paragraph of Methods and the references as a section of HTML.
std::string methods_section(const Report& report);

}  // namespace frag::trainer
