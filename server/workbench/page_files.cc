// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/page_files.h"

#include <algorithm>

#include "libfrag/base/file.h"
#include "libfrag/base/programs.h"

namespace frag::workbench {

// Leaflet comes from the system, like Chart.js. If it is missing, the viewer says so.
http::Page page_with_leaflet(std::string_view first) {
  const auto text_of = [](const char* name) {
    const std::filesystem::path file = own_folder() / FRAG_LEAFLET / name;
    return std::filesystem::exists(file) ? read_file(file) : "/* Leaflet is not installed. */\n";
  };
  const std::string script = text_of("leaflet.min.js"), style = text_of("leaflet.css");
  std::vector<http::WebFile> files = workbench_page_files();
  const std::string_view page = std::ranges::find(files, first, &http::WebFile::name)->text;
  files.insert(files.end(), {{"index.html", page}, {"leaflet.js", script}, {"leaflet.css", style}});
  return http::Page(files);
}

}  // namespace frag::workbench
