// SPDX-License-Identifier: Apache-2.0
//
// A person's brush strokes: a grey mask per image in strokes/, with 0 for no label, scaled down for
// a slide. strokes.csv has each image's digest, so that masks follow renamed files. Thread-safe.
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

inline constexpr double kMostStrokePixels = 1 << 24;  // per mask; a larger image counts as a slide

// The prefix that names an uploaded file as if it lay below the root, as in "(dropped)/2/a.png".
inline constexpr std::string_view kDroppedFiles = "(dropped)/";
// The subfolder in which commands find the images that add_measured_image() has added.
inline constexpr const char* kMeasuredImages = "measured images";
inline constexpr const char* kJoinedStrokes = "joined-strokes";

struct Stroke {
  std::string image;                          // the image's name below the root
  std::uint8_t value = 0;                     // the class's value in the mask; 0 erases
  double radius = 1;                          // in pixels of the full-size image
  std::vector<std::array<double, 2>> points;  // the polyline as (x, y); at least one point
};

// The index (y * width + x) and the earlier value of each pixel that a stroke has changed.
using Overpainted = std::vector<std::pair<std::uint32_t, std::uint8_t>>;
// Sets the pixels of `mask` whose centre is within the stroke's radius to the stroke's value.
Overpainted draw_stroke(Image& mask, const Stroke& stroke);

// Returns the recipe's path pattern for the stroke masks, relative to the images in `folder`.
std::string pattern_of_strokes(const Project& project, const std::string& folder);
// Returns the path of an image's stroke mask, which need not exist. Errors as below().
std::filesystem::path mask_of_strokes(const Project& project, const std::string& image);

// Lets a person paint on a "measured" image: one of a result, outside the settings' folder. Errors
// as Brush::paint(), and HttpError 409 if the settings find no specimen in its name.
void add_measured_image(Project& project, const std::string& image);
// Returns the images from add_measured_image() that are unchanged and lie outside `folder`.
std::vector<std::string> measured_images(Project& project, const std::string& folder);
// Fills `joined` with links to the images of `folder` and to the measured images, and its sibling
// kJoinedStrokes with links to their masks, which pattern_of_joined_strokes() then finds.
void join_measured_images(Project& project, const std::string& folder,
                          const std::filesystem::path& joined);
std::string pattern_of_joined_strokes();
bool has_strokes_in_upload(Project& project, int upload);

// Moves the masks of renamed images. Returns the images with strokes, in `folder` or measured, and
// adds to `notes` a message for each mask that does not apply.
std::vector<std::string> follow_strokes(Project& project, const std::string& folder,
                                        std::vector<std::string>& notes);
// Returns who has painted on each image, separated by spaces; empty unless the project is shared.
std::map<std::string, std::string> painters_of_images(const Project& project);
// Returns a digest of all stroke masks, to tell whether the strokes have changed.
std::string stamp_of_strokes(Project& project);
// Deletes the stroke masks of `images`, and blanks their rows in strokes.csv.
void remove_strokes(Project& project, const std::set<std::string>& images);
// Throws Errc::bad_input if the stroke mask of one of `images` has exactly the size of the cropped
// image, because a reader would then take the scaled-down mask for one of the cropped part.
void require_masks_of_whole_pages(const Project& project, const std::vector<std::string>& images);
// Returns the mask values, except 0, that occur in the strokes on `images`.
std::set<std::uint8_t> painted_values(const Project& project,
                                      const std::vector<std::string>& images);

class Brush {
 public:
  explicit Brush(Project& project);  // `project` must outlive this object

  // Draws and stores a stroke, and returns its number for undo(). Errc::bad_input for an image with
  // several pages, unless the settings choose one.
  std::uint64_t paint(Stroke stroke, const std::string& person);
  // Undoes one stroke; later ones stay. HttpError 404 unless it is among this object's last 200.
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
  std::uint64_t strokes_;  // the last number; seeded by the clock, as a page outlives restarts
};

}  // namespace frag::workbench
