// SPDX-License-Identifier: Apache-2.0
//
// Which of several processes this one is, as their launcher says in the environment.
//
// Pure functions; any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace frag::trainer {

struct RankPlace {
  int rank = 0;  // in [0, ranks)
  int ranks = 1;
  std::string address = "127.0.0.1";  // of the machine that runs rank 0
  int port = 29500;                   // there
};

// Reads RANK and WORLD_SIZE (torchrun), or what mpirun or srun sets; then MASTER_ADDR and
// MASTER_PORT. Steps of Slurm and runs of torchrun get a port of their own. `variable` returns the
// value of an environment variable, "" if it is not set. Throws Errc::usage if the environment
// names no ranks, contradicts itself, or has ranks on several machines but no address.
RankPlace rank_place(const std::function<std::string(const char*)>& variable);

}  // namespace frag::trainer
