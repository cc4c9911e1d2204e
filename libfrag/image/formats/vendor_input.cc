// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/vendor_input.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

struct CziPart {
  std::string image;   // the GUID of its first part
  std::string number;  // as stored
};

std::optional<CziPart> czi_part_of(const fs::path& file) {
  constexpr std::size_t kGuid = 48, kNumber = 80, kEnd = 84;
  if (!may_read(file) || !fs::is_regular_file(file)) return std::nullopt;
  const std::string header = FileReader(file).first(kEnd);
  if (header.size() < kEnd || !header.starts_with("ZISRAWFILE")) return std::nullopt;
  return CziPart{header.substr(kGuid, 16), header.substr(kNumber)};
}

// "Snap" for "Snap.czi" and "Snap (1).czi".
std::string czi_family_of(const fs::path& file) {
  const std::string stem = file.stem().string();
  return std::string(trimmed(stem.substr(0, stem.find('('))));
}

// Bio-Formats takes "Snap (1).czi" for a part of Snap.czi by its name alone. So it sees only those
// files whose headers say so.
fs::path czi_without_namesakes(const fs::path& file, const fs::path& folder) {
  std::vector<fs::path> parts = companions_of_vendor_file(file);
  parts.push_back(file);
  make_folders(folder);
  for (const fs::path& part : parts) {
    std::error_code error;
    fs::create_symlink(part, folder / part.filename(), error);
    if (error) {
      throw Error(Errc::io, "cannot make a link in " + folder.string() + ": " + error.message() +
                                "; set TMPDIR to another disk");
    }
  }
  return folder / file.filename();
}

class MrcHeader {
 public:
  static constexpr std::size_t kBytes = 1024;

  // Old files do not state their byte order, but the axis of the columns is 1, 2 or 3.
  explicit MrcHeader(const FileReader& file)
      : bytes_(file.read(0, kBytes)),
        is_big_endian_(bytes_[kMachine] == 0x11 || bytes_[kColumnAxis + 3] != 0) {}

  // Bytes are signed since MRC2014, but programs write both kinds, so a stated range comes first.
  bool has_unflagged_signed_bytes() const {
    if (word(kMode) != 0 || word(kStamp) == kImod) return false;
    const auto least = std::bit_cast<float>(word(kLeast));
    const auto most = std::bit_cast<float>(word(kMost));
    return least < most ? least < 0 : word(kVersion) / 10 == 2014;
  }

  void flag_signed_bytes() {
    set_word(kStamp, kImod);
    set_word(kFlags, 1);
  }

  const std::string& bytes() const { return bytes_; }

 private:
  static constexpr std::size_t kMode = 12, kColumnAxis = 64, kLeast = 76, kMost = 80,
                               kVersion = 108, kStamp = 152, kFlags = 156, kMachine = 212;
  static constexpr std::uint32_t kImod = 1146047817;

  std::size_t shift_of(std::size_t byte) const { return 8 * (is_big_endian_ ? 3 - byte : byte); }

  std::uint32_t word(std::size_t at) const {
    std::uint32_t value = 0;
    for (std::size_t i = 0; i < 4; ++i)
      value |= std::uint32_t{static_cast<unsigned char>(bytes_[at + i])} << shift_of(i);
    return value;
  }

  void set_word(std::size_t at, std::uint32_t value) {
    for (std::size_t i = 0; i < 4; ++i) bytes_[at + i] = static_cast<char>(value >> shift_of(i));
  }

  std::string bytes_;
  bool is_big_endian_;
};

// Bio-Formats takes bytes for signed only if a flag of the program IMOD says so.
fs::path mrc_with_stated_sign(const fs::path& file, const fs::path& folder) {
  constexpr std::uint64_t kCopiedAtOnce = std::uint64_t{1} << 22;
  const FileReader original(file);
  if (original.size() < MrcHeader::kBytes) return file;
  MrcHeader header(original);
  if (!header.has_unflagged_signed_bytes()) return file;
  header.flag_signed_bytes();
  make_folders(folder);
  FileWriter copy(folder / file.filename());
  copy.write(header.bytes());
  while (copy.size() < original.size()) {
    throw_if_stopped();
    copy.write(original.read(copy.size(), std::min(kCopiedAtOnce, original.size() - copy.size())));
  }
  copy.flush();
  return folder / file.filename();
}

}  // namespace

// Listing the folder for each of its files would take quadratic time.
std::vector<fs::path> companions_of_vendor_file(const fs::path& file) {
  const std::string extension = lower_extension(file.string());
  std::vector<fs::path> files;
  const auto add = [&](const std::string& ending) {
    const fs::path path = file.parent_path() / (file.stem().string() + ending);
    if (!fs::exists(path)) return false;
    files.push_back(path);
    return true;
  };
  if (extension == ".lif") add(".lifext");
  for (int number = 100'001; extension == ".oir" && add("_" + std::to_string(number).substr(1));)
    ++number;
  const std::optional<CziPart> own = extension == ".czi" ? czi_part_of(file) : std::nullopt;
  if (!own) return files;
  const std::string family = czi_family_of(file), ending = "(1)" + file.extension().string();
  if (family == file.stem() && !add(ending) && !add(" " + ending)) return files;
  files.clear();
  for (const fs::directory_entry& entry : fs::directory_iterator(
           fs::absolute(file).parent_path(), fs::directory_options::skip_permission_denied)) {
    if (czi_family_of(entry.path()) != family) continue;
    const std::optional<CziPart> other = czi_part_of(entry.path());
    if (other && other->image == own->image && other->number != own->number)
      files.push_back(file.parent_path() / entry.path().filename());
  }
  return files;
}

fs::path input_for_converter(const fs::path& file, const fs::path& folder) {
  if (!may_read(file)) return file;  // the converter says so
  const std::string extension = lower_extension(file.string());
  if (extension == ".czi") return czi_without_namesakes(fs::absolute(file), folder);
  return extension == ".mrc" || extension == ".mrcs" ? mrc_with_stated_sign(file, folder) : file;
}

}  // namespace frag
