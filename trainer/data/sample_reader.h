// SPDX-License-Identifier: Apache-2.0
//
// Where a worker's fragments come from: the mirrors named by its operator and by the job, or the
// operator's own dataset, whose fragments never leave it.
//
// One thread at a time.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/dataset/withdrawal_marks.h"
#include "libfrag/fetch/private_folder.h"
#include "trainer/data/fragment_set.h"
#include "trainer/data/task_sample.h"

namespace frag::trainer {

// What to read, as stated in a lease.
struct WantedSet {
  std::string dataset;               // the job's
  std::vector<std::string> mirrors;  // the job's; folders among them are ignored
  SampleSpec sample;
  std::string title;      // for the progress bar
  bool measures = false;  // the fragments are for an evaluation

  bool hosted = false;  // the mirror is an owner's copy, whose images this machine must not keep
  bool operator==(const WantedSet&) const = default;
};

struct SampleReaderOptions {
  std::vector<std::string> mirrors;  // tried before the job's mirrors
  std::string data;  // the worker's own dataset instead of all mirrors: a folder, or tars
  std::string who;   // prefix of its events; may be empty
};

// What a worker draws from its own dataset for `sample`: its part is the whole dataset, and the
// count is at most what the dataset has. Errors as Sampler::draw.
SampleSpec sample_of_own(SampleSpec sample, const Catalog& catalog);

class SampleReader {
 public:
  // Opens the worker's own dataset, if given. Errors as open_access.
  explicit SampleReader(SampleReaderOptions options);

  // Draws the sample. If the worker's own dataset is a copy of the job's, it draws it unchanged.
  // Otherwise it draws as sample_of_own() says, without the groups that the job reserves (for an
  // evaluation: trains on), and names how the dataset differs from the card. Throws Errc::bad_input
  // if the dataset's classes are not the card's; Withdrawn if the job's mirrors say so
  // (withdrawal_check.h); otherwise errors as open_access and Sampler::draw.
  //
  // The sample reads through this object. After an error its next read starts with the first mirror
  // again, except after Errc::interrupted.
  TaskSample open(const WantedSet& wanted, const ModelCard& card);

  // All fragments of that sample, at the network's input size. `cancelled` as in ReadRequest.
  FragmentSet read(const WantedSet& wanted, const ModelCard& card,
                   const std::function<bool()>& cancelled = {});

  // Calls `work` with the dataset, for other reads than those of a sample. Errors as open().
  void use(const WantedSet& wanted,
           const std::function<void(const std::shared_ptr<Access>&)>& work);

  // As WithdrawalCheck::conclude(), for the dataset of the last call.
  void conclude() const;

  const SampleReaderOptions& options() const { return options_; }

 private:
  Access& connect(const WantedSet& wanted);
  void look_for_withdrawals(const WantedSet& wanted);
  TaskSample draw_own(const WantedSet& wanted, const ModelCard& card);
  void compare(const TaskSample& sample, const ModelCard& card);
  void tell_new_notes();
  void say_once(const std::string& note);

  const SampleReaderOptions options_;
  std::optional<PrivateFolder> private_;  // the cache of access_, if that is hosted
  std::shared_ptr<Access> access_;
  std::shared_ptr<const Sampler> sampler_;  // of access_
  std::string compared_;                    // the card that the own dataset was last compared with
  std::string dataset_;                     // of access_
  std::vector<std::string> places_;         // of access_
  std::chrono::steady_clock::time_point next_look_;  // for withdrawals
  std::set<std::string> notes_;                      // already told
};

}  // namespace frag::trainer
