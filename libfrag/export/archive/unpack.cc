// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/archive/unpack.h"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <memory>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/export/archive/utf8_locale.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kUnpackBlock = 1 << 16, kBytesOfFolder = 4096;
constexpr std::ptrdiff_t kDeepestMember = 32;

class Unpacker {
 public:
  Unpacker(const fs::path& file, const fs::path& folder, const UnpackLimits& limits)
      : file_(file),
        folder_(folder),
        most_members_(limits.members),
        most_bytes_(limits.bytes + limits.ratio * FileReader(file).size()),
        room_(fs::space(folder).available / 10 * 9) {
    for (const auto support :
         {archive_read_support_format_zip_seekable, archive_read_support_format_tar,
          archive_read_support_filter_gzip, archive_read_support_filter_bzip2,
          archive_read_support_filter_xz, archive_read_support_filter_zstd})
      support(reader_.get());
    if (archive_read_open_filename(reader_.get(), file.c_str(), kUnpackBlock) != ARCHIVE_OK)
      refuse_damage();
  }

  std::vector<std::string> run() {
    std::vector<std::string> passed;
    Progress progress("unpack", 0, "files");
    while (archive_entry* entry = next()) {
      const char* name = archive_entry_pathname(entry);
      const fs::path path = place_of(name);
      if (archive_entry_hardlink(entry) != nullptr || archive_entry_filetype(entry) == AE_IFREG) {
        create(entry, path);
      } else if (archive_entry_filetype(entry) != AE_IFDIR) {
        passed.push_back(printable(name));
      }
      progress.add(1);
    }
    return passed;
  }

 private:
  [[noreturn]] void refuse(const std::string& problem) const {
    throw Error(Errc::bad_input,
                file_.string() + ": " + printable(problem) +
                    "; if you trust the archive, unpack it yourself and give the folder");
  }

  [[noreturn]] void refuse_damage() const {
    const char* why = archive_error_string(reader_.get());
    refuse(std::string("cannot be unpacked: ") + (why != nullptr ? why : "it is damaged"));
  }

  archive_entry* next() {
    throw_if_stopped();
    archive_entry* entry = nullptr;
    const int result = archive_read_next_header(reader_.get(), &entry);
    if (result == ARCHIVE_EOF) return nullptr;
    if (result != ARCHIVE_OK && result != ARCHIVE_WARN) refuse_damage();
    if (++members_ > most_members_) refuse("it has more than " + count_of(most_members_, "member"));
    return entry;
  }

  // No symbolic link is ever created, so the text of a path says where it leads.
  fs::path place_of(const char* name) const {
    if (name == nullptr) refuse_damage();
    const fs::path path(name);
    if (path.is_absolute() || std::find(path.begin(), path.end(), "..") != path.end())
      refuse("the path " + in_quotes(name) + " leads outside");
    if (std::distance(path.begin(), path.end()) > kDeepestMember)
      refuse("a path has more than " + std::to_string(kDeepestMember) + " levels");
    return folder_ / path;
  }

  void create(archive_entry* entry, const fs::path& path) {
    const std::string name = in_quotes(archive_entry_pathname(entry));
    std::error_code error;
    if (fs::exists(path, error)) refuse("it has " + name + " twice");
    // Each new folder takes a block of the disk.
    for (fs::path above = path.parent_path(); !fs::exists(above, error) && !error;
         above = above.parent_path())
      spend(kBytesOfFolder);
    make_folders(path.parent_path());
    if (const char* earlier = archive_entry_hardlink(entry)) {
      fs::create_hard_link(place_of(earlier), path, error);
      if (error) refuse("cannot link " + name + ": " + error.message());
      return spend(fs::file_size(path));
    }
    FileWriter writer(path);
    while (const la_ssize_t count =
               archive_read_data(reader_.get(), block_.data(), block_.size())) {
      if (count < 0) refuse_damage();
      spend(static_cast<std::uint64_t>(count));
      writer.write({block_.data(), static_cast<std::size_t>(count)});
    }
    writer.flush();  // close() would wait for the disk
  }

  // Counts what arrives, because headers can lie.
  void spend(std::uint64_t count) {
    throw_if_stopped();
    bytes_ += count;
    if (bytes_ > most_bytes_) refuse("it unpacks to more than " + format_bytes(most_bytes_));
    if (bytes_ > room_) refuse("there is too little space in " + folder_.parent_path().string());
  }

  const fs::path &file_, &folder_;
  const std::uint64_t most_members_, most_bytes_, room_;
  const Utf8Locale locale_;
  const std::unique_ptr<archive, decltype(&archive_read_free)> reader_{archive_read_new(),
                                                                       archive_read_free};
  std::vector<char> block_ = std::vector<char>(kUnpackBlock);
  std::uint64_t members_ = 0, bytes_ = 0;
};

}  // namespace

std::vector<std::string> unpack_archive(const fs::path& file, const fs::path& folder,
                                        const UnpackLimits& limits) {
  return Unpacker(file, folder, limits).run();
}

}  // namespace frag
