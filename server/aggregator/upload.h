// SPDX-License-Identifier: Apache-2.0
//
// Receives a request's body into a file: hashes it while it arrives, syncs it, and removes it again
// unless the caller moves it to its final place. An Upload holds its upload slot until it is
// destroyed, so the number of uploads being checked is limited too. A broken upload is kept, so
// that its sender can resume it.
//
// A file may come in pieces over several connections, with the query piece=K&pieces=N&digest=D.
// Each piece is an upload of its own, and the request that completes the last one gets the file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/http/message.h"
#include "server/aggregator/upload_slots.h"

namespace frag {
class FileReader;
class FileWriter;
}  // namespace frag

namespace frag::aggregator {

class Upload {
 public:
  // Reads the body: a whole file, or the part that Content-Range names. Syncs the file when it is
  // complete. `name` is the key for resuming a broken upload. A body that breaks off throws the
  // error of its reader; only then is the file kept.
  //
  // HttpError 413 if the file is longer than `limit` bytes, 409 with Upload-Offset if the part does
  // not start where the kept part ends, 416 if Content-Range is invalid, 400 if the query is,
  // or if the pieces do not have its digest. Errc::io if the file cannot be written. Other errors
  // as UploadSlots::enter().
  Upload(const http::Request& request, UploadSlots& slots, const std::string& name,
         std::uint64_t limit);
  ~Upload();
  Upload(const Upload&) = delete;
  Upload& operator=(const Upload&) = delete;

  // The bytes that are kept of that upload, or of the piece that the request names.
  static std::uint64_t kept_bytes(const http::Request& request, UploadSlots& slots,
                                  const std::string& name);

  // False if the request contained only a part of the file. That part is kept, and of the functions
  // below only bytes() may be used.
  bool whole() const { return whole_; }
  const std::filesystem::path& path() const { return part_.path; }
  const std::string& digest() const { return digest_; }
  std::uint64_t bytes() const { return part_.bytes; }

  // Replaces the file by what `make` writes.
  void rewrite(const std::function<void(const FileReader&, const http::Sink&)>& make);

  // Renames the file to `place` durably.
  void move_to(const std::filesystem::path& place);

 private:
  // The bytes [first, end) of a file of `total` bytes; all 0 if the body is the whole file.
  struct BodyRange {
    std::uint64_t first = 0;
    std::uint64_t end = 0;
    std::uint64_t total = 0;
  };
  struct Pieces {
    std::vector<std::string> names;  // of their uploads; one if the file is not divided
    std::size_t own = 0;
    std::string digest = {};
  };

  static Pieces pieces_of(const http::Request& request, const std::string& name);
  static BodyRange range_of(const http::Request& request, std::uint64_t limit);

  void receive(const http::Request& request, std::uint64_t limit);
  std::size_t read(const http::Request& request, std::string& buffer, FileWriter& file);
  void keep();
  void join(std::uint64_t limit);
  void append(const std::function<void(const http::Sink&)>& make);

  UploadSlots& slots_;
  const Pieces pieces_;
  const std::string name_;
  std::unique_ptr<UploadSlots::Slot> slot_;
  UploadSlots::Part part_;
  std::string digest_;
  bool whole_ = true;
  bool ours_ = true;  // remove the file on destruction
};

}  // namespace frag::aggregator
