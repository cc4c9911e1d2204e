// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/rank_place.h"

#include <catch2/catch.hpp>
#include <map>

#include "libfrag/base/error.h"

using namespace frag;
using namespace frag::trainer;

namespace {

RankPlace place_in(const std::map<std::string, std::string>& environment) {
  return rank_place([&](const char* name) {
    const auto found = environment.find(name);
    return found == environment.end() ? "" : found->second;
  });
}

}  // namespace

TEST_CASE("a rank finds its place in the environment of each launcher") {
  const RankPlace torchrun = place_in(
      {{"RANK", "1"}, {"WORLD_SIZE", "4"}, {"MASTER_ADDR", "lab3"}, {"MASTER_PORT", "1234"}});
  CHECK(torchrun.rank == 1);
  CHECK(torchrun.ranks == 4);
  CHECK(torchrun.address == "lab3");
  CHECK(torchrun.port == 1234);
  const RankPlace mpirun = place_in({{"OMPI_COMM_WORLD_RANK", "2"}, {"OMPI_COMM_WORLD_SIZE", "3"}});
  CHECK(mpirun.rank == 2);
  CHECK(mpirun.address == "127.0.0.1");
  const std::map<std::string, std::string> slurm{
      {"SLURM_PROCID", "0"}, {"SLURM_NTASKS", "8"}, {"SLURM_JOB_ID", "123456"}};
  for (const auto& [nodes, first] : std::map<std::string, std::string>{{"gpu3", "gpu3"},
                                                                       {"gpu3,gpu7", "gpu3"},
                                                                       {"gpu[03-05,8]", "gpu03"},
                                                                       {"a-b[7]", "a-b7"}}) {
    auto environment = slurm;
    environment["SLURM_STEP_NODELIST"] = nodes;
    CHECK(place_in(environment).address == first);
    CHECK(place_in(environment).port == 23456);
  }
}

TEST_CASE("a rank without a launcher is told how to start") {
  CHECK_THROWS_WITH(place_in({}), Catch::Contains("mpirun, srun or torchrun"));
  CHECK_THROWS_WITH(place_in({{"RANK", "4"}, {"WORLD_SIZE", "4"}}),
                    Catch::Contains("only 4 ranks"));
  CHECK_THROWS_WITH(place_in({{"RANK", "x"}, {"WORLD_SIZE", "4"}}),
                    Catch::Contains("not a number"));
}

TEST_CASE("ranks leave torchrun's port to it, and that of its neighbour") {
  const auto port = [](const char* given, const char* occupied, const char* own = "") {
    return place_in({{"RANK", "0"},
                     {"WORLD_SIZE", "2"},
                     {"MASTER_PORT", given},
                     {"TORCHELASTIC_USE_AGENT_STORE", occupied},
                     {"FRAG_RANK_PORT", own}})
        .port;
  };
  CHECK(port("29500", "False") == 29500);
  CHECK(port("29500", "True") == 19500);
  CHECK(port("65535", "True") == 15535);
  CHECK(port("12345", "True") == 22345);
  CHECK(port("29500", "True", "4000") == 4000);
  CHECK_THROWS_WITH(port("70000", "False"), Catch::Contains("from 1 to 65535"));
}

TEST_CASE("ranks of mpirun on several machines need the address of rank 0") {
  std::map<std::string, std::string> open_mpi{{"OMPI_COMM_WORLD_RANK", "0"},
                                              {"OMPI_COMM_WORLD_SIZE", "4"},
                                              {"OMPI_COMM_WORLD_LOCAL_SIZE", "4"}};
  CHECK(place_in(open_mpi).address == "127.0.0.1");
  open_mpi["OMPI_COMM_WORLD_LOCAL_SIZE"] = "2";
  CHECK_THROWS_WITH(place_in(open_mpi), Catch::Contains("mpirun -x MASTER_ADDR="));
  CHECK_THROWS_WITH(place_in({{"PMI_RANK", "1"}, {"PMI_SIZE", "2"}, {"MPI_LOCALNRANKS", "1"}}),
                    Catch::Contains("only 1 of 2 ranks"));
  open_mpi["SLURM_JOB_NODELIST"] = "gpu[3-4]";
  open_mpi["SLURM_STEP_NODELIST"] = "gpu4";
  CHECK(place_in(open_mpi).address == "gpu3");
  open_mpi["MASTER_ADDR"] = "lab3";
  CHECK(place_in(open_mpi).address == "lab3");
}

TEST_CASE("each step of a Slurm job has its own port, and a damaged list of nodes is named") {
  std::map<std::string, std::string> slurm{
      {"SLURM_PROCID", "0"}, {"SLURM_NTASKS", "2"}, {"SLURM_JOB_ID", "7"}, {"SLURM_STEP_ID", "0"}};
  CHECK(place_in(slurm).port == 20007);
  slurm["SLURM_STEP_ID"] = "1";
  CHECK(place_in(slurm).port == 21016);
  slurm["SLURM_STEP_NODELIST"] = "gpu[3";
  CHECK_THROWS_WITH(place_in(slurm), Catch::Contains("SLURM_STEP_NODELIST is \"gpu[3\""));
  slurm["MASTER_ADDR"] = "gpu3";
  CHECK(place_in(slurm).address == "gpu3");
}
