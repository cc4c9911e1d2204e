// SPDX-License-Identifier: Apache-2.0
//
// Names all files of the state directory, and lets only one process use it at a time.
//
//   lock                             locked (flock) by the process in use; contains its id
//   rounds.sqlite                    the records (sqlite_store.h)
//   weights/00000007.safetensors     version 7 of the weights
//   memory/00000007.safetensors      state of the aggregation rule at version 7, if it has any
//   steps/00000007.step              the step from version 6 to 7, in a job with bits (few_bits.h)
//   results/TASK-DIGEST.safetensors  a result; DIGEST is its XXH3-128
//   queue/00000003.safetensors       the first weights of job 3, until it starts
//   public/                          tensors of published encoders (public_tensors.h)
//   data/                            copies of datasets (hosted_data.h)
//   incoming/                        uploads in progress; emptied at startup
//   jobs/                            tables of each job for other programs (job_files.h)
//   sites/                           jobs of sites (libfrag/secure_aggregation/board.h)
//   tokens.json                      access tokens (token_file.h)
//   key                              makes sessions of workers (authorizer.h)
//
// Only its owner may enter it.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "libfrag/base/file_lock.h"

namespace frag::aggregator {

// The token file in a state directory. It can be used without the directory's lock (token_file.h).
std::filesystem::path token_file_in(const std::filesystem::path& root);

class StateDirectory {
 public:
  // Creates the directory if needed and locks it. Errc::refused if another process has the lock.
  explicit StateDirectory(const std::filesystem::path& root);
  StateDirectory(const StateDirectory&) = delete;
  StateDirectory& operator=(const StateDirectory&) = delete;

  std::filesystem::path database() const { return root_ / "rounds.sqlite"; }
  std::filesystem::path tokens() const { return token_file_in(root_); }
  // The content of `key`, which is random and created if missing.
  std::string key() const;
  std::filesystem::path weights(std::int64_t version) const;
  std::filesystem::path memory(std::int64_t version) const;
  std::filesystem::path step(std::int64_t version) const;
  std::filesystem::path queued(std::int64_t job) const;
  std::filesystem::path results() const { return root_ / "results"; }
  std::filesystem::path result(const std::string& task, const std::string& digest) const;
  std::filesystem::path data() const { return root_ / "data"; }
  std::filesystem::path public_tensors() const { return root_ / "public"; }
  std::filesystem::path jobs() const { return root_ / "jobs"; }
  std::filesystem::path sites() const { return root_ / "sites"; }
  // The bytes in weights/, memory/ and steps/ by version, and in results/ and queue/ by job. Names
  // that share a file share its bytes.
  struct Stored {
    std::map<std::int64_t, std::uint64_t> of_versions, results_of_jobs, in_queue;
  };
  Stored stored() const;
  // A new path at each call. Thread-safe.
  std::filesystem::path incoming();

 private:
  const std::filesystem::path root_;
  const FileLock lock_;
  std::atomic<std::uint64_t> uploads_{0};
};

}  // namespace frag::aggregator
