// SPDX-License-Identifier: Apache-2.0
//
// Reads and writes OME-XML, the description of an OME-TIFF: the scale, channels and planes of its
// images. Pure functions; thread-safe.
//
// https://docs.openmicroscopy.org/ome-model/latest/ome-tiff/specification.html
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

// One directory of the TIFF file as a part of an image.
struct OmePlane {
  std::uint32_t directory = 0;
  std::uint32_t channel = 0;  // index into OmeImage::channels
  std::uint32_t slice = 0;    // in depth
  std::uint32_t time = 0;
};

struct OmeImage {
  std::string name;
  std::vector<std::string> channels;  // their names, which may be empty
  std::vector<OmePlane> planes;       // those in this file
  double micrometres_per_pixel = 0;   // 0: unknown, or not equal in both directions
  bool is_oblong = false;             // the latter
};

// The images that `description` lists, or none if it is not OME-XML. `directories` is the number of
// directories in the file, and `samples` the number of samples per pixel in the first. At most
// `directories` planes are returned, whatever the description claims.
std::vector<OmeImage> read_ome(std::string_view description, std::uint32_t directories,
                               std::uint32_t samples);

// The description of an 8-bit image in one directory, with 3 samples per pixel or 1. A scale of 0
// is left out.
std::string write_ome(const std::string& name, std::int64_t width, std::int64_t height,
                      double micrometres_per_pixel, int samples = 3);

}  // namespace frag
