// SPDX-License-Identifier: Apache-2.0
//
// The subcommands of fragtrain that compute. They run in another program, fragtrain-learn, because
// LibTorch takes most of a second to load. Help, `status` and `job` do not wait for it.
#pragma once

#include <algorithm>
#include <iterator>
#include <string_view>

namespace frag::trainer {

struct LearningCommand {
  const char* name;
  const char* summary;  // its line in `fragtrain --help`
};

// In the order of `fragtrain --help`.
inline constexpr LearningCommand kLearningCommands[] = {
    {"auto", "Make a classifier from a folder of images, and say how good it is"},
    {"fit", "Train a model on this machine"},
    {"sweep", "Train a grid or random search of settings and rank the runs"},
    {"probe", "Fit the last layer of a pretrained network, for few images"},
    {"embed", "Compute and keep what a pretrained network sees in each fragment"},
    {"eval", "Evaluate a run or weights file on a split and compare it with a baseline"},
    {"export", "Export a network as TorchScript, ONNX or safetensors"},
    {"predict", "Classify images with a run or weights file"},
    {"serve", "Keep a model open, and answer the requests of a program on standard input"},
    {"count", "Correct shares of area by points that you have named, with intervals"},
    {"sort", "Offer the images that are worth a label, and propose classes for the others"},
    {"paint", "Show at once which classes your strokes would give to an image"},
    {"report", "Write a run's report as a single HTML page"},
    {"models", "List the available models"},
    {"worker", "Take part in an aggregator's job until it ends"},
    {"task", "Run one leased task from files, without contacting the aggregator"},
    {"boinc", "Run one leased task as a work unit of BOINC, whose client starts this"},
    {"simulate", "Simulate a job in virtual time to choose its settings"},
    {"submit", "Submit a job to an aggregator"},
    {"up", "Run a job on this machine, with its own mirror, aggregator and workers"},
    {"lead", "Make one classifier from the images of several sites, which keep them"},
    {"site", "Take part in such a job with images that stay on this machine"},
    {"doctor", "Show what networks are computed on; frag doctor shows more"},
};

// nullptr if the name is not one of them.
constexpr const LearningCommand* find_learning_command(std::string_view name) {
  const auto* found =
      std::find_if(std::begin(kLearningCommands), std::end(kLearningCommands),
                   [&](const LearningCommand& command) { return name == command.name; });
  return found == std::end(kLearningCommands) ? nullptr : found;
}

}  // namespace frag::trainer
