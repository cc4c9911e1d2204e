// SPDX-License-Identifier: Apache-2.0
//
// The step with which `fragtrain auto` tunes DINOv2-S, on one batch in memory. A part of
// tuning_benchmark.py.
//
//   tuning_benchmark THREADS STEPS
//
// Prints fragments per second, and LibTorch's version.
#include <cstdio>
#include <string>

#include "libfrag/base/random.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;

int main(int argc, char** argv) {
  if (argc != 3) return std::fprintf(stderr, "usage: tuning_benchmark THREADS STEPS\n"), 2;
  constexpr std::int64_t kInput = 98, kBatch = 16;
  keep_freed_memory();
  set_compute_threads(std::stoi(argv[1]));
  ModelCard card{.model = kTransformer,
                 .classes = {"a", "b"},
                 .channels = 3,
                 .input = kInput,
                 .mean = {128, 128, 128},
                 .deviation = {64, 64, 64}};
  card.transformer.patch = 14;
  card.transformer.layer_scale = true;
  card.transformer.pooling = TokenPooling::class_and_mean;
  Network network(card, 1);
  const TrainSettings settings{{.batch = kBatch,
                                .optimizer = OptimiserKind::adamw,
                                .learning_rate = 5e-4,
                                .clip = 1,
                                .augment = "none",
                                .freeze = 4,
                                .adapters = 8}};
  network.add_adapters(settings, 1);
  Training training(network, settings);

  const auto noise = [&](std::int64_t steps) {
    FragmentSet set(network.input());
    SplitMix64 random(1);
    Image pixels(kInput, kInput, 3, 8);
    for (std::uint32_t i = 0; i < steps * kBatch; ++i) {
      for (std::int64_t k = 0; k < 3 * kInput * kInput; ++k)
        pixels.row(k / (3 * kInput))[k % (3 * kInput)] = static_cast<std::uint8_t>(random.next());
      set.add(pixels, i % 2, i);
    }
    return set;
  };
  training.epoch(noise(1), 0);
  const double rate = training.epoch(noise(std::stoll(argv[2])), 1).images_per_second;
  std::printf("%.2f %s\n", rate, describe_compute().c_str());
  return 0;
}
