// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/ome.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <pugixml.hpp>
#include <sstream>

#include "libfrag/image/formats/tiff_tags/length_unit.h"

namespace frag {
namespace {

using pugi::xml_node;

// Elements may have a prefix, as in "ome:Image".
std::string_view local_name(const xml_node& node) {
  const std::string_view name = node.name();
  return name.substr(name.find(':') + 1);
}

std::vector<xml_node> children_of(const xml_node& parent, std::string_view name) {
  std::vector<xml_node> found;
  for (const xml_node& child : parent.children()) {
    if (local_name(child) == name) found.push_back(child);
  }
  return found;
}

std::uint32_t size_of(const xml_node& pixels, const char* attribute) {
  return std::max(1u, pixels.attribute(attribute).as_uint(1));
}

// Numbers the planes of an image. DimensionOrder names the axes, the fastest first: "XYCZT".
class PlaneOrder {
 public:
  PlaneOrder(const xml_node& pixels, std::uint32_t channels)
      : sizes_{channels, size_of(pixels, "SizeZ"), size_of(pixels, "SizeT")} {
    constexpr std::string_view kAxes = "CZT";
    const std::string_view order = pixels.attribute("DimensionOrder").as_string("XYCZT");
    std::size_t next = 0;
    for (const char axis : order) {
      const std::size_t number = kAxes.find(axis);
      if (number != std::string_view::npos && next < axes_.size()) axes_[next++] = number;
    }
    if (axes_[0] + axes_[1] + axes_[2] != 3 || axes_[0] == axes_[1]) axes_ = {0, 1, 2};
  }

  std::uint64_t count() const { return std::uint64_t{sizes_[0]} * sizes_[1] * sizes_[2]; }

  std::uint64_t first_of(const xml_node& data) const {
    const std::array<std::uint64_t, 3> at = {data.attribute("FirstC").as_uint(),
                                             data.attribute("FirstZ").as_uint(),
                                             data.attribute("FirstT").as_uint()};
    std::uint64_t number = 0, step = 1;
    for (const std::size_t axis : axes_) {
      number += std::min<std::uint64_t>(at[axis], sizes_[axis] - 1) * step;
      step *= sizes_[axis];
    }
    return number;
  }

  OmePlane plane(std::uint64_t number, std::uint32_t directory) const {
    std::array<std::uint32_t, 3> at{};
    for (const std::size_t axis : axes_) {
      at[axis] = static_cast<std::uint32_t>(number % sizes_[axis]);
      number /= sizes_[axis];
    }
    return {directory, at[0], at[1], at[2]};
  }

 private:
  std::array<std::uint32_t, 3> sizes_;  // of C, Z and T
  std::array<std::size_t, 3> axes_ = {0, 1, 2};
};

// Names the channels that have planes of their own: a colour image is one channel of 3 samples.
std::vector<std::string> channels_of(const xml_node& pixels, std::uint32_t samples) {
  const std::vector<xml_node> listed = children_of(pixels, "Channel");
  if (!listed.empty())
    samples = std::max(samples, listed.front().attribute("SamplesPerPixel").as_uint(1));
  // More channels than a plate reader has would only take memory.
  const std::uint32_t size = std::min(4096u, size_of(pixels, "SizeC"));
  std::vector<std::string> names(size % samples == 0 ? size / samples : size);
  for (std::size_t i = 0; i < names.size() && i < listed.size(); ++i)
    names[i] = listed[i].attribute("Name").as_string();
  return names;
}

// True if a plane lies in another file of the same set.
bool is_elsewhere(const xml_node& data, std::string_view own_id) {
  const std::vector<xml_node> ids = children_of(data, "UUID");
  return !ids.empty() && !own_id.empty() && ids.front().child_value() != own_id;
}

double length_of(const xml_node& pixels, const char* size, const char* unit) {
  const std::string_view text = pixels.attribute(size).as_string();
  double value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return std::isfinite(value) ? value * micrometres_in(pixels.attribute(unit).as_string("um")) : 0;
}

double scale_of_pixels(const xml_node& pixels) {
  const double across = length_of(pixels, "PhysicalSizeX", "PhysicalSizeXUnit");
  const double down = length_of(pixels, "PhysicalSizeY", "PhysicalSizeYUnit");
  if (across <= 0 || down <= 0) return std::max(across, down);
  return std::abs(across - down) <= 0.01 * across ? across : 0;
}

class OmeReader {
 public:
  OmeReader(const xml_node& root, std::uint32_t directories, std::uint32_t samples)
      : id_(root.attribute("UUID").as_string()), directories_(directories), samples_(samples) {}

  OmeImage read(const xml_node& element) {
    OmeImage image;
    image.name = element.attribute("Name").as_string();
    for (const xml_node& pixels : children_of(element, "Pixels")) {
      image.channels = channels_of(pixels, samples_);
      image.micrometres_per_pixel = scale_of_pixels(pixels);
      image.is_oblong = image.micrometres_per_pixel == 0 &&
                        length_of(pixels, "PhysicalSizeX", "PhysicalSizeXUnit") > 0;
      add_planes(pixels, image);
    }
    return image;
  }

 private:
  void add_planes(const xml_node& pixels, OmeImage& image) {
    const PlaneOrder order(pixels, static_cast<std::uint32_t>(image.channels.size()));
    const std::vector<xml_node> blocks = children_of(pixels, "TiffData");
    if (blocks.empty()) add_block(order, 0, placed_, order.count(), image);
    for (const xml_node& data : blocks) {
      if (is_elsewhere(data, id_)) continue;
      const bool one = !data.attribute("IFD").empty();
      add_block(order, order.first_of(data), data.attribute("IFD").as_uint(),
                data.attribute("PlaneCount").as_uint(one ? 1 : UINT32_MAX), image);
    }
  }

  void add_block(const PlaneOrder& order, std::uint64_t first, std::uint32_t directory,
                 std::uint64_t count, OmeImage& image) {
    const std::uint64_t end = first + std::min(count, order.count() - first);
    for (; first < end && directory < directories_ && placed_ < directories_; ++first) {
      image.planes.push_back(order.plane(first, directory++));
      ++placed_;
    }
  }

  const std::string_view id_;  // of the file
  const std::uint32_t directories_, samples_;
  std::uint32_t placed_ = 0;  // planes of all images
};

}  // namespace

std::vector<OmeImage> read_ome(std::string_view description, std::uint32_t directories,
                               std::uint32_t samples) {
  if (description.find('<') == std::string_view::npos ||
      description.find("OME") == std::string_view::npos) {
    return {};
  }
  pugi::xml_document document;
  if (!document.load_buffer(description.data(), description.size())) return {};
  const xml_node root = document.document_element();
  if (local_name(root) != "OME") return {};
  OmeReader reader(root, directories, std::max(1u, samples));
  std::vector<OmeImage> images;
  for (const xml_node& element : children_of(root, "Image")) images.push_back(reader.read(element));
  return images;
}

std::string write_ome(const std::string& name, std::int64_t width, std::int64_t height,
                      double micrometres_per_pixel, int samples) {
  pugi::xml_document document;
  pugi::xml_node ome = document.append_child("OME");
  ome.append_attribute("xmlns") = "http://www.openmicroscopy.org/Schemas/OME/2016-06";
  pugi::xml_node image = ome.append_child("Image");
  image.append_attribute("ID") = "Image:0";
  image.append_attribute("Name") = name.c_str();
  pugi::xml_node pixels = image.append_child("Pixels");
  pixels.append_attribute("ID") = "Pixels:0";
  pixels.append_attribute("DimensionOrder") = "XYCZT";
  pixels.append_attribute("Type") = "uint8";
  pixels.append_attribute("SizeX") = static_cast<long long>(width);
  pixels.append_attribute("SizeY") = static_cast<long long>(height);
  pixels.append_attribute("SizeC") = samples;
  pixels.append_attribute("SizeZ") = 1;
  pixels.append_attribute("SizeT") = 1;
  if (micrometres_per_pixel > 0) {
    pixels.append_attribute("PhysicalSizeX") = micrometres_per_pixel;
    pixels.append_attribute("PhysicalSizeY") = micrometres_per_pixel;
  }
  pugi::xml_node channel = pixels.append_child("Channel");
  channel.append_attribute("ID") = "Channel:0:0";
  channel.append_attribute("SamplesPerPixel") = samples;
  pixels.append_child("TiffData").append_attribute("IFD") = 0;
  std::ostringstream text;
  document.save(text, "", pugi::format_raw);
  return text.str();
}

}  // namespace frag
