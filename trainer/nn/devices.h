// SPDX-License-Identifier: Apache-2.0
//
// Which GPUs can compute, and which device a process takes. One thread at a time.
#pragma once

#include <exception>
#include <string>

namespace frag::trainer {

// The number of GPUs that LibTorch finds, including those that cannot compute.
int count_gpus();
// LibTorch's name for the GPU with this index, such as "cuda:1".
std::string name_of_gpu(int gpu);
// The error of a small test computation on the GPU; empty if it works. Each GPU is tested once.
std::string problem_of_gpu(int gpu);

struct DeviceChoice {
  std::string name = "cpu";  // or "cuda:0"
  std::string reason = "the default";
};

// Resolves `wanted`: "cpu", "cuda:NUMBER", "cuda" (any usable GPU), or "auto" (a usable GPU, else
// the CPU). The processes of one machine pass 0, 1, ... as `turn`, and so get its GPUs round-robin.
// Logs and skips unusable GPUs. Errc::usage for another word, or if the wanted GPU cannot be used.
DeviceChoice choose_device(const std::string& wanted, int turn = 0);

// True if LibTorch threw `error` because a GPU is out of memory.
bool is_gpu_full(const std::exception& error);

}  // namespace frag::trainer
