// SPDX-License-Identifier: Apache-2.0
//
// What a fit tells as results, and RUN/run.json.
#pragma once

#include <string>
#include <vector>

#include "trainer/fit/checkpoint.h"
#include "trainer/fit/run_folder.h"

namespace frag::trainer {

// "3 epochs and 12 steps"
std::string describe(const TrainPosition& position);

// `count`: fragments per epoch.
void tell_start(const Network& network, std::uint64_t count);
// "epoch 2/10  loss 0.6931  acc 0.500  val 0.600, loss 0.6000  250 img/s  1.5 s". Leaves the speed
// out if the line would be wider than 80 columns.
std::string epoch_line(const HistoryLine& line, std::int64_t epochs);
// A note, unless no fragment is missing.
void tell_damaged(const LeftOut& left_out);

// `stopped`: why the training stopped early; empty if it did not.
void tell_end(const RunFolder& folder, const History& history, Watch watch,
              const std::string& stopped);

// run.json, for the last epoch in the checkpoint's history.
Json describe_run(const std::vector<std::string>& places, const Checkpoint& checkpoint,
                  const Network& network, Watch watch, const std::string& stopped);

}  // namespace frag::trainer
