// SPDX-License-Identifier: Apache-2.0
//
// The folder with all features of one encoder (libfrag/dataset/README.md).
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/file_lock.h"
#include "libfrag/base/json.h"

namespace frag {

inline constexpr const char* kEncoderFile = "encoder.json";

// The default root of encoder folders: features/ in the user's cache, else in the temporary folder.
std::filesystem::path default_features_folder();

class EncoderFolder {
 public:
  // Opens the encoder's folder in `root`, and creates it if it is new. `facts` are all that decides
  // the features, apart from the pixels; `name` is only for display. Errc::io.
  static EncoderFolder create(const std::filesystem::path& root, const Json& facts,
                              std::int64_t width, const std::string& name);
  // Opens the folder `digest` in `root`. Errc::not_found, with a list of the encoders there.
  static EncoderFolder open(const std::filesystem::path& root, const std::string& digest);

  // Opens the folder that create() would use for `facts` and `width`; nullopt if it does not exist.
  static std::optional<EncoderFolder> find(const std::filesystem::path& root, const Json& facts,
                                           std::int64_t width);
  // All encoder folders in `root`, sorted by digest. Logs and skips those that cannot be read.
  static std::vector<EncoderFolder> all_in(const std::filesystem::path& root);

  // The encoder's name, input, channels and precision, as one line for messages.
  std::string title() const;
  std::filesystem::path path() const { return root_ / digest_; }
  const std::string& digest() const { return digest_; }     // 16 hexadecimal digits
  std::int64_t width() const { return width_; }             // features per fragment
  const Json& description() const { return description_; }  // the content of encoder.json

  // Waits for the folder's lock. Hold it while replacing or deleting a file in the folder.
  FileLock lock() const;

 private:
  EncoderFolder(std::filesystem::path root, std::string digest, Json description);

  std::filesystem::path root_;
  std::string digest_;
  Json description_;
  std::int64_t width_;
};

}  // namespace frag
