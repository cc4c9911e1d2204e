// SPDX-License-Identifier: Apache-2.0
//
// Which GPUs can compute, and which device a process takes. One thread at a time.
#pragma once

#include <exception>
#include <string>

namespace frag::trainer {

// The GPUs that LibTorch finds, also those that cannot compute.
int count_gpus();
// "cuda:1"
std::string name_of_gpu(int gpu);
// Why the GPU fails in a small computation; empty if it does not. Each is tried once.
std::string problem_of_gpu(int gpu);

struct DeviceChoice {
  std::string name = "cpu";  // or "cuda:0"
  std::string reason = "the default";
};

// `wanted` is "cpu", "cuda:NUMBER", "cuda" (a usable GPU), or "auto" (the same, otherwise the
// processor). The processes of one machine pass 0, 1, ... as their `turn`, and so take its GPUs in
// turn. An unusable GPU is passed over with a note. Throws Errc::usage for another word, and if the
// wanted GPU is absent or unusable.
DeviceChoice choose_device(const std::string& wanted, int turn = 0);

// True if LibTorch threw it because a GPU's memory is full.
bool is_gpu_full(const std::exception& error);

}  // namespace frag::trainer
