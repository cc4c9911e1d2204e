// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/uploads.h"

#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kUploads = "uploads";

std::uint64_t admitted_length(const http::Request& request, const std::string& name,
                              const fs::path& work) {
  constexpr std::uint64_t kReserve = std::uint64_t{256} << 20;
  const auto stated = parse_integer(request.header("content-length").value_or(""));
  if (!stated || *stated < 0) throw http::HttpError(411, "an upload needs a Content-Length");
  const auto length = static_cast<std::uint64_t>(*stated);
  if (length > kMostUploadBytes) {
    throw http::HttpError(413, name + " has more than " + format_bytes(kMostUploadBytes) +
                                   "; put it into a folder among your images, and choose that");
  }
  if (length + kReserve > fs::space(work).available)
    throw http::HttpError(507, "the disk of " + work.string() + " is too full for " + name);
  return length;
}

}  // namespace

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

void receive_file(const Project& project, int upload, const std::string& name,
                  const http::Request& request) {
  const fs::path folder = project.work() / upload_folder(project, upload);
  const fs::path path = below(folder, name);
  if (printable(name) != name)
    throw http::HttpError(400, in_quotes(printable(name)) + " has a control character; rename it");
  const std::uint64_t length = admitted_length(request, name, folder);
  if (fs::exists(path)) throw http::HttpError(409, "two files are named " + name + "; rename one");
  // Hidden until it is complete, so that it never counts as an image.
  const fs::path hidden = folder / ("." + random_hex(8));
  AtomicFile file(hidden);
  std::vector<char> buffer(std::size_t{1} << 18);
  while (const std::size_t got = request.body ? request.body(buffer.data(), buffer.size()) : 0) {
    file.write({buffer.data(), got});
    if (file.size() > length) break;
  }
  if (file.size() != length)
    throw http::HttpError(400, name + " has not arrived whole; drop it again");
  make_folders(path.parent_path());
  file.commit();
  rename_durable(hidden, path);
}

}  // namespace frag::workbench
