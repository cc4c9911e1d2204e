// SPDX-License-Identifier: Apache-2.0
//
// A person's strokes: a grey mask per image in strokes/, with 0 for no label. That of a slide has
// fewer pixels than the slide. strokes.csv has the content of each image, so that its mask follows
// it. Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/image/image.h"
#include "libfrag/image/page.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr double kMostStrokePixels = 1 << 24;  // a larger image is a slide

// A dropped file is named as if kDroppedFiles were a folder of the root: "(dropped)/2/a.png".
inline constexpr std::string_view kDroppedFiles = "(dropped)/";
// Commands find the measured images from outside the folder of the settings in this subfolder.
inline constexpr const char* kMeasuredImages = "measured images";
inline constexpr const char* kJoinedStrokes = "joined-strokes";

struct Stroke {
  std::string image;                          // below the root
  std::uint8_t value = 0;                     // 0 erases
  double radius = 1;                          // in pixels of the page
  std::vector<std::array<double, 2>> points;  // x and y, at least one
};

// Gives that value to the pixels whose centre is within the radius of the line. Returns the number
// and the earlier value of each that it has changed.
using Overpainted = std::vector<std::pair<std::uint32_t, std::uint8_t>>;
Overpainted draw_stroke(Image& mask, const Stroke& stroke);

// The masks as a recipe names them, from the folder of the settings.
std::string pattern_of_strokes(const Project& project, const std::string& folder);
// It need not exist. Errors as below().
std::filesystem::path mask_of_strokes(const Project& project, const std::string& image);

// Lets a person paint on an image outside the folder of the settings. Errors as Brush::paint(), and
// HttpError 409 if the settings find no specimen in its name.
void add_measured_image(Project& project, const std::string& image);
// Those of them that still exist, and lie outside that folder.
std::vector<std::string> measured_images(Project& project, const std::string& folder);
// Links `joined` to the images of that folder and the measured ones, and kJoinedStrokes next to it
// to their masks, which then have the pattern_of_joined_strokes().
void join_measured_images(Project& project, const std::string& folder,
                          const std::filesystem::path& joined);
std::string pattern_of_joined_strokes();
bool has_strokes_in_upload(Project& project, int upload);

// Lets the masks follow renamed images. Returns the measured images and those below that folder
// that have one.
std::vector<std::string> follow_strokes(Project& project, const std::string& folder,
                                        std::vector<std::string>& notes);
// The names of those who have painted on each image; empty unless the project is shared.
std::map<std::string, std::string> painters_of_images(const Project& project);
// It changes with every stroke.
std::string stamp_of_strokes(Project& project);
// Removes their masks, and all that the table says about them.
void remove_strokes(Project& project, const std::set<std::string>& images);
// Errc::bad_input if a reader would take the smaller mask of one of these slides for that of its
// cropped part.
void require_masks_of_whole_pages(const Project& project, const std::vector<std::string>& images);
// Those in the masks of these images.
std::set<std::uint8_t> painted_values(const Project& project,
                                      const std::vector<std::string>& images);

class Brush {
 public:
  // `project` must outlive it.
  explicit Brush(Project& project);

  // Stores the mask, and returns a number for undo(). Errc::bad_input for an image with several
  // pages.
  std::uint64_t paint(Stroke stroke, const std::string& person);
  // Later strokes stay. HttpError 404 unless it is among the last 200 since the start.
  void undo(std::uint64_t number);

 private:
  struct Done {
    std::uint64_t number = 0;
    std::string image;
    std::uint8_t value = 0;
    Overpainted before;
  };
  Image read_mask(const std::string& image, const PageInfo& page) const;
  void write_mask(const std::string& image, const Image& mask, const std::string& person = "");

  Project& project_;
  std::deque<Done> done_;  // the project's lock guards it
  std::uint64_t strokes_;  // it begins at the time, because a page can outlive this process
};

}  // namespace frag::workbench
