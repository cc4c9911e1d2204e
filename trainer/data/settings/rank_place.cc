// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/rank_place.h"

#include <algorithm>
#include <limits>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "trainer/data/settings/host_list.h"

namespace frag::trainer {
namespace {

using Variable = std::function<std::string(const char*)>;

enum class Launcher { torchrun, open_mpi, pmi, srun };

struct Names {
  Launcher launcher;
  const char* rank;
  const char* ranks;
  const char* local_ranks;  // on this machine
  const char* example;      // that sets MASTER_ADDR for all ranks
};
constexpr Names kLaunchers[] = {
    {Launcher::torchrun, "RANK", "WORLD_SIZE", "LOCAL_WORLD_SIZE", "export MASTER_ADDR=NAME"},
    {Launcher::open_mpi, "OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE",
     "OMPI_COMM_WORLD_LOCAL_SIZE", "mpirun -x MASTER_ADDR=NAME"},
    {Launcher::pmi, "PMI_RANK", "PMI_SIZE", "MPI_LOCALNRANKS", "mpirun -genv MASTER_ADDR NAME"},
    {Launcher::srun, "SLURM_PROCID", "SLURM_NTASKS", nullptr, nullptr}};

// Linux gives outgoing connections the ports from 32768 on, so ours are below.
constexpr std::int64_t kFirstPort = 20000, kPorts = 10000;

std::int64_t number(const Variable& variable, const char* name, std::int64_t least = 0,
                    std::int64_t most = std::numeric_limits<std::int64_t>::max()) {
  const std::string text = variable(name);
  const auto value = parse_integer(text);
  if (!value || *value < 0)
    throw Error(Errc::usage, std::string(name) + " is \"" + text + "\", not a number");
  if (*value < least || *value > most)
    throw Error(Errc::usage, std::string(name) + " is " + text + "; use a number from " +
                                 std::to_string(least) + " to " + std::to_string(most));
  return *value;
}

// Empty outside of Slurm. A step that mpirun starts for its own helpers may lack the first node.
std::string first_node(const Variable& variable, Launcher launcher) {
  const bool of_step = launcher != Launcher::open_mpi && !variable("SLURM_STEP_NODELIST").empty();
  const char* name = of_step ? "SLURM_STEP_NODELIST" : "SLURM_JOB_NODELIST";
  const std::string list = variable(name);
  if (list.empty()) return "";
  if (const auto first = first_host(list)) return *first;
  throw Error(Errc::usage, std::string(name) + " is \"" + list +
                               "\", not a list of nodes; set MASTER_ADDR to the node of rank 0");
}

std::string meeting_address(const Variable& variable, const Names& names, int ranks) {
  if (std::string given = variable("MASTER_ADDR"); !given.empty()) return given;
  const bool counted = names.local_ranks != nullptr && !variable(names.local_ranks).empty();
  const std::int64_t here = counted ? number(variable, names.local_ranks) : 0;
  // In a shell of salloc, a script that sets the ranks itself runs them there.
  const bool by_hand =
      names.launcher == Launcher::torchrun && !counted && variable("SLURM_STEP_NODELIST").empty();
  if (here >= ranks || by_hand) return RankPlace().address;
  if (std::string node = first_node(variable, names.launcher); !node.empty()) return node;
  if (!counted) return RankPlace().address;
  throw Error(
      Errc::usage,
      "this machine runs only " + std::to_string(here) + " of " + std::to_string(ranks) +
          " ranks, and MASTER_ADDR is not set; name the machine of rank 0: " + names.example);
}

std::int64_t meeting_port(const Variable& variable, Launcher launcher) {
  constexpr std::int64_t kLastPort = 65535;
  if (!variable("FRAG_RANK_PORT").empty()) return number(variable, "FRAG_RANK_PORT", 1, kLastPort);
  if (!variable("MASTER_PORT").empty()) {
    const std::int64_t given = number(variable, "MASTER_PORT", 1, kLastPort);
    if (variable("TORCHELASTIC_USE_AGENT_STORE") != "True") return given;
    // torchrun listens there itself, with a protocol that differs between versions of PyTorch. The
    // next port would often be that of another torchrun.
    const std::int64_t other = kPorts + given % kPorts;
    return other == given ? other + kPorts : other;
  }
  if (variable("SLURM_JOB_ID").empty()) return RankPlace().port;
  // Steps of one job may run on one node at once, and so may jobs with neighbouring numbers.
  constexpr std::int64_t kBetweenSteps = 1009;
  const bool in_step = (launcher == Launcher::srun || launcher == Launcher::pmi) &&
                       !variable("SLURM_STEP_ID").empty() && variable("MPI_LOCALNRANKS").empty();
  const std::int64_t step = in_step ? number(variable, "SLURM_STEP_ID") % kPorts : 0;
  return kFirstPort + (number(variable, "SLURM_JOB_ID") % kPorts + step * kBetweenSteps) % kPorts;
}

}  // namespace

RankPlace rank_place(const Variable& variable) {
  const auto* names = std::ranges::find_if(kLaunchers, [&](const Names& one) {
    return !variable(one.rank).empty() && !variable(one.ranks).empty();
  });
  if (names == std::end(kLaunchers))
    throw Error(Errc::usage,
                "--distributed needs a launcher: start the command with mpirun, srun or torchrun, "
                "or set RANK, WORLD_SIZE, MASTER_ADDR and MASTER_PORT for each process");
  constexpr int kMost = std::numeric_limits<int>::max();
  RankPlace place;
  place.rank = static_cast<int>(number(variable, names->rank, 0, kMost));
  place.ranks = static_cast<int>(number(variable, names->ranks, 0, kMost));
  if (place.rank >= place.ranks)
    throw Error(Errc::usage, std::string(names->rank) + " is " + std::to_string(place.rank) +
                                 ", but there are only " + std::to_string(place.ranks) + " ranks");
  place.address = meeting_address(variable, *names, place.ranks);
  place.port = static_cast<int>(meeting_port(variable, names->launcher));
  return place;
}

}  // namespace frag::trainer
