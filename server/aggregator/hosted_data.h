// SPDX-License-Identifier: Apache-2.0
//
// The copies of datasets that owners of jobs have sent for the workers:
//
//   data/OWNER/ID/dataset.json, sources.jsonl, store/00000.tar, ...
//
// The aggregator only stores these files. A copy is complete once it has its dataset.json, which is
// uploaded last. Thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>

namespace frag::aggregator {

inline constexpr std::uint64_t kUsualQuota = std::uint64_t{10} << 30;

// Identifies an uploaded copy of a dataset by the name of its owner's token and the dataset's id.
struct CopyName {
  std::string owner, id;
};

class HostedData {
 public:
  explicit HostedData(std::filesystem::path root) : root_(std::move(root)) {}

  // Returns the path of a copy's file. HttpError 404 for a malformed id or a name no dataset has.
  std::filesystem::path file(const CopyName& copy, const std::string& name) const;
  bool is_complete(const CopyName& copy) const;
  // Returns the size on disk of each of the owner's copies, by dataset id.
  std::map<std::string, std::uint64_t> bytes_of(const std::string& owner) const;
  std::map<std::string, std::uint64_t> bytes_by_owner() const;

  // Deletes the copy, if it exists. HttpError 404 for a malformed id; Errc::io.
  void remove(const CopyName& copy) const;
  // Removes the copies that were last written more than `age` ago, unless a job needs them.
  void expire(std::chrono::seconds age,
              const std::function<bool(const CopyName&)>& is_needed) const;

 private:
  std::filesystem::path folder(const CopyName& copy) const;

  const std::filesystem::path root_;
};

}  // namespace frag::aggregator
