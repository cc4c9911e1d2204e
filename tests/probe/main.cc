// SPDX-License-Identifier: Apache-2.0
//
// probe SUBCOMMAND ARGUMENTS... The source file of each subcommand describes it.
#include "tests/probe/probe.h"

#include <cstdio>
#include <exception>
#include <map>

int main(int argc, char** argv) {
  const std::map<std::string, void (*)(const probe::Words&)> commands = {
      {"rules", probe::rules},         {"measures", probe::measures}, {"network", probe::network},
      {"optimizer", probe::optimizer}, {"calls", probe::calls},       {"export", probe::exported}};
  const auto found = argc < 2 ? commands.end() : commands.find(argv[1]);
  if (found == commands.end()) return 2;
  try {
    found->second(probe::Words(argv + 2, argv + argc));
    return 0;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "probe %s: %s\n", argv[1], error.what());
    return 1;
  }
}
