// SPDX-License-Identifier: Apache-2.0
//
// Helpers shared by the checks of `frag verify`. Private to libfrag/audit.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/audit/verify.h"
#include "libfrag/export/archive/shard_writer.h"

namespace frag {

// Independent checks that run in parallel. Each fills its own report; the reports are merged in the
// order in which the checks were added. run() rethrows an exception from a check.
class Checks {
 public:
  void add(std::function<void(VerifyReport&)> check) { checks_.push_back(std::move(check)); }
  void run(VerifyReport& report);

 private:
  std::vector<std::function<void(VerifyReport&)>> checks_;
};

// Compares a file with its stated length (unless 0) and SHA-256; reports it if it is missing.
void check_stated(const std::filesystem::path& folder, const StatedFile& stated,
                  VerifyReport& report);

// Opens the file; if it does not exist, reports that and returns nullptr.
std::unique_ptr<FileReader> open_or_report(const std::filesystem::path& folder,
                                           const std::string& name, VerifyReport& report);

// Parses the lines "DIGEST  NAME" of a SHA256SUMS; bytes are 0. Errc::bad_input for any other line.
std::vector<StatedFile> parse_sums(const std::string& text, const std::string& name);

void verify_dataset(const std::filesystem::path& folder, PixelCheck pixels, VerifyReport& report);
void verify_pack(const std::filesystem::path& folder, PixelCheck pixels, VerifyReport& report);
// Verifies one tar against the export that it belongs to, else its index, else its own members.
void verify_shard(const std::filesystem::path& shard, PixelCheck pixels, VerifyReport& report);

}  // namespace frag
