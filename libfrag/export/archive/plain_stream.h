// SPDX-License-Identifier: Apache-2.0
//
// Reads a file, and decompresses it if it is gzip, bzip2, xz or zstd. Its checksums are verified
// when it is read to the end. An object belongs to one thread.
#pragma once

#include <filesystem>
#include <memory>
#include <span>
#include <string>

struct archive;
struct gzFile_s;

namespace frag {

class PlainStream {
 public:
  explicit PlainStream(const std::filesystem::path& file);

  // Reads the next bytes into `block`. Returns their number: 0 at the end, -1 after a problem().
  std::ptrdiff_t read(std::span<char> block);
  const std::string& problem() const { return problem_; }
  bool is_compressed() const;

 private:
  // zlib reads gzip files, because libarchive does not verify their checksum.
  std::unique_ptr<gzFile_s, int (*)(gzFile_s*)> gzip_;
  std::unique_ptr<archive, int (*)(archive*)> other_;
  std::string problem_;
};

}  // namespace frag
