// SPDX-License-Identifier: Apache-2.0
//
// Parses the keys of a job (job_keys.h) as a user gives them, in a file (job_file.h) or in Python.
// It knows no models, and so needs no LibTorch.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "libfrag/base/formats/toml.h"
#include "libfrag/rounds/messages.h"

namespace frag::trainer {

struct JobSettings {
  rounds::JobSpec job;                // job.dataset is empty if the first mirror decides it
  std::optional<std::int64_t> input;  // edge of the network's input, pixels; default: the model's
  std::optional<double> dirichlet;    // concentration for each node's random class shares
  bool usual_schedule = true;         // the job's length is to decide the learning rate schedule
};

// A job's keys as the user wrote them. Errors are Errc::bad_input, with the name and any line.
class JobTable {
 public:
  using Lines = std::map<std::string, std::uint32_t>;

  // Reads `table`; refuses unknown keys. `name` begins error messages and is the default job name.
  JobTable(const TomlValue& table, std::string name);

  [[noreturn]] void refuse(const std::string& key, const std::string& problem) const;

  // Checks and returns the settings. Missing keys get the defaults of usual_settings.h, else of
  // JobSpec; [evaluation] defaults to the groups or the fold that [sample] holds out.
  JobSettings settings() const;

  // The keys as JSON. Before settings(), set "model", and remove "from", "pooling" and "minutes".
  Json json;

 private:
  std::string name_;
  Lines lines_;
};

}  // namespace frag::trainer
