// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/unsent_change.h"

#include "libfrag/base/digest.h"

namespace frag::trainer {
namespace {

// In files; they never change.
constexpr char kMomentum[] = "momentum";
constexpr char kRest[] = "rest";

KeptNumbers as_kept(rounds::DgcMemory state) {
  return {{kMomentum, std::move(state.momentum)}, {kRest, std::move(state.rest)}};
}

}  // namespace

PartlySent send_largest(const rounds::ModelWeights& change, const rounds::TensorLayout& base,
                        KeptNumbers kept, const TaskPlan& plan) {
  const std::vector<rounds::TensorInfo> tensors = rounds::sparse_parameters_of(base);
  const std::vector<float> numbers = rounds::floats_of(change, tensors);
  std::vector<std::uint64_t> sizes;
  for (const rounds::TensorInfo& tensor : tensors) sizes.push_back(tensor.elements());
  rounds::DgcMemory before{.momentum = std::move(kept[kMomentum]), .rest = std::move(kept[kRest])};
  if (before.rest.size() != numbers.size()) {  // the job's first task
    before = {.momentum = std::vector<float>(numbers.size()),
              .rest = std::vector<float>(numbers.size())};
  }
  // The warm-up follows the samples that the part has drawn: with an asynchronous rule, a round is
  // a step of the server and says nothing about how long this worker has trained.
  rounds::DgcStep step =
      rounds::dgc_step(before, numbers, sizes, plan.lease.compression, plan.lease.draws(),
                       sha256_word("dgc|" + plan.lease.task));
  return {.sent = std::move(step.sent),
          .kept = {.before = as_kept(before),
                   .taken = as_kept(std::move(step.taken)),
                   .refused = as_kept(std::move(step.refused))}};
}

}  // namespace frag::trainer
