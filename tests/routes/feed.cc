// SPDX-License-Identifier: Apache-2.0
//
// Prints the batches that `fit` or a worker would train on, for routes_test.py. Each line of the
// input is a request, and gets one line: epochs of batches of [id, class, row, sum of pixels].
#include <cmath>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <optional>
#include <string>

#include "libfrag/settings/train_keys.h"
#include "trainer/data/sample_reader.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Each level counts by its place, so that moved pixels give another sum.
Json describe(const Batch& batch, int bits) {
  Json fragments = Json::array();
  const float* pixel = batch.pixels.data();
  for (std::size_t i = 0; i < batch.size(); ++i) {
    std::int64_t sum = 0;
    for (std::size_t place = 1; place <= batch.pixels.size() / batch.size(); ++place)
      sum += static_cast<std::int64_t>(place) * std::llround(*pixel++ * levels_per_unit(bits));
    const std::int64_t row = batch.rows.empty() ? static_cast<std::int64_t>(i) : batch.rows[i];
    fragments.push_back(Json::array({batch.ids[i], batch.labels[i], row, sum}));
  }
  return fragments;
}

ModelCard card_without_normalisation(const Catalog& catalog, std::int64_t edge) {
  const InputShape shape = natural_shape(catalog, edge);
  return {.model = "",
          .classes = catalog.classes(),
          .channels = shape.channels,
          .input = edge,
          .bits = shape.bits,
          .mean = std::vector(3, 0.0),
          .deviation = std::vector(3, 1.0)};
}

Json answer(const Json& request) {
  ::setenv("XDG_CACHE_HOME", request["cache"].get<std::string>().c_str(), 1);
  const TaskSample sample = draw_task_sample(open_access({request["place"].get<std::string>()}),
                                             parse_sample(request["sample"].dump()));
  const ModelCard card = card_without_normalisation(sample.access->catalog(), request["edge"]);
  TrainSettings settings;
  read_train_keys(request["local"], "local", settings);
  LoaderPlan plan{.sample = sample.spec,
                  .epochs = settings.epochs,
                  .batch = settings.batch,
                  .shape = shape_of(card),
                  .augment = parse_augmentation(settings.augment)};
  if (request.contains("earlier_tasks"))
    plan = plan_of_task(sample, settings, plan.shape, request["earlier_tasks"]);
  plan.threads = request["threads"];
  plan.rank = request["rank"];
  plan.ranks = request["ranks"];
  const Normaliser normaliser(card);
  FragmentLoader loader(*sample.access, normaliser, plan);
  Json epochs = Json::array();
  std::int64_t step = request["step"];
  for (std::int64_t epoch = request["epoch"]; epoch < plan.epochs; ++epoch, step = 0) {
    loader.begin(epoch, step);
    Json& batches = epochs.emplace_back(Json::array());
    while (const Batch* batch = loader.next()) batches.push_back(describe(*batch, card.bits));
  }
  return epochs;
}

}  // namespace

int main() {
  try {
    for (std::string line; std::getline(std::cin, line);)
      std::cout << answer(parse_json(line, "request")).dump() << '\n' << std::flush;
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
  }
}
