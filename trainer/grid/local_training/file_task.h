// SPDX-License-Identifier: Apache-2.0
//
// A task whose lease, weights and result are files, so that anything can carry them between the
// aggregator and the machine that trains.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "trainer/data/sample_reader.h"
#include "trainer/distributed/worker/local_task.h"

namespace frag::trainer {

struct FileTask {
  std::string lease;                 // JSON: the lease, or the aggregator's answer that contains it
  std::string weights;               // of the version that the lease names
  std::string output;                // the result
  std::filesystem::path checkpoint;  // holds the progress until the result is written
  SampleReaderOptions sources;
  std::vector<std::string> modules;  // TorchScript files that jobs may run
  std::string keep;                  // folder of TaskMemory; may be empty
};

struct DoneTask {
  rounds::Lease lease;
  TaskResult result;
};

// Does the task and writes its result. After an interruption, the same call resumes. If the
// training diverges, the result says so to the aggregator. Throws Errc::usage if the job needs
// `keep` and it is empty; Errc::unavailable if no mirror answers; otherwise errors as plan_task()
// and do_task().
DoneTask do_file_task(const FileTask& task, const AfterStep& after_step);

}  // namespace frag::trainer
