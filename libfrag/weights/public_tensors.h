// SPDX-License-Identifier: Apache-2.0
//
// The tensors of a job's weights that anybody can download, such as those of a published encoder.
// Their owner lists them in the file's header, so that workers and the aggregator may keep them
// from job to job.
//
// The functions are pure; a PublicTensors belongs to one thread, but many may share a folder.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/file_cache.h"
#include "libfrag/weights/safetensors.h"

namespace frag::rounds {

// Returns the weights `file` with a header that lists the SHA-256 of each public tensor, replacing
// an earlier list. Writing the weights anew drops the list. Errc::bad_input if `file` is malformed.
std::string with_public_tensors(std::string file,
                                const std::function<bool(const TensorInfo&)>& is_public);

struct PublicTensor {
  std::string sha256;  // of its bytes in the job's first version, as its owner says
  std::uint64_t offset = 0, bytes = 0;
  bool is_fixed = false;  // the tensor is the same in all versions
};

// Returns the public tensors that a header lists, in file order. Arguments, errors: parse_layout().
std::vector<PublicTensor> public_tensors_in(std::string_view head, std::uint64_t file_bytes);

// A disk cache of up to 2 GiB of public tensors, by SHA-256. It only saves transfers, so with an
// empty path or an unusable folder it just finds nothing.
class PublicTensors {
 public:
  explicit PublicTensors(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // Returns the tensor's cached bytes, verified against its SHA-256; nullopt if it is not cached.
  std::optional<std::string> find(const PublicTensor& tensor);
  // Caches `bytes` for `tensor`. Does nothing if they do not have the tensor's SHA-256.
  void keep(const PublicTensor& tensor, std::string_view bytes);

 private:
  std::filesystem::path folder_;
  std::optional<FileCache> cache_;  // made when it is first needed
};

// Returns the weights `file` without the bytes of its public tensors. Returns it whole if one of
// them differs from its listed digest, as in a later version of a job.
std::string without_public_tensors(const std::string& file);

// Undoes without_public_tensors(): streams the full file of `file_bytes` to `write`. Returns false,
// maybe after partial output, if `kept` lacks a tensor. Errc::bad_input if `thin` is malformed.
bool restore_public_tensors(const FileReader& thin, std::uint64_t file_bytes, PublicTensors& kept,
                            const std::function<void(std::string_view)>& write);

}  // namespace frag::rounds
