// SPDX-License-Identifier: Apache-2.0
//
// Trains on one batch in memory, then on as many fragments rendered on the fly. A part of
// training_benchmark.py.
//
//   training_benchmark DATASET MODEL BATCHES
//
// Prints both rates in images/s, and LibTorch's version.
#include <cstdio>
#include <string>

#include "trainer/data/fragment_loader.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Returns the same batch every time.
class MemoryFeed : public BatchFeed {
 public:
  MemoryFeed(Batch batch, std::int64_t batches) : batch_(std::move(batch)), batches_(batches) {}

  EpochOutline begin(std::int64_t, std::int64_t) override {
    left_ = batches_;
    return {.positions = static_cast<std::uint64_t>(batches_) * batch_.size(), .class_counts = {}};
  }
  const Batch* next() override { return left_-- > 0 ? &batch_ : nullptr; }

 private:
  const Batch batch_;
  const std::int64_t batches_;
  std::int64_t left_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4)
    return std::fprintf(stderr, "usage: training_benchmark DATASET MODEL BATCHES\n"), 2;
  const std::int64_t batches = std::stoll(argv[3]);
  keep_freed_memory();
  set_compute_threads(0);
  const auto access = open_access({argv[1]});
  const ModelInfo& model = model_info(argv[2]);
  LoaderPlan plan{.sample = {.count = {}},
                  .epochs = 1,
                  .batch = 32,
                  .shape = {.edge = model.input},
                  .augment = {.turns = true}};
  plan.shape.channels = natural_channels(access->catalog());
  plan.sample.count = static_cast<std::uint64_t>(batches * plan.batch);
  SampleSpec first = plan.sample;
  first.count = 200;
  Network network(
      make_card(model.name, access->catalog(), read_fragments(*access, first, plan.shape, "")), 1);
  const TrainSettings settings{{.batch = plan.batch, .learning_rate = 1e-3}};
  Training training(network, settings);
  const FragmentSet set = read_fragments(*access, first, plan.shape, "");
  SetFeed once(set, network.normaliser(), settings, access->catalog().classes().size());
  once.begin(0, 0);
  const Batch batch = *once.next();
  MemoryFeed warm_up(batch, 1), memory(batch, batches);
  training.epoch(warm_up, 0);
  const double in_memory = training.epoch(memory, 0).images_per_second;
  FragmentLoader loader(*access, network.normaliser(), plan);
  const double rendered = training.epoch(loader, 0).images_per_second;
  std::printf("%.1f %.1f %s\n", in_memory, rendered, describe_compute().c_str());
  return 0;
}
