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

// The same weights with that list, which replaces an earlier one; writing them again drops it.
// Errc::bad_input if the file is malformed.
std::string with_public_tensors(std::string file,
                                const std::function<bool(const TensorInfo&)>& is_public);

struct PublicTensor {
  std::string sha256;  // of its bytes in the job's first version, as its owner says
  std::uint64_t offset = 0, bytes = 0;
  bool is_fixed = false;  // it is the same in all versions
};

// In the order of the file. Arguments and errors as parse_layout().
std::vector<PublicTensor> public_tensors_in(std::string_view head, std::uint64_t file_bytes);

// A folder that keeps up to 2 GiB of them by their digests. It only saves transfers, so a folder
// that is empty as a path or cannot be used just has none.
class PublicTensors {
 public:
  explicit PublicTensors(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // Its bytes, which have been checked.
  std::optional<std::string> find(const PublicTensor& tensor);
  // Does nothing if the bytes have another digest.
  void keep(const PublicTensor& tensor, std::string_view bytes);

 private:
  std::filesystem::path folder_;
  std::optional<FileCache> cache_;  // made when it is first needed
};

// The file without the bytes of its public tensors. It stays whole if one of them has changed, as
// in a later version of a job.
std::string without_public_tensors(const std::string& file);

// Gives `write` the file of `file_bytes` from which that was made. Returns false, after any part of
// it, if a tensor is not kept. Errc::bad_input if `thin` is malformed.
bool restore_public_tensors(const FileReader& thin, std::uint64_t file_bytes, PublicTensors& kept,
                            const std::function<void(std::string_view)>& write);

}  // namespace frag::rounds
