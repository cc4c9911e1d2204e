// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/several_files.h"

#include <glib.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/formats/vendor_input.h"
#include "libfrag/image/formats/vips_file.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// The pixels of STEM.extension lie in the folder next to it whose name has these ends around STEM.
struct FolderFormat {
  std::string_view extension, before, after;
};
constexpr std::array kFolderFormats{FolderFormat{".mrxs", "", ""}, FolderFormat{".vsi", "_", "_"},
                                    FolderFormat{".oif", "", ".oif.files"}};

// Empty if it has none.
fs::path folder_of_pixels(const fs::path& image) {
  const std::string extension = lower_extension(image.string());
  for (const FolderFormat& format : kFolderFormats) {
    if (extension != format.extension) continue;
    return image.parent_path() /
           (std::string(format.before) + image.stem().string() + std::string(format.after));
  }
  return {};
}

bool is_hamamatsu_index(const fs::path& image) {
  const std::string extension = lower_extension(image.string());
  return extension == ".vms" || extension == ".vmu";
}

// It is an INI file, whose values name the files next to it.
std::vector<fs::path> files_in_index(const fs::path& index) {
  const std::unique_ptr<GKeyFile, decltype(&g_key_file_free)> ini(g_key_file_new(),
                                                                  g_key_file_free);
  if (g_key_file_load_from_file(ini.get(), index.c_str(), G_KEY_FILE_NONE, nullptr) == 0) return {};
  using Text = std::unique_ptr<char, decltype(&g_free)>;
  const Text group(g_key_file_get_start_group(ini.get()), g_free);
  if (!group) return {};
  std::size_t count = 0;
  const std::unique_ptr<char*, decltype(&g_strfreev)> keys(
      g_key_file_get_keys(ini.get(), group.get(), &count, nullptr), g_strfreev);
  std::vector<fs::path> files;
  for (const char* key : std::span(keys.get(), count)) {
    const Text value(g_key_file_get_value(ini.get(), group.get(), key, nullptr), g_free);
    const fs::path name = value ? value.get() : "";
    std::error_code no_name;
    if (name == name.filename() && fs::is_regular_file(index.parent_path() / name, no_name))
      files.push_back(index.parent_path() / name);
  }
  return files;
}

bool is_dicom_file(const fs::path& file) {
  return fs::is_regular_file(file) && may_read(file) &&
         is_dicom(FileReader(file).first(kSniffedBytes));
}

// The levels of a slide lie in one folder, among those of other slides.
std::vector<fs::path> files_of_dicom_slide(const fs::path& image) {
  const std::string slide = dicom_identifier(image);
  std::vector<fs::path> files;
  if (slide.empty()) return files;
  for (const auto& entry : fs::directory_iterator(fs::absolute(image).parent_path())) {
    const fs::path file = image.parent_path() / entry.path().filename();
    if (is_dicom_file(file) && dicom_identifier(file) == slide) files.push_back(file);
  }
  return files;
}

}  // namespace

bool has_several_files(const fs::path& image) {
  return !folder_of_pixels(image).empty() || is_hamamatsu_index(image) || is_dicom_file(image);
}

std::vector<fs::path> other_files_of(const fs::path& image) {
  std::vector<fs::path> files;
  if (const fs::path folder = folder_of_pixels(image); fs::is_directory(folder)) {
    for (const auto& entry : fs::recursive_directory_iterator(folder)) {
      if (!entry.is_directory()) files.push_back(entry.path());
    }
  } else if (is_hamamatsu_index(image)) {
    files = files_in_index(image);
  } else if (is_dicom_file(image)) {
    files = files_of_dicom_slide(image);
  } else {
    files = companions_of_vendor_file(image);
  }
  std::erase(files, image);
  std::ranges::sort(files);
  return files;
}

bool is_in_folder_of_image(const std::string& name, std::span<const std::string> names) {
  for (fs::path folder = fs::path(name).parent_path(); folder.has_filename();
       folder = folder.parent_path()) {
    const std::string own = folder.filename();
    for (const auto& [extension, before, after] : kFolderFormats) {
      if (own.size() <= before.size() + after.size() || !own.starts_with(before) ||
          !own.ends_with(after))
        continue;
      const std::string stem = own.substr(before.size(), own.size() - before.size() - after.size());
      const fs::path image = folder.parent_path() / (stem + std::string(extension));
      if (std::ranges::binary_search(names, image.string())) return true;
    }
  }
  return false;
}

}  // namespace frag
