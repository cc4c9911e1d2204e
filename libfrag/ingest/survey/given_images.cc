// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/given_images.h"

#include "libfrag/export/archive/unpack.h"
#include "libfrag/labels/image_files.h"
#include "libfrag/labels/scan_notes.h"

namespace frag {

bool is_image_archive(const std::filesystem::path& place) {
  return named_like_archive(place.string()) && std::filesystem::is_regular_file(place);
}

GivenImages::GivenImages(const std::filesystem::path& place) : place_(place) {
  if (!is_image_archive(place)) return;
  const std::vector<std::string> passed =
      unpack_archive(place, unpacked_.emplace("frag-unpacked").path());
  if (passed.empty()) return;
  notes_.push_back("links and devices in an archive are not read (" +
                   some_of({passed.begin(), passed.end()}) + "); to use them, unpack it yourself");
}

}  // namespace frag
