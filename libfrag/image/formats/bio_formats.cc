// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/bio_formats.h"

#include <unistd.h>

#include <array>
#include <chrono>
#include <memory>
#include <semaphore>
#include <thread>

#include "libfrag/base/child_process.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/image/formats/tiff_tags/tags.h"
#include "libfrag/image/formats/vendor_input.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

struct VendorFormat {
  const char* extension;
  const char* name;
};
constexpr std::array<VendorFormat, 11> kVendorFormats{{{".czi", "Zeiss CZI"},
                                                       {".zvi", "Zeiss ZVI"},
                                                       {".nd2", "Nikon ND2"},
                                                       {".lif", "Leica LIF"},
                                                       {".vsi", "Olympus VSI"},
                                                       {".oir", "Olympus OIR"},
                                                       {".oib", "Olympus OIB"},
                                                       {".dm3", "Gatan DM3"},
                                                       {".dm4", "Gatan DM4"},
                                                       {".mrc", "MRC"},
                                                       {".mrcs", "MRC"}}};

constexpr const char* kConvertedName = "converted.ome.tif";
constexpr std::chrono::milliseconds kConverterPoll{20};

// Empty if the program is not in $PATH.
std::string program_in_path(const std::string& name) {
  for (const std::string& folder : split_text(environment("PATH"), ':')) {
    const fs::path path = fs::path(folder) / name;
    if (::access(path.c_str(), X_OK) == 0 && fs::is_regular_file(path)) return fs::absolute(path);
  }
  return {};
}

// Each Java process may take a quarter of the memory, so only a few run at once.
class ConverterTurn {
 public:
  ConverterTurn() {
    while (!turns().try_acquire_for(kConverterPoll)) throw_if_stopped();
  }
  ~ConverterTurn() { turns().release(); }
  ConverterTurn(const ConverterTurn&) = delete;
  ConverterTurn& operator=(const ConverterTurn&) = delete;

 private:
  static constexpr int kAtOnce = 4;
  static std::counting_semaphore<kAtOnce>& turns() {
    static std::counting_semaphore<kAtOnce> left(kAtOnce);
    return left;
  }
};

// The exception that ended the converter, or else its last line.
std::string complaint_of_converter(const std::string& output) {
  constexpr std::size_t kLongestReason = 200;
  constexpr std::string_view kUncaught = "Exception in thread \"main\" ";
  std::string last;
  for (const std::string& line : split_text(output, '\n')) {
    if (line.starts_with(kUncaught)) return one_line(line.substr(kUncaught.size()), kLongestReason);
    if (!trimmed(line).empty() && !line.starts_with('\t')) last = line;
  }
  return one_line(last, kLongestReason);
}

std::vector<std::string> conversion_command(const fs::path& file) {
  // In other locales, Java cannot open files whose names are not ASCII. bfconvert is a script
  // that would leave Java running; timeout, here without a limit, passes a signal on to both.
  std::vector<std::string> command{"env", "LC_ALL=C.UTF-8", "timeout", "0"};
  for (const std::string& word : find_bio_formats().command) command.push_back(word);
  // -noflat keeps levels from becoming images, -nolookup keeps display colours off the samples, and
  // -no-sas drops the vendor's own metadata, which is often larger than the pixels.
  command.insert(command.end(), {"-no-upgrade", "-noflat", "-nolookup", "-no-sas", "-bigtiff",
                                 "-compression", "LZW", fs::absolute(file), kConvertedName});
  return command;
}

// The OME-XML has a random UUID, which would give every cut of a file another dataset id.
void replace_uuid(const fs::path& converted, const std::string& digest) {
  constexpr std::string_view kPrefix = "urn:uuid:";
  constexpr std::uint64_t kDescription = 270;
  const std::string uuid = digest.substr(0, 8) + "-" + digest.substr(8, 4) + "-" +
                           digest.substr(12, 4) + "-" + digest.substr(16, 4) + "-" +
                           digest.substr(20, 12);
  const auto reader = std::make_shared<const FileReader>(converted);
  TiffTags tags(reader, 0, reader->size());
  for (const TiffTag& tag : tags.next()) {
    if (tag.number != kDescription) continue;
    std::string xml = tags.value(tag);
    const std::size_t first = xml.find(kPrefix);
    if (first == std::string::npos || first + kPrefix.size() + uuid.size() > xml.size()) return;
    const std::string random = xml.substr(first + kPrefix.size(), uuid.size());
    for (auto at = xml.find(random); at != std::string::npos; at = xml.find(random, at + 1))
      xml.replace(at, uuid.size(), uuid);
    FileWriter writer(converted, reader->size());
    writer.write_at(tag.at, xml);
  }
}

}  // namespace

const char* vendor_format_of(std::string_view name) {
  const std::string extension = lower_extension(name);
  for (const VendorFormat& format : kVendorFormats) {
    if (extension == format.extension) return format.name;
  }
  return nullptr;
}

bool is_vendor_file(const fs::path& path) {
  if (vendor_format_of(path.string()) == nullptr) return false;
  // A VSI file is a TIFF of previews; other files that we can read merely have a wrong name.
  if (lower_extension(path.string()) == ".vsi" || !may_read(path)) return true;
  const auto format = sniff_format(FileReader(path).first(kSniffedBytes));
  return format != ImageFormat::tiff && format != ImageFormat::png && format != ImageFormat::jpeg;
}

std::vector<std::string> vendor_extensions() {
  std::vector<std::string> extensions;
  extensions.reserve(kVendorFormats.size());
  for (const VendorFormat& format : kVendorFormats) extensions.emplace_back(format.extension);
  return extensions;
}

bool is_part_of_vendor_file(std::string_view name, std::string_view start) {
  const std::string extension = lower_extension(name);
  if (extension == ".ets" || extension == ".lifext") return true;
  return extension.empty() && start.starts_with("OLYMPUSRAWFORMAT");
}

BioFormats find_bio_formats() {
  const std::string jar = environment("FRAG_BIOFORMATS");
  const std::string java = program_in_path("java");
  BioFormats found;
  found.place = jar.empty() ? program_in_path("bfconvert") : fs::absolute(jar).string();
  if (found.place.empty()) {
    found.advice =
        "install Java and Bio-Formats' command line tools (bftools.zip from openmicroscopy.org) "
        "and put bfconvert into PATH, or set FRAG_BIOFORMATS to the path of bioformats_package.jar";
  } else if (jar.empty()) {
    found.command = {found.place};
  } else if (!may_read(jar) || !fs::is_regular_file(jar)) {
    found.advice = "FRAG_BIOFORMATS is " + jar +
                   ", which is no readable file; set it to the path of bioformats_package.jar";
  } else if (java.empty()) {
    found.advice = "install Java for " + jar + ", for example the package default-jre-headless";
  } else {
    found.command = {java, "-cp", found.place, "loci.formats.tools.ImageConverter"};
  }
  return found;
}

std::string obstacle_to_converting(std::string_view name) {
  const BioFormats found = find_bio_formats();
  if (!found.command.empty()) return {};
  return std::string("the format ") + vendor_format_of(name) +
         " needs Bio-Formats: " + found.advice + "; or export the file as OME-TIFF";
}

fs::path convert_vendor_file(const fs::path& file, const fs::path& folder) {
  const std::string name = file.filename().string();
  if (const std::string obstacle = obstacle_to_converting(name); !obstacle.empty())
    throw Error(Errc::bad_input, obstacle);
  const ConverterTurn turn;
  const fs::path input = input_for_converter(file, folder / "input");
  ChildProcess converter(ending_with_this_thread(conversion_command(input)), folder,
                         folder / "log");
  while (!converter.status()) {
    throw_if_stopped();
    std::this_thread::sleep_for(kConverterPoll);
  }
  fs::path converted = folder / kConvertedName;
  if (converter.status() != 0 || !fs::exists(converted)) {
    const std::string output = converter.output();
    constexpr std::uintmax_t kFull = 1 << 16;  // bytes; then its log may be cut short, too
    if (output.contains("No space left") || fs::space(folder).available < kFull)
      throw Error(Errc::io, "no space in " + folder.string() + " to convert " + file.string() +
                                "; set TMPDIR to a larger disk");
    throw Error(Errc::bad_input, std::string("Bio-Formats cannot convert this ") +
                                     vendor_format_of(name) + " file (" +
                                     complaint_of_converter(output) +
                                     "); export it as OME-TIFF with the microscope's program");
  }
  const FileReader original(file);
  replace_uuid(converted, sha256_of(original, 0, original.size()));
  return converted;
}

}  // namespace frag
