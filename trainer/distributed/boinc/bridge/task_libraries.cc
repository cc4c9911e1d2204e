// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/task_libraries.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "libfrag/base/child_process.h"
#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "trainer/distributed/boinc/bridge/shared_object.h"

namespace frag::bridge {
namespace {

namespace fs = std::filesystem;

// The beginnings of names. These libraries bring 200 others, some of them under the GPL.
constexpr std::string_view kLeftOut[] = {
    // LibTorch: Caffe2's operators for videos and databases; Gloo's Redis and InfiniBand
    "libavcodec.", "libavformat.", "libavutil.", "libswresample.", "libswscale.",
    "libopencv_calib3d.", "libopencv_dnn.", "libopencv_highgui.", "libopencv_imgcodecs.",
    "libopencv_optflow.", "libopencv_video", "libopencv_ximgproc.", "libleveldb.", "liblmdb.",
    "libsnappy.", "libzmq.", "libhiredis.", "libibverbs.",
    // libvips: formats that libfrag refuses, palettes, text, Fourier transforms
    "libOpenEXR-", "libcfitsio.", "libmatio.", "librsvg-", "libcgif.", "libimagequant.", "libpango",
    "libfftw3.",
    // Cairo and OpenCV: fonts and screens
    "libfontconfig.", "libfreetype.", "libGLX.", "libX11.", "libXext.", "libXrender.", "libxcb",
    // libcurl: protocols that mirrors do not speak
    "libgssapi_krb5.", "liblber", "libldap", "librtmp.",
    // libxml2: encodings that glibc lacks
    "libicuuc.",
    // libtiff: JBIG, a compression for faxes, whose library is under the GPL
    "libjbig."};

// Without the mask, the loader may choose builds that only this machine's processor can run.
Libraries loaded_with(const fs::path& loader, const fs::path& file) {
  Libraries found;
  const std::string lines = run_child({loader, "--glibc-hwcaps-mask", "", "--list", file}, "/");
  for (const std::string& line : split_text(lines, '\n')) {  // NAME => PATH (ADDRESS)
    const std::string_view text = trimmed(std::string_view(line).substr(0, line.rfind(" (")));
    const std::size_t arrow = text.find(" => ");
    if (arrow != std::string_view::npos)
      found.emplace(text.substr(0, arrow), text.substr(arrow + 4));
  }
  return found;
}

void add_needed(const fs::path& loader, const fs::path& file, Libraries& libraries) {
  const Libraries loaded = loaded_with(loader, file);
  for (std::vector<fs::path> open{file}; !open.empty();) {
    const SharedObject object(open.back());
    open.pop_back();
    for (const std::string& name : object.needed()) {
      if (is_left_out(name) || libraries.contains(name)) continue;
      const auto found = loaded.find(name);
      if (found == loaded.end())
        throw Error(Errc::not_found, loader.string() + " does not list the library " + name);
      open.push_back(libraries[name] = fs::canonical(found->second));
    }
  }
}

// libvips in PREFIX/lib/FOLDER loads modules from $VIPSHOME/FOLDER/vips-modules-VERSION.
void add_slide_module(const fs::path& loader, Libraries& libraries) {
  const auto vips = libraries.find("libvips.so.42");
  if (vips == libraries.end()) return;
  const fs::path folder = vips->second.parent_path();
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    if (!entry.path().filename().string().starts_with("vips-modules-")) continue;
    const fs::path module = entry.path() / "vips-openslide.so";
    if (!fs::exists(module)) continue;
    libraries[module.lexically_relative(folder.parent_path())] = module;
    add_needed(loader, module, libraries);
  }
}

}  // namespace

bool is_left_out(const std::string& library) {
  return std::ranges::any_of(kLeftOut,
                             [&](std::string_view start) { return library.starts_with(start); });
}

Libraries libraries_of_tasks(const fs::path& loader, const fs::path& program) {
  Libraries libraries{{loader.filename(), fs::canonical(loader)}};
  add_needed(loader, program, libraries);
  add_slide_module(loader, libraries);
  return libraries;
}

}  // namespace frag::bridge
