// SPDX-License-Identifier: Apache-2.0
//
// Derives the size of a pixel in micrometres from a file's metadata. Pure functions; thread-safe.
//
// Uses the first of these that gives a scale:
//   1. mpp-x from OpenSlide.
//   2. OME-XML in the TIFF's ImageDescription: PhysicalSizeX and PhysicalSizeY of the first image.
//   3. ImageJ: an ImageDescription that starts with "ImageJ" and names a unit of length. The TIFF's
//      XResolution is in pixels per unit.
//   4. The tag of an electron microscope (libfrag/image/formats/tiff_tags/microscope.h).
//   5. A resolution in pixels per inch or centimetre, if it is at least 2,540 dpi (10 micrometres
//      per pixel). Cameras, scanners and drawing programs write lower values (72 to 1,200 dpi),
//      which describe the size on paper.
// Ignores scales outside of 1 picometre to 1 millimetre, and in 2 to 5 also those that differ by
// more than 1 % between the two directions.
#pragma once

#include <string>

namespace frag {

struct ScaleHints {
  double slide_micrometres = 0;  // mpp-x from OpenSlide; 0: none
  std::string description;       // the TIFF's ImageDescription
  // Resolution: in pixels per millimetre if unit_named, else the number in the file.
  double per_unit_x = 0;
  double per_unit_y = 0;
  bool unit_named = false;            // the file gives the resolution per inch or centimetre
  double microscope_micrometres = 0;  // 0: none
  bool is_oblong_by_microscope = false;
};

// Micrometres per pixel, or 0 if the hints do not give a scale.
double micrometres_per_pixel(const ScaleHints& hints);
// Whether they give none only because the two directions differ.
bool has_oblong_pixels(ScaleHints hints);

}  // namespace frag
