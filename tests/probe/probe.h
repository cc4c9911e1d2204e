// SPDX-License-Identifier: Apache-2.0
//
// Runs parts of libfrag for the Python tests in this folder, which compare the results with those
// of numpy and PyTorch.
#pragma once

#include <string>
#include <vector>

namespace probe {

using Words = std::vector<std::string>;  // the arguments after the subcommand

void rules(const Words& words);
void measures(const Words& words);
void network(const Words& words);
void optimizer(const Words& words);
void calls(const Words& words);
void exported(const Words& words);

}  // namespace probe
