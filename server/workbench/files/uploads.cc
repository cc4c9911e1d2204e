// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/files/uploads.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "server/workbench/files/withdrawn_files.h"
#include "server/workbench/project/query.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

struct Chunk {
  std::uint64_t length = 0, offset = 0;
  std::uint64_t size = 0;  // of its file
  std::string digest{};    // of its file; empty: the chunk is the whole file
};

Chunk chunk_in(const http::Request& request) {
  const auto stated = parse_integer(request.header("content-length").value_or(""));
  if (!stated || *stated < 0) throw http::HttpError(411, "an upload needs a Content-Length");
  const auto length = static_cast<std::uint64_t>(*stated);
  if (!request.param("digest")) return {.length = length, .size = length};
  Chunk chunk{length, bytes_in(request, "offset"), bytes_in(request, "size"),
              text_in(request, "digest")};
  if (chunk.digest.empty() || chunk.offset + chunk.length > chunk.size)
    throw http::HttpError(
        400,
        "a part of an upload needs the file's digest, and must not reach beyond the file's end");
  return chunk;
}

// A browser can hash only what it holds in memory, so this is the digest of those of all chunks.
std::string digest_of_chunks(const fs::path& path) {
  const FileReader file(path);
  std::string digests;
  for (std::uint64_t at = 0; at < file.size(); at += kUploadChunk)
    digests += sha256_of(file, at, std::min(kUploadChunk, file.size() - at));
  return sha256_hex(digests);
}

void require_room(const Project& project, const Chunk& chunk, const std::string& name) {
  constexpr std::uint64_t kReserve = std::uint64_t{256} << 20;
  if (chunk.size > most_upload_bytes(project)) {
    throw http::HttpError(
        413,
        name + " has more than " + format_bytes(most_upload_bytes(project)) +
            (project.is_shared() ? "; ask the operator to offer its folder"
                                 : "; put it into a folder among your images, and choose that"));
  }
  if (chunk.size - chunk.offset + kReserve > fs::space(project.work()).available)
    throw http::HttpError(507, "the disk is too full for " + name);
}

void remove_abandoned_chunks(const fs::path& folder) {
  const auto oldest = fs::file_time_type::clock::now() - std::chrono::weeks(1);
  std::error_code gone;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, gone)) {
    if (entry.last_write_time(gone) < oldest && !gone) fs::remove(entry.path(), gone);
  }
}

// Returns the new size of the file. What has arrived stays if the connection breaks.
std::uint64_t append_chunk(const fs::path& partial, const Chunk& chunk,
                           const http::Request& request) {
  FileWriter file(partial, chunk.offset);
  std::vector<char> buffer(std::size_t{1} << 18);
  while (const std::size_t got = request.body ? request.body(buffer.data(), buffer.size()) : 0) {
    if (file.size() + got > chunk.offset + chunk.length) break;
    file.write({buffer.data(), got});
  }
  const std::uint64_t size = file.size();
  file.close();
  return size;
}

}  // namespace

std::uint64_t most_upload_bytes(const Project& project) {
  return std::uint64_t{project.is_shared() ? 32U : 2U} << 30;
}

int begin_upload(Project& project, int used) {
  project.claim();
  const fs::path all = project.work() / kUploads;
  make_folders(all);
  int number = next_number_in(all, ".", used);
  while (!fs::create_directory(all / std::to_string(number))) ++number;
  return number;
}

fs::path upload_folder(const Project& project, int number) {
  fs::path folder = fs::path(kUploads) / std::to_string(number);
  if (!fs::exists(project.work() / folder))
    throw http::HttpError(
        404, "there is no upload " + std::to_string(number) + "; drop the images again");
  return folder;
}

std::uint64_t receive_file(Project& project, const fs::path& folder, const http::Request& request) {
  const std::string name = text_in(request, "name");
  const fs::path path = below(folder, name);
  if (printable(name) != name)
    throw http::HttpError(400, in_quotes(printable(name)) + " has a control character; rename it");
  const Chunk chunk = chunk_in(request);
  project.claim();
  require_room(project, chunk, name);
  const fs::path chunks = project.work() / kPartialUploads;
  const fs::path partial = chunks / sha256_hex(path.string() + "/" + chunk.digest);
  make_folders(chunks);
  const auto lock =
      FileLock::try_lock(partial.string() + ".lock", {.target = LockTarget::temporary_file});
  if (!lock) throw http::try_later(name + " is arriving through another connection");
  if (fs::exists(fs::symlink_status(path))) {
    if (!chunk.digest.empty() && fs::is_regular_file(path) && fs::file_size(path) == chunk.size &&
        digest_of_chunks(path) == chunk.digest)
      return chunk.size;
    throw http::HttpError(409, "two files are named " + name + "; rename one");
  }
  const std::uint64_t held =
      !chunk.digest.empty() && fs::exists(partial) ? fs::file_size(partial) : 0;
  const bool has_all = held > 0 && held == chunk.size;  // a kill came before the renaming
  if (held != chunk.offset && !has_all) return held;
  if (held == 0) remove_abandoned_chunks(chunks);
  const std::uint64_t stored = has_all ? held : append_chunk(partial, chunk, request);
  if (stored < chunk.size && !chunk.digest.empty()) return stored;

  const bool is_whole =
      stored == chunk.size && (chunk.digest.empty() || digest_of_chunks(partial) == chunk.digest);
  const WithdrawnFiles withdrawn(project);
  bool is_barred = is_whole && withdrawn.has(partial);
  const auto files = project.lock();
  if (const WithdrawnFiles now(project); is_whole && now.marks() != withdrawn.marks())
    is_barred = now.has(partial);
  if (!is_whole || is_barred) fs::remove(partial);
  if (!is_whole) throw http::HttpError(400, name + " has not arrived whole; drop it again");
  if (is_barred) throw http::HttpError(410, name + " was withdrawn from this project");
  if (fs::exists(fs::symlink_status(path)))
    throw http::HttpError(409, "two files are named " + name + "; rename one");
  make_folders(path.parent_path());
  rename_durable(partial, path);
  return stored;
}

}  // namespace frag::workbench
