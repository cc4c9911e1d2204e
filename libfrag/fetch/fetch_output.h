// SPDX-License-Identifier: Apache-2.0
//
// Writes a fetched sample to disk as a tar or as class folders. Both resume an interrupted fetch.
//
// Belongs to one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "libfrag/fetch/wanted_sample.h"

namespace frag {

class FetchOutput {
 public:
  virtual ~FetchOutput() = default;

  // Number of leading fragments that are already there.
  virtual std::uint64_t done() const = 0;
  // Adds the next fragment. Errc::io if the disk fails; fragments added before are kept.
  virtual void add(const EncodedFragment& fragment) = 0;
  // Completes the output after the last fragment.
  virtual void finish() = 0;

  // Deletes the fragments that are there, instead of that.
  virtual void discard() {}
};

// `name` is "OUT.tar", "-" for a tar on standard output, or a folder ("DIR/", or one that exists).
// A tar is written as OUT.tar.part until it is complete. A folder gets CLASS/KEY.png files, with
// any masks next to them, and last fragments.jsonl with one line per fragment. Errc::usage for any
// other name, or if the folder contains something else.
std::unique_ptr<FetchOutput> open_fetch_output(const std::string& name, const WantedSample& wanted);

}  // namespace frag
