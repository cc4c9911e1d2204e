// SPDX-License-Identifier: Apache-2.0
//
// Tells the images in a folder from other files: by their names if those say enough, else by their
// first bytes. Thread-safe.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace frag {

struct FileKind {
  enum Is {
    image,      // its name or its first bytes are those of an image; it may still be damaged
    side_file,  // usual next to images: a text, a table, a backup
    other,      // may be meant as an image, but frag does not read it
  };
  Is is = image;
  std::string reason;  // why it is not an image
};

// The kind of the file `name` in `folder`. Reads at most kSniffedBytes, and nothing if the name
// says enough. Errc::not_found; Errc::io.
FileKind kind_of_file(const std::filesystem::path& folder, const std::string& name);

// Whether the name is that of a zip or tar archive, which may be compressed.
bool named_like_archive(const std::string& name);

// What a file with this name is and how to get at its images, if it is an archive or holds arrays;
// else empty.
std::string advice_on_container(const std::string& name);

// If Bio-Formats is missing: the vendor files among `names` in `folder`, each with its first
// exported image. For a/x.czi, that is a/x.png, a/x_c1.tif or a/x/1.tif, but not a/x-2.png,
// a/x_label.png, or a mask by the pattern `mask`.
std::map<std::string, std::string> replaced_by_exports(const std::filesystem::path& folder,
                                                       const std::vector<std::string>& names,
                                                       const std::string& mask);

}  // namespace frag
