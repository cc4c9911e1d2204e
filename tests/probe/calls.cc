// SPDX-License-Identifier: Apache-2.0
//
// Describes a network for tests/worker/families_test.py.
//
//   probe calls CARD EDGE WEIGHTS
//
// Writes random weights for that card. Prints the calls, the levels of some random images and our
// answer for them: their features at that edge, and the loss of a step of training.
#include <cstdio>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "tests/probe/probe.h"
#include "trainer/data/settings/schedule.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;

namespace {

FragmentSet noise_of_two_classes(std::int64_t edge, SplitMix64& stream) {
  FragmentSet set({.edge = edge});
  for (std::uint32_t i = 0; i < 6; ++i) {
    Image image(edge, edge, 1);
    for (std::int64_t y = 0; y < edge; ++y)
      std::generate_n(image.row(y), edge,
                      [&] { return static_cast<std::uint8_t>(stream.below(40 + 40 * i)); });
    set.add(image, i % 2, i);
  }
  return set;
}

Json levels_of(const FragmentSet& set) {
  return std::vector(set.pixels(0), set.pixels(set.size()));
}

// Factors and heads that begin near zero would hide what is before them.
void make_all_layers_matter(Network& network, SplitMix64& stream) {
  rounds::ModelWeights weights = network.numbers();
  const std::set<std::string> head = head_tensors(network.card());
  for (const rounds::TensorInfo& tensor : weights.layout.tensors) {
    if (head.contains(tensor.name) || tensor.name.ends_with("scale") ||
        tensor.name.ends_with("gamma")) {
      for (float& number : weights.of(tensor).floats)
        number = static_cast<float>(stream.uniform() - 0.5);
    }
  }
  network.load(weights, "the changed weights");
}

}  // namespace

void probe::calls(const Words& words) {
  set_compute_threads(1);
  SplitMix64 stream(5);
  Network network(model_card_from_json(Json::parse(words.at(0)), "the card"), 7);
  make_all_layers_matter(network, stream);
  write_file_atomic(words.at(2), network.weights());

  const FragmentSet views = noise_of_two_classes(std::stoll(words.at(1)), stream);
  Json said;
  said["features"] = {{"calls", network.calls_for_features({views.shape().edge})},
                      {"levels", levels_of(views)},
                      {"answer", network.view_features(views)}};
  const FragmentSet batch = noise_of_two_classes(network.card().input, stream);
  const TrainSettings settings{{.augment = "none", .batches = BatchOrder::even}};
  said["training"] = {{"calls", network.calls_for_training(settings)},
                      {"levels", levels_of(batch)},
                      {"seed", seed_of_step(settings, 0, 0)},
                      {"answer", Training(network, settings).epoch(batch, 0).loss}};
  std::puts(said.dump().c_str());
}
