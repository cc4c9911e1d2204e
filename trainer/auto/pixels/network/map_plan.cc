// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/map_plan.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include "libfrag/base/json.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/nn/network.h"

namespace frag::trainer {

constexpr const char* kWideAugment = "rotate,turns,contrast,degrade,colour";

LabelledArea area_of(const std::vector<Window>& windows, const SourceTable& sources) {
  const std::vector<double> pixels = labelled_in(windows);
  std::vector<double> runs(pixels.size());
  double borders = 0;
  for (const Window& window : windows) {
    borders += static_cast<double>(window.borders);
    for (std::size_t c = 0; c < runs.size(); ++c) runs[c] += static_cast<double>(window.runs[c]);
  }
  std::vector<std::int64_t> edges;
  for (const std::uint32_t source : sources_of(windows))
    edges.push_back(std::min(sources.width(source), sources.height(source)));
  std::ranges::sort(edges);
  LabelledArea area{pixels_in(windows), std::numeric_limits<double>::infinity(),
                    edges[edges.size() / 2]};
  for (std::size_t c = 0; c < runs.size(); ++c) {
    if (runs[c] > 0) area.thinnest = std::min(area.thinnest, 2 * pixels[c] / runs[c]);
  }
  area.is_sparse = std::reduce(pixels.begin(), pixels.end()) < kShareOfStrokes * area.pixels;
  area.lacks_borders =
      !area.is_sparse && borders < kShareOfBorders * std::reduce(runs.begin(), runs.end());
  return area;
}

std::int64_t MapScale::batch() const {
  constexpr std::int64_t kLargestBatchOfMaps = 12;
  return std::clamp(kBatchOfMaps * kInputOfMaps * kInputOfMaps / (input * input), kBatchOfMaps,
                    kLargestBatchOfMaps);
}

double MapScale::seconds_of_steps(double steps) const {
  return steps * static_cast<double>(batch() * input * input) * kSecondsOfTrainedPixel;
}

double MapScale::seconds_to_map(double pixels) const {
  return pixels / static_cast<double>(shrink * shrink) * kSecondsOfMappedPixel;
}

MapScale scale_within(std::int64_t shrink, std::int64_t edge) {
  constexpr std::int64_t kStride = models::kUnetStride;
  shrink = std::max<std::int64_t>(1, std::min(shrink, edge / kInputOfMaps));
  return {shrink, std::clamp(edge / shrink / kStride * kStride, 2 * kStride, kInputOfMaps)};
}

MapScale scale_for(const LabelledArea& area) {
  const auto by_regions = static_cast<std::int64_t>(area.thinnest / kPixelsAcrossRegion);
  return scale_within(std::min(by_regions, area.is_reduced ? 1 : kMostShrinkOfMaps), area.edge);
}

double steps_for(const LabelledArea& area, const MapScale& scale, double seconds) {
  const std::int64_t window = scale.input * scale.shrink;
  const double of_pass = area.pixels / static_cast<double>(scale.batch() * window * window);
  const double enough = of_pass * (area.is_sparse ? kPassesOfStrokes : kPassesOfMasks);
  return std::max(kLeastStepsOfMaps, std::min(enough, seconds / scale.seconds_of_steps(1)));
}

double workers_in_quorum(std::int64_t workers) {
  return std::ceil(kQuorum * static_cast<double>(std::min(workers, kMostNodes)));
}

std::string plan_map_job(const MapJob& job, const std::string& name) {
  // Each node should take enough steps of its own. They drift apart in a round; one alone cannot.
  constexpr double kLeastStepsOfNode = 100, kStepsTogether = 20, kStepsAlone = 100;
  const std::int64_t nodes = std::clamp<std::int64_t>(
      std::llround(job.steps / kLeastStepsOfNode), 1, std::min(job.workforce.workers, kMostNodes));
  // Muon needs about half as many steps as AdamW, but it needs whole batches. If each node has time
  // for only a few, AdamW does better with twice as many batches of half the size. A job with keys
  // of the user's also gets AdamW, which tolerates other batches and rules.
  constexpr double kLeastStepsOfMuon = 300;
  const bool uses_muon =
      nodes == 1 || (!job.is_altered && job.steps / workers_in_quorum(nodes) >= kLeastStepsOfMuon);
  const std::int64_t batch = job.scale.batch() / (uses_muon ? 1 : 2);
  const double own_steps = job.steps * static_cast<double>(job.scale.batch()) /
                           static_cast<double>(batch) / workers_in_quorum(nodes);
  const double share_of_batch = static_cast<double>(batch) / static_cast<double>(job.scale.batch());
  const RoundPlan round = plan_round({.steps = nodes == 1 ? kStepsAlone : kStepsTogether,
                                      .all_steps = own_steps,
                                      .seconds_of_step = job.scale.seconds_of_steps(share_of_batch),
                                      .weights = parameter_count(job.model, 3, 2),
                                      .refines = job.share_of_rate < 1},
                                     job.workforce);
  const double rounds = std::ceil(own_steps / round.steps);
  // The aggregator's momentum lengthens what the nodes agree on. A high one lags by several rounds.
  const double momentum = uses_muon && rounds >= 2 * kLeastRounds ? 0.7 : 0.5;
  const Json rule = nodes == 1 ? Json{{"name", "mean"}}
                               : Json{{"name", "fedavgm"}, {"momentum", momentum}, {"average", 0}};
  const double rate = (uses_muon ? 0.02 : 1e-3) * job.share_of_rate;
  Json keys{{"name", name}, {"model", job.model}};
  if (!job.from.empty()) keys["from"] = job.from;
  keys.update({{"input", job.scale.input},
               {"nodes", nodes},
               {"rounds", std::llround(rounds)},
               {"quorum", kQuorum}});
  Json local{{"batch", batch},
             {"shrink", job.scale.shrink},
             {"learning_rate", std::round(1e5 * rate) / 1e5}};
  if (uses_muon) local["optimizer"] = "muon";
  // A few boxes show neither the borders of a class nor how its staining varies.
  local["augment"] = std::string(job.keeps_levels ? models::kUnetAugment : kWideAugment) +
                     (job.pastes ? ",stain" : "");
  if (!job.augment.empty()) local["augment"] = job.augment;
  if (job.pastes) local["cutmix"] = 1;
  return job_text(
             keys, local,
             {{"count", batch * std::llround(own_steps / rounds)}, {"seed", job.seed & INT64_MAX}},
             rule) +
         round.text;
}

}  // namespace frag::trainer
