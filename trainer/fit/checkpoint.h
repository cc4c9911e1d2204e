// SPDX-License-Identifier: Apache-2.0
//
// RUN/checkpoint.safetensors: everything `fragtrain fit --resume` needs, in one file that is
// complete or absent.
//
// A safetensors file (libfrag/weights/safetensors.h), without pickles: the network's tensors as
// "network.NAME", the optimizer's memory as "optimiser.NAME", and a card
//   {"checkpoint": 1, "card": MODEL CARD, "settings": {...}, "threads": 2,
//    "position": {"epoch", "step", "fragments", "loss", "correct", "seconds"},
//    "history": [LINE, ...]}
// Random choices are functions of seed, epoch and step, so there is no generator state to save.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/json.h"
#include "libfrag/weights/safetensors.h"
#include "trainer/fit/history.h"
#include "trainer/nn/training/training.h"

namespace frag::trainer {

struct Checkpoint {
  rounds::WeightsFile network;    // with its model card
  rounds::WeightsFile optimiser;  // Training::optimiser_state
  Json settings;                  // everything that determines the training, except the fragments
  int threads = 0;                // the number used; the last bits of the weights depend on it
  TrainPosition position;
  History history;
};

// Replaces the file atomically.
void write_checkpoint(const std::filesystem::path& path, const Checkpoint& checkpoint);

// The same as text, to send a checkpoint to another process.
std::string checkpoint_text(const Checkpoint& checkpoint);
Checkpoint parse_checkpoint(std::string text, const std::string& what);

// Throws Errc::not_found; Errc::bad_input that names the file if it is truncated or not a
// checkpoint.
Checkpoint read_checkpoint(const std::filesystem::path& path);

// The differences between two objects, key by key: "learning_rate was 0.01, is 0.1; seed was 1, is
// 2". Empty if they are equal.
std::string differences(const Json& then, const Json& now);

// False if a float is NaN or infinite, which makes the network useless.
bool all_finite(const rounds::WeightsFile& file);

}  // namespace frag::trainer
