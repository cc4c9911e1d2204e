// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/task_checkpoint.h"

#include <optional>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "trainer/fit/checkpoint.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

std::optional<Checkpoint> read_if_sound(const std::filesystem::path& path) {
  try {
    return read_checkpoint(path);
  } catch (const Error& error) {
    if (error.code() == Errc::bad_input)
      tell_status(std::string("the task starts again: ") + error.what());
    else if (error.code() != Errc::not_found)
      throw;
    return std::nullopt;
  }
}

}  // namespace

History TaskCheckpoint::resume(const rounds::Lease& lease, Network& network, Training& training) {
  if (path_.empty()) return {};
  task_ = {{"lease", rounds::to_json(lease)},
           {"start", xxh3_128_hex(network.weights())},
           {"data", data_}};
  const std::optional<Checkpoint> checkpoint = read_if_sound(path_);
  if (!checkpoint) return {};
  const std::string what = path_.string();
  if (checkpoint->settings != task_) {
    tell_status("the task starts again: " + what +
                " does not name this task, these weights and this dataset");
    return {};
  }
  network.load(rounds::read_weights(checkpoint->network), what);
  training.restore(checkpoint->position, checkpoint->optimiser, what);
  return checkpoint->history;
}

bool TaskCheckpoint::save(const Network& network, const Training& training,
                          const History& history) const {
  if (path_.empty()) return false;
  write_checkpoint(path_, {.network = rounds::parse_weights(network.weights()),
                           .optimiser = rounds::parse_weights(training.optimiser_state()),
                           .settings = task_,
                           .threads = compute_threads(),
                           .position = training.position(),
                           .history = history});
  return true;
}

}  // namespace frag::trainer
