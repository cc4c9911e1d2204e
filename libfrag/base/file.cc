// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <system_error>
#include <thread>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/privacy.h"

namespace frag {
namespace {

constexpr std::size_t kBufferBytes = std::size_t{1} << 20;
// From this size on, copying into the buffer costs more than a separate system call.
constexpr std::size_t kUncopiedBytes = std::size_t{32} << 10;

int open_for_reading(const std::filesystem::path& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0 && (errno == ENOENT || errno == ENOTDIR)) {
    throw Error(Errc::not_found, path.string() + ": no such file");
  }
  if (fd < 0) throw_errno("open", path);
  return fd;
}

std::uint64_t size_of(int fd, const std::filesystem::path& path) {
  struct stat status {};
  if (::fstat(fd, &status) != 0) throw_errno("stat", path);
  if (S_ISDIR(status.st_mode))
    throw Error(Errc::bad_input, path.string() + ": this is a folder, but a file is needed");
  if (!S_ISREG(status.st_mode))
    throw Error(Errc::bad_input, path.string() + ": not a regular file");
  return static_cast<std::uint64_t>(status.st_size);
}

// `path` may be a temporary name, so an error of permissions names the folder instead.
[[noreturn]] void throw_not_created(const std::filesystem::path& path, int reason) {
  const std::string why = std::generic_category().message(reason);
  std::error_code ignored;
  if ((reason != EACCES && reason != EPERM && reason != EROFS) ||
      std::filesystem::exists(path, ignored))
    throw Error(Errc::io, "create " + path.string() + ": " + why);
  std::filesystem::path folder = std::filesystem::absolute(path).parent_path();
  while (!std::filesystem::exists(folder, ignored) && folder.has_relative_path())
    folder = folder.parent_path();
  throw Error(Errc::io,
              "cannot write in " + folder.string() + ": " + why + "; choose another folder");
}

// /dev/stdout may point to a regular file (`-o /dev/stdout > table.csv`); a rename would replace
// the link itself.
bool names_open_file(const std::filesystem::path& path) {
  const std::string name = path.lexically_normal().string();
  return name.starts_with("/dev/std") || name.starts_with("/dev/fd/") || name.starts_with("/proc/");
}

// Whether no other writer has the file, and the last one has not renamed it meanwhile.
bool claim(int fd, const std::filesystem::path& path) {
  if (::flock(fd, LOCK_EX | LOCK_NB) != 0) return errno != EWOULDBLOCK;  // else there are no locks
  struct stat held {};
  struct stat named {};
  return ::fstat(fd, &held) == 0 && ::stat(path.c_str(), &named) == 0 &&
         held.st_ino == named.st_ino;
}

int open_or_create(const std::filesystem::path& path, int flags) {
  const mode_t allowed = allowed_mode(path);
  const int fd = ::open(path.c_str(), flags | O_WRONLY | O_CREAT | O_CLOEXEC, 0644 & allowed);
  if (fd >= 0 && allowed != 0777) keep_private(path);
  return fd;
}

// Returns -1 with errno on failure. An unfinished file has one writer until it is closed.
int open_for_writing(const std::filesystem::path& path, bool empties) {
  using namespace std::chrono_literals;
  if (path.extension() != kUnfinished) return open_or_create(path, empties ? O_TRUNC : 0);
  // Most files are written in a moment, so their writers take turns.
  const auto end = std::chrono::steady_clock::now() + 3s;
  for (;; std::this_thread::sleep_for(5ms)) {
    const int fd = open_or_create(path, 0);
    if (fd < 0) return fd;
    if (claim(fd, path)) {
      if (!empties || ::lseek(fd, 0, SEEK_END) <= 0 ||
          (::ftruncate(fd, 0) == 0 && ::lseek(fd, 0, SEEK_SET) == 0))
        return fd;
      ::close(fd);
      throw_errno("empty", path);
    }
    ::close(fd);
    if (std::chrono::steady_clock::now() < end) continue;
    throw Error(Errc::refused, "another program writes " +
                                   std::filesystem::path(path).replace_extension().string() +
                                   "; wait until it ends, or choose another name");
  }
}

}  // namespace

std::string read_file(const std::filesystem::path& path, std::uint64_t limit) {
  const FileReader reader(path);
  if (reader.size() > limit) {
    throw Error(Errc::bad_input, path.string() + ": " + std::to_string(reader.size()) +
                                     " bytes, more than the limit of " + std::to_string(limit));
  }
  return reader.read(0, reader.size());
}

void write_file_atomic(const std::filesystem::path& path, std::string_view bytes) {
  AtomicFile file(path);
  file.write(bytes);
  file.commit();
}

void sync_directory(const std::filesystem::path& directory) {
  const std::filesystem::path target = directory.empty() ? "." : directory;
  const int fd = ::open(target.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) throw_errno("open", target);
  const int result = ::fsync(fd);
  ::close(fd);
  if (result != 0) throw_errno("sync", target);
}

void make_folders(const std::filesystem::path& folder) {
  std::error_code failure;
  if (std::filesystem::is_directory(folder, failure)) return;
  std::filesystem::path way;
  for (const std::filesystem::path& name : folder) {
    if (std::filesystem::exists(way /= name, failure)) continue;
    if (::mkdir(way.c_str(), allowed_mode(way)) == 0) keep_private(way);
  }
  std::filesystem::create_directories(folder, failure);  // only tells why a folder is missing
  if (failure) throw_not_created(folder, failure.value());
}

bool may_read(const std::filesystem::path& path) {
  return ::faccessat(AT_FDCWD, path.c_str(), R_OK, AT_EACCESS) == 0 || errno != EACCES;
}

void rename_durable(const std::filesystem::path& from, const std::filesystem::path& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) throw_errno("rename to", to);
  sync_directory(to.parent_path());
}

FileWriter::FileWriter(const std::filesystem::path& path, std::uint64_t keep)
    : path_(path), fd_(open_for_writing(path, keep == 0)), size_(keep), written_back_(keep) {
  if (fd_ < 0 && (errno == ENOENT || errno == ENOTDIR)) {
    throw Error(Errc::not_found,
                path_.parent_path().string() +
                    ": the folder to write to does not exist; create it or choose another");
  }
  if (fd_ < 0) throw_not_created(path_, errno);
  const auto end = static_cast<off_t>(keep);
  if (keep > 0 && (::ftruncate(fd_, end) != 0 || ::lseek(fd_, end, SEEK_SET) != end)) {
    ::close(fd_);
    throw_errno("reopen", path_);
  }
  buffer_.reserve(kBufferBytes);
}

FileWriter::FileWriter(const std::filesystem::path& name, int fd) : path_(name), fd_(fd) {
  if (fd_ < 0) throw_errno("open", path_);
  buffer_.reserve(kBufferBytes);
}

FileWriter FileWriter::standard_output() {
  return {"standard output", ::dup(STDOUT_FILENO)};
}

FileWriter::~FileWriter() {
  if (fd_ >= 0) ::close(fd_);
}

void FileWriter::write(std::string_view bytes) {
  size_ += bytes.size();
  const bool uncopied = bytes.size() >= kUncopiedBytes;
  if (!buffer_.empty() && (uncopied || buffer_.size() + bytes.size() > kBufferBytes)) flush();
  if (uncopied) return write_through(bytes);
  buffer_.append(bytes);
}

void FileWriter::flush() {
  write_through(buffer_);
  buffer_.clear();
}

void FileWriter::write_through(std::string_view bytes) {
  // Outputs are opened before the work, so further sources may have been read since.
  if (path_.extension() == kUnfinished && ::lseek(fd_, 0, SEEK_CUR) == 0) keep_private(path_);
  while (!bytes.empty()) {
    const ssize_t written = ::write(fd_, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) throw_errno("write", path_);
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  start_writeback();
}

void FileWriter::resize(std::uint64_t size) {
  flush();
  if (::ftruncate(fd_, static_cast<off_t>(size)) != 0) throw_errno("resize", path_);
  size_ = written_back_ = size;
}

void FileWriter::write_at(std::uint64_t offset, std::string_view bytes) const {
  const std::uint64_t start = offset;
  while (offset - start < bytes.size()) {
    const std::string_view rest = bytes.substr(offset - start);
    const ssize_t written = ::pwrite(fd_, rest.data(), rest.size(), static_cast<off_t>(offset));
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) throw_errno("write", path_);
    offset += static_cast<std::uint64_t>(written);
  }
}

// Spreads writing to disk over time instead of leaving it all to close(). Only a hint: real
// failures show up in close() too.
void FileWriter::start_writeback() {
  constexpr std::uint64_t kPiece = std::uint64_t{8} << 20;
  if (size_ - written_back_ < kPiece) return;
  ::sync_file_range(fd_, static_cast<off_t>(written_back_),
                    static_cast<off_t>(size_ - written_back_), SYNC_FILE_RANGE_WRITE);
  written_back_ = size_;
}

void FileWriter::close_as(const std::filesystem::path& name) {
  flush();
  if (::fsync(fd_) != 0 && errno != EINVAL && errno != EROFS) throw_errno("sync", path_);
  if (::rename(path_.c_str(), name.c_str()) != 0) throw_errno("rename to", name);
  close();
  sync_directory(name.parent_path());
}

void FileWriter::close() {
  flush();
  // Pipes and terminals cannot be synced and need not be.
  if (::fsync(fd_) != 0 && errno != EINVAL && errno != EROFS) throw_errno("sync", path_);
  if (::close(std::exchange(fd_, -1)) != 0) throw_errno("close", path_);
}

AtomicFile::AtomicFile(const std::filesystem::path& path)
    : path_(path),
      in_place_(std::filesystem::exists(path) &&
                (!std::filesystem::is_regular_file(path) || names_open_file(path))),
      temporary_(in_place_ ? path.string() : path.string() + kUnfinished),
      writer_(temporary_) {}

AtomicFile::~AtomicFile() {
  if (!committed_ && !in_place_) ::unlink(temporary_.c_str());
}

void AtomicFile::commit(const std::function<void(const std::filesystem::path&)>& before_rename) {
  if (before_rename && !in_place_) {
    writer_.flush();
    before_rename(temporary_);
  }
  in_place_ ? writer_.close() : writer_.close_as(path_);
  committed_ = true;
}

void require_writable(const std::filesystem::path& path) {
  if (std::filesystem::is_other(path) || names_open_file(path)) return;  // a pipe opens only once
  const AtomicFile abandoned(path);
}

FileReader::FileReader(const std::filesystem::path& path)
    : path_(path), fd_(open_for_reading(path)) {
  try {
    size_ = size_of(fd_, path_);
  } catch (...) {
    ::close(fd_);
    throw;
  }
}

FileReader::~FileReader() {
  ::close(fd_);
}

std::time_t FileReader::modified() const {
  struct stat status {};
  if (::fstat(fd_, &status) != 0) throw_errno("read the date of", path_);
  return status.st_mtim.tv_sec;
}

std::string FileReader::first(std::uint64_t count) const {
  return read(0, std::min(count, size_));
}

std::string FileReader::read(std::uint64_t offset, std::uint64_t count) const {
  if (offset > size_ || count > size_ - offset) {
    throw Error(Errc::bad_input, path_.string() + ": the file ends at byte " +
                                     std::to_string(size_) + ", before byte " +
                                     std::to_string(offset + count));
  }
  std::string bytes(count, '\0');
  read_into(offset, bytes.data(), count);
  return bytes;
}

void FileReader::read_into(std::uint64_t offset, char* buffer, std::size_t count) const {
  std::size_t done = 0;
  while (done < count) {
    const ssize_t got =
        ::pread(fd_, buffer + done, count - done, static_cast<off_t>(offset + done));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) throw_errno("read", path_);
    if (got == 0)
      throw Error(Errc::bad_input, path_.string() + ": the file was truncated while it was read");
    done += static_cast<std::size_t>(got);
  }
}

}  // namespace frag
