// SPDX-License-Identifier: Apache-2.0
//
// Lists which images each output file in a folder shows. A withdrawal uses the list to find what to
// delete, also among the earlier outputs that were moved aside (libfrag/base/output_file.h).
//
// Processes may share a list; an object belongs to one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/withdrawal_marks.h"

namespace frag {

// The file name of the ShownImages list in the folder of a result or study. The list for a folder
// of maps lies in the user's record instead, since other programs take every file there for a map.
inline constexpr const char* kShownImages = "shown.jsonl";

// Stands in ShownImages::Entry::marks for an image whose withdrawal marks are unknown.
inline constexpr const char* kUnknownImage = "?";
// The ShownImages::Entry::marks of a file that shows no image, so that no withdrawal deletes it.
inline constexpr const char* kNoImage = "-";

// The warning that a withdrawal adds to the record of a study.
inline constexpr const char* kLossOfStudy =
    "this study has lost images through a withdrawal, and with them its report, its figure and its "
    "page of points. Its tables and plots still include them; run the study again";

class ShownImages {
 public:
  struct Entry {
    std::string marks;    // the withdrawal marks of the file's images, separated by spaces
    std::string bytes{};  // the file's size when it was written, in decimal; empty: unknown

    bool operator==(const Entry&) const = default;
  };

  ShownImages(PlaceKind kind, std::filesystem::path folder);
  const std::filesystem::path& folder() const { return folder_; }

  // Lists `file` and records the folder for withdrawals. Call it before writing the file. Errc::io.
  void add(const std::string& file, const Entry& entry);

  // Lists `file`, has `writer` write it, moves a different earlier file aside, and returns the
  // path. `writer` must create a complete file at the path that it gets, or none. Errc::io.
  std::filesystem::path write(const std::string& file, const std::string& marks,
                              const std::function<void(const std::filesystem::path&)>& writer);

  // Returns the list's entry for `file`; nullopt if it is not listed. Errors as find().
  std::optional<Entry> entry_of(const std::string& file);
  bool has_changed(const std::string& file, const Entry& entry) const;

  // Moves `file` to frag-earlier-NUMBER/, lists it there with `entry`, and logs one note per such
  // folder. With --force, deletes the file instead. Errc::io.
  void move_aside(const std::string& file, const Entry& entry);

  struct Found {
    std::vector<std::string> withdrawn;  // files that show a withdrawn image
    std::vector<std::string> changed;    // files that showed one, but whose size has changed since
    std::vector<std::string> unknown;    // existing files with an image whose marks are unknown
  };
  // Finds the files that may show withdrawn images. Errc::io; Errc::bad_input for a damaged list.
  Found find(const Marks& withdrawn);

  // Deletes and unlists the unchanged files that show withdrawn images. Errors as find().
  void erase(const Marks& withdrawn);

 private:
  void read_new_lines();

  const PlaceKind kind_;
  const std::filesystem::path folder_, list_;
  std::optional<bool> is_recorded_;
  std::uint64_t read_ = 0;  // bytes of the list that have been read
  std::map<std::string, Entry> entries_;
  std::filesystem::path told_;  // the frag-earlier-NUMBER folder that the last note named
};

}  // namespace frag
