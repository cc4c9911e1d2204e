// SPDX-License-Identifier: Apache-2.0
//
// Adds the options that several commands share. Their variables must outlive the command.
#pragma once

#include <string>
#include <vector>

#include "libfrag/cli/command.h"

namespace frag::operations {

void add_views(cli::Command& command, int& views);
void add_target_accuracy(cli::Command& command, double& target);
cli::Option add_precision(cli::Command& command, const cli::Value& name);

// Adds --invitation, whose help says that the grid's workers do `work`, such as "compute". Unless
// `workers_only` is null, also adds --workers-only, which keeps this machine from computing.
void add_grid(cli::Command& command, const cli::Value& invitation, const std::string& work,
              bool* workers_only = nullptr);

// The variables that choose a pretrained network, and how it computes.
struct EncoderValues {
  cli::Value from, model, input, pooling, depths, precision, features;
};
// Adds --from and the other options of a pretrained encoder. With `has_default`, the help names
// DINOv2-S and chosen depths as the defaults; otherwise --from is required.
void add_encoder(cli::Command& command, const EncoderValues& values, bool has_default);

}  // namespace frag::operations
