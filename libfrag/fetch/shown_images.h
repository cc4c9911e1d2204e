// SPDX-License-Identifier: Apache-2.0
//
// The list of which file in a folder shows which images. By it, a withdrawal finds what to delete,
// and a prediction knows whose map it would replace.
//
// Processes may share a list; an object belongs to one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/withdrawal_marks.h"

namespace frag {

// The list of a result or a study lies in its folder. Programs take every file in a folder of maps
// for a map, so that list lies in the user's record.
inline constexpr const char* kShownImages = "shown.jsonl";

// Among marks, it stands for an image that has none.
inline constexpr const char* kUnknownImage = "?";

class ShownImages {
 public:
  struct Entry {
    std::string marks;    // that would withdraw any of its images, separated by spaces
    std::string image{};  // its path, for people
    std::string bytes{};  // of the file as it was written; empty if that is not known

    bool operator==(const Entry&) const = default;
  };

  ShownImages(PlaceKind kind, std::filesystem::path folder);
  const std::filesystem::path& folder() const { return folder_; }

  // Call it before the file of that name in the folder is written. It records the place, and
  // returns the entry that the file had so far, unless the file has changed since. Errc::io.
  std::optional<Entry> add(const std::string& file, const Entry& entry);

  // Call it after the file is written, if others may put another one in its place. Errc::io.
  void note_size(const std::string& file);

  struct Found {
    std::vector<std::string> withdrawn;  // files that show such an image
    std::vector<std::string> changed;    // files that did so, but now have another size
    std::vector<std::string> unknown;    // files that exist, and may show any
  };
  // Errc::io; Errc::bad_input if the list is damaged.
  Found find(const Marks& withdrawn);

  // Deletes the files that show them, and all their names from the list. Errors as find().
  void erase(const Marks& withdrawn);

 private:
  void read_new_lines();
  bool has_changed(const std::string& file, const Entry& entry) const;

  const PlaceKind kind_;
  const std::filesystem::path folder_, list_;
  std::optional<bool> is_recorded_;
  std::uint64_t read_ = 0;  // bytes of the list
  std::map<std::string, Entry> entries_;
};

}  // namespace frag
